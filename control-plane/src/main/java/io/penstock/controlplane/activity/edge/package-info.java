/**
 * Edge sites: NATS servers of a tenant that link to its account as leaf nodes, their configuration and their state.
 *
 * <p>A site's collections are not stored: they are the sources and mirrors whose {@code external.api} is the site's
 * prefix. Every read of a site's state copies the starts and ends of its links from the nodes into {@code edge_link}
 * (101 rows a site), so reconnects outlast a node. The advisor makes that read after each sample.
 */
package io.penstock.controlplane.activity.edge;
