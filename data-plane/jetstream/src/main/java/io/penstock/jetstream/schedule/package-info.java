/** The leader's side of message schedules: it waits for the next one that is due, and proposes its firing. */
package io.penstock.jetstream.schedule;
