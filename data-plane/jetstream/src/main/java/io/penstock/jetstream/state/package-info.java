/** Streams as deterministic state machines: the records of the log and how they are applied. Nothing here reads a clock. */
package io.penstock.jetstream.state;
