package io.penstock.consensus;

/**
 * A replica as seen from this node.
 *
 * @param node name of its node
 * @param voter whether it votes; otherwise it is a learner
 * @param leader whether it leads
 * @param current whether it has everything the leader had committed when last heard; false when not known
 * @param lag entries it is behind the leader's log, 0 or more; -1 when not known here
 * @param lastSeenNanos nanoseconds since it was last heard, 0 for this node itself; -1 when never or not known
 * @param offline whether its node cannot be reached from here
 * @param snapshot null unless it is fetching one; only the leader knows
 * @param avoided whether its node is sick or was so lately, or lacks the disk space that a majority has; it should not lead
 */
public record Replica(
        String node,
        boolean voter,
        boolean leader,
        boolean current,
        long lag,
        long lastSeenNanos,
        boolean offline,
        SnapshotProgress snapshot,
        boolean avoided) {
    public Replica(
            String node,
            boolean voter,
            boolean leader,
            boolean current,
            long lag,
            long lastSeenNanos,
            boolean offline) {
        this(node, voter, leader, current, lag, lastSeenNanos, offline, null, false);
    }

    /** Whether this is a voting follower whose node can be reached. */
    public boolean onlineFollower() {
        return voter && !leader && !offline;
    }

    /** Whether the leader can transfer to this replica now. */
    public boolean canTakeOver() {
        return onlineFollower() && current && !avoided;
    }
}
