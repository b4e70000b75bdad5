/** What feeds an account's streams and what depends on them. */
package io.penstock.controlplane.monitoring.relation;
