/**
 * Brings a group's streams in line with the metadata, and moves streams between groups.
 *
 * <p>A leader may know less of the metadata than its group's log does. It then leaves such a stream unchanged and
 * unserved until it has caught up. It creates streams only once it has all metadata that existed when it began to lead.
 *
 * <p>Each page of a move says how far the source has archived. The target's leader archives at least that far, even if
 * the stream no longer asks for it, and pauses at 256 MiB of such messages. That much can stay on disk if the leader
 * changes as the move ends.
 *
 * <p>After a move, the target holds a direct publish until its forwarded copy arrives or the source has caught up. With
 * gateways a publish reaches only one leader, so the hold lasts until the source has finished forwarding.
 * A hold also ends when the source is silent for 3.5 s, and after 30 s.
 */
package io.penstock.jetstream.move;
