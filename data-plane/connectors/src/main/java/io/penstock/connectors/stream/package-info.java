/** The NATS side that all connector types share: reading a stream, writing to it and mapping headers. */
package io.penstock.connectors.stream;
