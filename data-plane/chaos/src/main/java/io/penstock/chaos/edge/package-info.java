/**
 * A leaf link between a hub and an edge under faults, with a real nats-server at one end.
 *
 * <p>For each copy the run prints the time from the link's return until the copy has a message that was published after
 * the fault. Where we hold the copy, the aim on a quiet machine is 2 s. In {@code restart} the time includes the
 * elections, because a node accepts links before its streams have leaders.
 */
package io.penstock.chaos.edge;
