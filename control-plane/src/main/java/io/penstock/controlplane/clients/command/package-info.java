/** Runs a change in a transaction, either for real or as a dry run. */
package io.penstock.controlplane.clients.command;
