package io.penstock.broker.leafnode;

import io.penstock.broker.ClosedReason;
import io.penstock.broker.leaf.ServerVersion;
import java.time.Duration;
import java.util.stream.Stream;

/** Texts of {@code -ERR} on leaf links. nats-server decides by some of them how long it waits. */
final class LeafErrors {
    static final String CLIENT_AT_PORT = "attempted to connect to leaf node port";
    static final String SAME_CLUSTER = "remote leafnode has same cluster name";
    static final String CLUSTER_SPACES = "cluster name cannot contain spaces";
    static final String DUPLICATE = ClosedReason.DUPLICATE_REMOTE_LEAF_NODE.text();
    static final String MANAGEMENT = "a management user cannot connect as a leaf node";
    static final String EXTENSION = "extending a JetStream domain over a leaf link is not available in Penstock;"
            + " give each side a domain of its own";

    private static final String LOOP = "Loop detected";
    private static final String OLD_VERSION = "connection rejected since minimum version required is";
    private static final Duration LONG_DELAY = Duration.ofSeconds(30);
    private static final Duration VERSION_DELAY = Duration.ofSeconds(5);

    private LeafErrors() {}

    static String loop(String account) {
        return LOOP + " for leafnode account=\"" + account + "\". Delaying attempt to reconnect for 30s";
    }

    static String oldVersion(ServerVersion least) {
        return OLD_VERSION + " \"" + least + "\"";
    }

    /** How long the dialling side waits at least after this error, since a quick attempt would meet it again. */
    static Duration delayAfter(String error) {
        if (Stream.of(LOOP, SAME_CLUSTER, EXTENSION, "Permissions Violation for")
                .anyMatch(error::contains)) {
            return LONG_DELAY;
        }
        return error.contains(OLD_VERSION) ? VERSION_DELAY : Duration.ZERO;
    }
}
