/** The arithmetic and the stored form of message counters. Pure. */
package io.penstock.jetstream.state.counter;
