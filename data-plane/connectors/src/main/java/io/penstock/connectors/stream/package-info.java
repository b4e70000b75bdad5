/**
 * The NATS side that all connector types share: reading a stream, writing to it and mapping headers.
 *
 * <p>A new reader first fetches what its predecessor left pending. It acknowledges the messages of a receipt and naks
 * the others in stream order. It cannot acknowledge by sequence alone, because the broker ignores an ack for a delivery
 * that it has not logged, and checks the time in ack subjects for accounts with leaf nodes. In those accounts the
 * take-over waits for {@code ack_wait}. A gap in the consumer's delivery numbers restarts the reader.
 *
 * <p>An inbound connector drops only what its stream provably has. Outbound connectors end all other circles, because a
 * message that they hold back stays in the stream.
 */
package io.penstock.connectors.stream;
