/** The patterns and time zones of message schedules. */
package io.penstock.protocol.schedule;
