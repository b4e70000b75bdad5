/**
 * The message schedules of a stream.
 *
 * <p>Storing a schedule removes everything else on its subject, so the API refuses a subject whose last message is no
 * schedule. Cancelling purges the subject up to the schedule's sequence. The subjects in a schedule's {@code target}
 * and {@code source}, and its headers, must be ASCII.
 */
package io.penstock.controlplane.streams.schedule;
