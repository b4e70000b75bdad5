/** Chooses nodes for groups, groups for streams, and leaders and voters. */
package io.penstock.jetstream.cluster.placement;
