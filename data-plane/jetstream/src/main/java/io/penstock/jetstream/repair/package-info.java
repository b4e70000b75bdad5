/**
 * Compares the replicas of a group and repairs those that differ or are damaged.
 *
 * <p>A damaged replica keeps the segments that it can verify. One that differs from the majority takes a last
 * checkpoint and fetches everything, so it needs room for a second copy. Until then, also after a restart, it serves
 * nothing of that stream and passes leadership on. A stream above 32 MiB goes on applying the log during a first copy,
 * and stops only for a second, short one.
 *
 * <p>A source that finds no sound replica for 30 s logs that and sends what it has: one unreadable message must not
 * keep a whole group, with other tenants' streams, from getting its replicas back. With two replicas left and both
 * different there is no majority: it is logged and counted, and left to a person.
 */
package io.penstock.jetstream.repair;
