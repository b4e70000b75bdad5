/** Runs REST changes, with their dry runs, idempotency and audit events. */
package io.penstock.controlplane.clients.command;
