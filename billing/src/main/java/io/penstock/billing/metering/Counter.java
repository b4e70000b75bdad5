package io.penstock.billing.metering;

import io.penstock.billing.usage.Usage;
import java.time.Duration;
import java.time.Instant;

/**
 * The last accepted sample of one account on one boot of a node. Times are real times.
 *
 * @param previousTime the time of the sample before it
 * @param previousConnections the connections of the sample before it
 */
record Counter(Key key, long seq, Instant time, Usage values, Instant previousTime, long previousConnections) {
    /** How far another node's clock may be ahead for its connections still to be added. */
    private static final Duration MAX_SKEW = Duration.ofSeconds(30);

    record Key(String publicKey, String boot, Instant since) {}

    /**
     * The connections that this node is known to have had at an instant. A node that has not reported since then may
     * be dead and its clients on another node, so it counts as zero.
     */
    long connectionsAt(Instant instant) {
        if (instant.equals(time)) {
            return values.connections();
        }
        if (instant.equals(previousTime)) {
            return previousConnections;
        }
        boolean covered = instant.isBefore(time) && !instant.isBefore(previousTime.minus(MAX_SKEW));
        return covered ? Math.min(previousConnections, values.connections()) : 0;
    }
}
