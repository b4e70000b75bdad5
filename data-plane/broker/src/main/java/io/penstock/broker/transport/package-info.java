/** Sockets and event loops: reading in turns, batching output, backpressure and closing. It knows no subjects. */
package io.penstock.broker.transport;
