/**
 * The child process that runs the connectors of one account.
 *
 * <p>A runner that Kafka has fenced must not fence its successor in return. It restarts the connector only after a
 * heartbeat that was sent later still lists the assignment. Stalled connectors are retried too, so they recover when
 * the tenant removes the cause.
 *
 * <p>A skip travels in the saved positions. A stall names its position, which the runner reports as {@code blocked}.
 * The action copies that to {@code skip} and starts a new epoch. The connector acts on it only when it would stall at
 * the same position again.
 */
package io.penstock.connectors.runner;
