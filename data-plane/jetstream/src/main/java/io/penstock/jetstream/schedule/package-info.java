/**
 * The leader's side of message schedules: it waits for the next one that is due, and proposes its firing.
 *
 * <p>A firing that meets a limit of the account or the disk is proposed again. One that the stream refuses is left out
 * and counted, and a one-shot then stays in the stream without a time.
 */
package io.penstock.jetstream.schedule;
