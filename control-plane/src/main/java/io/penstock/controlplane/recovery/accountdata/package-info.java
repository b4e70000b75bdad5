/**
 * Exports an account's streams as one ZIP file, and imports such a file. Both stream between the HTTP client and the broker, one
 * stream at a time, and keep nothing. The file's entries come in this order:
 *
 * <pre>
 * export.json                       the {@code Manifest}
 * streams/FOLDER/backup.json        as the nats CLI writes it, and "exported_config", which the CLI ignores
 * streams/FOLDER/stream.arc.s2      the broker's archive; these two for each stream, in {@code CopyOrder}
 * end.json                          "deleted": the streams of the manifest that were gone at their turn
 * </pre>
 *
 * <p>A failed export is cut off before the ZIP directory. An import lets the broker finish a stream only after the entry's
 * checksum has matched. It marks each stream with the export's id, by which a repeat knows its own streams from others.
 */
package io.penstock.controlplane.recovery.accountdata;
