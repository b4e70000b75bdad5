/** The NATS client protocol over TCP and TLS. */
package io.penstock.broker.client;
