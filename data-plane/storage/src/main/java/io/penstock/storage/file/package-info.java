/**
 * The store of one file stream: appends, reads, checkpoints and compaction.
 *
 * <p>A checkpoint freezes the store on the loop without copying messages. Another thread syncs segments and indexes,
 * writes both manifests under temporary names, syncs and renames them, and syncs the directory. Up to 72 MiB of new
 * bytes in a stream are first written back in steps of 512 KiB ({@code Disk.writeBack}), so that a sync of the journal
 * does not queue behind a whole segment.
 *
 * <p>Records up to 128 KiB are copied through the tail buffer, because writing those of 16 KiB straight to the file
 * cost more processor time. A segment index has one checksum, verified at its first use, by a prefetch if there is one.
 * The checksums of its pages are computed then and stay in memory.
 *
 * <p>Archived segments are compacted into hollow ones at the next checkpoint. The checkpoint after that names them in
 * the manifest (version 4) and deletes the old files, unless an upload or a backup still reads them. A partly archived
 * segment stays whole. A hollow segment is rewritten when it is mostly deleted or has an erased message's subject. If
 * both copies of its outline are damaged, its messages are still served, but count with the time of the last one and
 * without delete markers.
 *
 * <p>When compression is switched on, older segments follow. When it is switched off, they stay compressed until they
 * are rewritten.
 */
package io.penstock.storage.file;
