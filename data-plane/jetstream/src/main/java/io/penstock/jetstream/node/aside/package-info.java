/**
 * The kept items that a node finds in its own store directory.
 *
 * <p>{@code KeptArchive} reads a folder as a backup and changes none of its files. The messages, archived ones too,
 * pass through a solo log, so the new stream shares no file or object with another. It has one replica and file
 * storage, and the account's limits apply. The folder is deleted once the stream is durable and served. One unreadable
 * message fails the restore, and the folder stays.
 *
 * <p>If the stream's own name or one of its subjects is in use, the restored stream has no subjects, mirror, sources,
 * transform or republishing. In a cluster a restore needs a metadata leader, and the item stays until the metadata has
 * adopted the stream. If the node restarts before that, discard the item by hand.
 *
 * <p>{@code ACCOUNT.PURGE} deletes the account's folders on each node that hears it, and so does deleting the claims of
 * an account without streams. A damaged journal has all accounts' entries and stays.
 */
package io.penstock.jetstream.node.aside;
