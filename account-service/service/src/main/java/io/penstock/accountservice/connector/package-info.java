/**
 * Seals connectors' secrets, and gives them with a NATS user to the worker that holds the lease.
 *
 * <p>The sealed values are stored in the control plane's row of the connector and travel with each lease. They are
 * encrypted under the account's data key, so backups and rotations of the wrapping key cover them.
 *
 * <p>Tokens are signed by the account's internal key {@code penstock-connectors}, and allow only the connector's
 * subjects or consumer, and for {@code kafka_in} reading its stream's messages. A connector keeps one user key, so it
 * adds at most one revocation to the account's claims. Tenants' lists omit that revocation, and it is dropped after 25
 * hours.
 */
package io.penstock.accountservice.connector;
