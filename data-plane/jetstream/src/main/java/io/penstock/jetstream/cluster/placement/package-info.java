/**
 * Chooses nodes for groups, groups for streams, and leaders and voters.
 *
 * <p>With three nodes or more there is one default group of three replicas for each loop of each node, at most 16 a
 * node, and a new stream goes to the group with the fewest streams. Groups for other replica counts or for tags are
 * made on demand, while all suitable groups have streams and are fewer than the loops. {@code HaAssetLimit} admits
 * consumers under one lock for all loops, but two nodes that admit at the same moment can pass {@code max_ha_assets}
 * together.
 */
package io.penstock.jetstream.cluster.placement;
