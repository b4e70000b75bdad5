/** Sends signed HTTP requests to tenants' addresses, and keeps those requests out of the service's own network. */
package io.penstock.controlplane.monitoring.webhook;
