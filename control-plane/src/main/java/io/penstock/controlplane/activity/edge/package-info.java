/** Edge sites: NATS servers of a tenant that link to its account as leaf nodes, their configuration and their state. */
package io.penstock.controlplane.activity.edge;
