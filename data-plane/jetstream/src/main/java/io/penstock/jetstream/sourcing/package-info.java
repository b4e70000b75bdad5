/**
 * The leader's side of mirrors and sources: it reads each origin through a push consumer and puts the messages into the
 * log.
 *
 * <p>An {@code external} origin is not trusted to apply the filters: {@code Session} drops other subjects. An
 * unfiltered mirror of such an origin also skips to the {@code Nats-Last-Stream} of an idle heartbeat, so it passes
 * messages that were deleted from the origin's end. Flow-control answers go only to the origin's flow-control subjects.
 * Otherwise a client that may publish to the deliver subject could send requests in the server's name. Silence is
 * counted in ticks, so a pause of the whole process does not end a session.
 *
 * <p>Before an origin changes from limits to interest retention, {@code CopyConsumers} replaces its copies' consumers
 * by durable ones with the same start. A copy that has no consumer at that moment loses what no other consumer needs.
 *
 * <p>While {@code TtlScan} runs, {@code max_age} spares unread messages, since one may say {@code never}.
 */
package io.penstock.jetstream.sourcing;
