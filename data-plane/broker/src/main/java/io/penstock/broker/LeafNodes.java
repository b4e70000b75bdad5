package io.penstock.broker;

import io.penstock.broker.leaf.LeafPeer;
import io.penstock.broker.metering.TrafficStats;
import io.penstock.broker.route.CompressionMode;
import java.net.InetSocketAddress;
import java.util.List;
import java.util.concurrent.CompletionStage;
import java.util.function.Function;

/** The leaf links of a broker, in both directions. Safe for use from any thread. */
public interface LeafNodes {
    /**
     * One open link.
     *
     * @param spoke whether this side is the spoke
     * @param compression the level at which this side sends now
     */
    record Link(Connection connection, LeafPeer peer, boolean spoke, boolean isolated, CompressionMode compression) {}

    /**
     * Counters since the start.
     *
     * @param links open now
     * @param opened links that completed their handshake
     */
    record Totals(int links, long opened, TrafficStats traffic, long stale) {}

    /** Where leaf nodes connect, or null when there is no such listener. */
    InetSocketAddress address();

    /** The open links, oldest first. */
    List<Link> links();

    Totals totals();

    /** Sets how the local account of a remote is brought in; before {@link Broker#start}. */
    void loadAccountsWith(Function<String, CompletionStage<Account>> loader);

    /** Authenticates the accepted links again after the configured users have changed. */
    void authenticateAgain();
}
