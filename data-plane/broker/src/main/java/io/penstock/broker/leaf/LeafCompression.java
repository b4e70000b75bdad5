package io.penstock.broker.leaf;

import io.penstock.broker.route.CompressionMode;
import io.penstock.broker.route.RoundTripThresholds;

/** What one side wants of the compression of a leaf link. */
public record LeafCompression(CompressionMode mode, RoundTripThresholds thresholds) {
    public static final LeafCompression DEFAULT =
            new LeafCompression(CompressionMode.AUTO, RoundTripThresholds.DEFAULT);
    public static final LeafCompression OFF = new LeafCompression(CompressionMode.OFF, RoundTripThresholds.DEFAULT);

    /** What this side does when the other wants {@code theirs}. */
    public LeafCompression with(CompressionMode theirs) {
        return new LeafCompression(mode.with(theirs), thresholds);
    }

    public CompressionMode level(long roundTripNanos) {
        return mode == CompressionMode.AUTO ? thresholds.level(roundTripNanos) : mode;
    }
}
