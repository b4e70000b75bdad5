/**
 * Backs up and restores one stream, in the format of nats-server 2.15: S2 frames that contain {@code NATSARC1} and the
 * entries {@code state.json}, {@code consumers/<name>}, the messages, and an empty entry as the end. We write Snappy
 * frames, which S2 readers accept, and read both. No name in a backup is used as a file name.
 *
 * <p>State that only Penstock keeps is in fields that other servers ignore, and MQTT sessions are in the entry
 * {@code mqtt-sessions}. For a backup of nats-server, source positions and schedule times come from the messages'
 * headers; a source without messages there starts anew.
 *
 * <p>{@code TarSnapshot} reads the tar files of nats-server 2.10 to 2.14. It refuses a damaged record or an
 * {@code errors.txt}, where nats-server would drop the rest of the block. Blocks still hold deleted messages.
 * {@code index.db} says which, if it matches the blocks. If messages arrived during the backup it does not; then
 * tombstones, the first sequence in {@code backup.json} and the stream's limits decide. Delivery times of pending
 * messages are exact to a second.
 *
 * <p>A restore stages the whole backup first. For a stream that archives, {@code Staging} keeps 16 MiB on disk and
 * {@code Spill} puts the rest, up to 4 TiB, under {@code restore/} in the store, encrypted with keys that exist only in
 * memory. A marker file lets the next start delete what a crash left. Every six hours each node also deletes what was
 * staged over seven days ago.
 */
package io.penstock.jetstream.backup;
