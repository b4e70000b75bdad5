/** Sorted collections that are copied in time proportional to their pages, and the indexes built on them. */
package io.penstock.jetstream.state.index;
