/**
 * Finds out whether this node is sick, and keeps sick nodes from leading. Nothing here may wait for a loop, for the disk or
 * for a lock that is held while the disk is used; only the probe's own thread uses the disk.
 */
package io.penstock.jetstream.cluster.health;
