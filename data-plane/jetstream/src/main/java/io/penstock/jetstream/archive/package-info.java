/**
 * The leader's work on archived streams: it uploads, rewrites and deletes their objects.
 *
 * <p>A leader begins an epoch before its first change, and again after a record that was refused or has an unknown
 * outcome. Unless the journal syncs every write, it waits until a checkpoint contains the {@code BEGIN}. A replicated
 * group's leader then writes a probe object. A majority of the replicas must read it, and none may find it missing. A
 * replica that is down, gets an error or refuses the archive abstains. The probe is repeated when a replica joins or
 * returns. Only renewals of the store's marker decide whether a node can use the archive, so no tenant can cause a
 * transfer.
 *
 * <p>An erase can race an upload. The map therefore counts erasures and keeps the last 1,024 sequences, and a record
 * carries the count from when its messages were frozen. An object that may hold a message erased since then is accepted
 * and marked for a rewrite. The target of a move treats every message that was removed after it was copied as erased.
 *
 * <p>The folder holds the state of the grace period. At most every eighth of it, a sweep writes all released names into
 * {@code released-<second>}, and they go when that list is old enough. If the stream counts erasures and
 * {@code erased-<count>} is absent, all released objects go at once. The sweep writes that object when no upload or
 * rewrite can still hold an erased message. Failed restores and the source of a move count one more erasure, which ends
 * the grace period. So does {@code PURGE}, which a leader proposes after its node has heard {@code ACCOUNT.PURGE} or
 * the deletion of the account's JWT.
 *
 * <p>A leader knows only the backups on its own node, so one that goes on after a change of leader can fail with a read
 * error. A folder stays behind if every copy of its stream or tombstone is lost. {@code $JS.API.ARCHIVE.LIST} then
 * reports it as unknown on every node. {@code $JS.API.ARCHIVE.LOSE} writes {@code MESSAGES_LOST} records for an object
 * that the store no longer lists.
 */
package io.penstock.jetstream.archive;
