/** The leader's side of streams: the way of a publish into the log. */
package io.penstock.jetstream.stream;
