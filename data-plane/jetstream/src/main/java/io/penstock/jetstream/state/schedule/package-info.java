/**
 * The headers and patterns of message schedules, and when each schedule is due. Pure: a time zone's rules are an
 * argument.
 *
 * <p>The index follows the headers of stored messages: {@code Nats-Schedule} adds an entry, any later message on that
 * subject removes it, and a firing's {@code Nats-Schedule-Next} moves or ends it. A mirror and a restore build their
 * index by the same rule. Deletes, limits and purges remove entries with their messages.
 *
 * <p>Replicas may have different time-zone databases, so apply never uses one. It enters a schedule with a zone as
 * unplanned, and the leader puts the first time into the log. Apply checks only the form of the zone's name. The leader
 * overwrites a name that it does not know with question marks before the log, which gives error 10223 at the right
 * place among the checks, also in a batch. The cron grammar is our own because it must equal nats-server's and never
 * change.
 */
package io.penstock.jetstream.state.schedule;
