/** A consumer's side of dead letters and redrives, and its requests to the streams that store them. */
package io.penstock.jetstream.consumer.deadletter;
