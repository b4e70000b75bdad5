/**
 * Connectors: their definitions, the workers' leases and the reported status.
 *
 * <p>After a period without any heartbeat, the control plane waits a whole lease before it expires one, since the
 * outage may have been its own. A connector's epoch rises with each reassignment, change, pause and reset. From reports
 * of older epochs the control plane takes only the positions, so the counters can miss an epoch's last seconds. It
 * registers each lease with account-service, which revokes the NATS tokens of the previous worker. A pause or deletion
 * revokes them after 20 s, so that the runner can finish. A reset revokes them before it replaces the consumer. Running
 * connectors are not rebalanced, and free room goes first to the organisation with the fewest. Database triggers raise
 * the epoch and stop the connectors of a deleted or suspended account.
 */
package io.penstock.controlplane.delivery.connector;
