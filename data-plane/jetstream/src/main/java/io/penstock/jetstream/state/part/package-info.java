/** Cuts a stream's encoded state into parts and joins them again. */
package io.penstock.jetstream.state.part;
