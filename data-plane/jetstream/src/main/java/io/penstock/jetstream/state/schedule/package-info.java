/** The headers and patterns of message schedules, and when each schedule is due. Pure: a time zone's rules are an argument. */
package io.penstock.jetstream.state.schedule;
