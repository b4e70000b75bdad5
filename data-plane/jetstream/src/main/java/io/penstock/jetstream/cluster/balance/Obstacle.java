package io.penstock.jetstream.cluster.balance;

/**
 * Something that the balancer cannot solve by itself.
 *
 * @param node the node concerned; empty for the whole cluster
 * @param message the cause and the remedy, for an operator
 */
public record Obstacle(Kind kind, String node, String message) {
    /** The cause. */
    public enum Kind {
        TOO_MANY_OFFLINE,
        NO_QUORUM,
        NO_NODE,
        NO_ROOM,
        SINGLE_REPLICA,
        STREAM_TOO_LARGE,
        DISK_FULL,
        HOT_LOOP,
        SICK_NODE
    }
}
