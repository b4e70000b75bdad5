/** Reads and writes message headers. */
package io.penstock.jetstream.state.header;
