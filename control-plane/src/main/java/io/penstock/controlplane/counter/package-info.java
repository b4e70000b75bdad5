/** The counters of a stream. */
package io.penstock.controlplane.counter;
