/** The message schedules of a stream. */
package io.penstock.controlplane.streams.schedule;
