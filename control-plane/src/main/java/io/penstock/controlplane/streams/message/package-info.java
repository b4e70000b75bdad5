/**
 * Searches, exports, tails and publishes a tenant's messages, within bounds for each organisation.
 *
 * <p>The broker's text match is only a first filter, and {@code MessageFilter} decides. A stream's tail scans what is
 * new, and the broker counts what is over the rate. A subject's tail has a connection of its own and a queue group
 * named {@code _penstock_tail_…}, which the broker does not count as interest in a consumer's deliveries.
 */
package io.penstock.controlplane.streams.message;
