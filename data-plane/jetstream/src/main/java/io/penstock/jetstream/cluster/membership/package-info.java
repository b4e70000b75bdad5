/**
 * How nodes form and join a cluster, and the status that they exchange.
 *
 * <p>When all configured nodes are linked and new, the one with the lowest name forms the cluster. Account usage is the
 * sum of the latest report from each group's leader. A status lists all accounts once a minute, and when a peer asks for
 * that. The others list only what differs from that full status.
 */
package io.penstock.jetstream.cluster.membership;
