/**
 * The time of JetStream on a node, which one wrong wall clock does not move.
 *
 * <p>A node follows a median that is within 2 s. It steps at once to a median with which a peer's time agrees, and
 * otherwise after 5 minutes; expiry and schedules pause meanwhile if the median is behind. A node that hears no peer
 * keeps its offset, and one that starts takes a running peer's time.
 *
 * <p>Messages stored just before a step forward have a time that is too early. {@code ExpiryTimer} keeps them for their
 * whole {@code max_age}. If their stream has TTLs, its expiry also pauses for the length of the step, at most one hour.
 * A restart forgets the step.
 *
 * <p>An entry's time is later than that of the entry before, unless that one is more than 5 s ahead of the leader's
 * time. So a wrong time does not stay in a log. Records carry the bit {@code KEEP_ORDER}: while their stream holds
 * messages, a new message's time is not earlier than its last one.
 */
package io.penstock.jetstream.loop.clock;
