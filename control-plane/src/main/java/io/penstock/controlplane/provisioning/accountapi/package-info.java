/** The REST routes of accounts, and the changes, deletion and purge behind them. */
package io.penstock.controlplane.provisioning.accountapi;
