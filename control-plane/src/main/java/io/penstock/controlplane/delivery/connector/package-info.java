/** Connectors: their definitions, the workers' leases and the reported status. */
package io.penstock.controlplane.delivery.connector;
