/** Receives the archive of a stream from a node. It needs only the NATS client, so {@code penstock-admin} uses it too. */
package io.penstock.support.snapshot;
