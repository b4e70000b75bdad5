/**
 * The node's journal. A segment is named {@code .opening} until it has its first frames, {@code .spare} once it is
 * released for reuse, and {@code .prepared} when another thread has filled it with zeros.
 *
 * <p>Syncing a growing file waits for the file system's own journal; syncing written blocks does not. A segment is
 * therefore prepared once the current one is a quarter full, if every entry is synced, syncs average at most 64 KiB, 1
 * GiB is free and the store is not encrypted. A write into such a file is padded to the end of its 4 KiB page, so that
 * the page is not read first. A segment that was not prepared, such as the first after a start, is extended with 128
 * KiB of zeros whenever a small synced batch passes its end. Zeros are written 4 KiB at a time: Linux caches larger
 * writes in large folios, and counts a whole folio in {@code write_bytes} for each small write into it.
 *
 * <p>A failed write is rolled back, its waiters fail, and the next batch tries again. Segments are released oldest
 * first, once every group has durably passed them. With {@code sync_interval}, an unencrypted journal is written back
 * in the background, so that sealing a segment has little left to sync.
 */
package io.penstock.storage.journal;
