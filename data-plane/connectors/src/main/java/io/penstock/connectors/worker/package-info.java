/**
 * The process that holds leases from the control plane and supervises the runners.
 *
 * <p>One thread calls {@code Worker.tick} every 200 ms. It polls HTTP calls and runners without waiting for them, so
 * neither can delay a heartbeat. Commands and status lines carry the full state, and only the latest is kept. A
 * connection test uses a runner of its account, or gets a temporary one.
 *
 * <p>The worker renews each grant hourly, and sooner while the connector cannot use the broker. Grants reach a runner
 * on its standard input, and it inherits none of the worker's settings from the environment.
 */
package io.penstock.connectors.worker;
