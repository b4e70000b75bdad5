/** The counters of a stream. */
package io.penstock.controlplane.streams.counter;
