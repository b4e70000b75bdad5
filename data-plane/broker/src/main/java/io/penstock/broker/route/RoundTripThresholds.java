package io.penstock.broker.route;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;

/**
 * How {@code s2_auto} chooses a level: the longer the way, the more work a byte is worth.
 *
 * @param limits the longest round trip for no compression, fast, better and best, in this order; one to four, rising. Zero
 *     leaves a level out. Beyond the last comes best when there are three or four, otherwise the last level named
 */
public record RoundTripThresholds(List<Duration> limits) {
    private static final List<CompressionMode> LEVELS =
            List.of(CompressionMode.UNCOMPRESSED, CompressionMode.FAST, CompressionMode.BETTER, CompressionMode.BEST);

    /** 10, 50 and 100 ms. */
    public static final RoundTripThresholds DEFAULT =
            new RoundTripThresholds(List.of(Duration.ofMillis(10), Duration.ofMillis(50), Duration.ofMillis(100)));

    /** @throws IllegalArgumentException when they do not rise, or are none or too many */
    public RoundTripThresholds {
        List<Duration> given = new ArrayList<>(limits);
        while (!given.isEmpty() && !given.getLast().isPositive()) {
            given.removeLast();
        }
        List<Duration> used = given.stream().filter(Duration::isPositive).toList();
        if (!used.equals(used.stream().sorted().toList())) {
            throw new IllegalArgumentException("RTT threshold values should be in ascending order");
        }
        if (given.isEmpty()) {
            throw new IllegalArgumentException("compression mode \"s2_auto\" requires at least one RTT threshold");
        }
        if (given.size() > LEVELS.size()) {
            throw new IllegalArgumentException(
                    "compression mode \"s2_auto\" should have no more than 4 RTT thresholds");
        }
        limits = List.copyOf(given);
    }

    /** The level for a round trip; one that is not measured yet (0) counts as the shortest. */
    public CompressionMode level(long roundTripNanos) {
        for (int i = 0; i < limits.size(); i++) {
            if (Math.max(1, roundTripNanos) <= limits.get(i).toNanos()) {
                return LEVELS.get(i);
            }
        }
        return limits.size() >= 3 ? CompressionMode.BEST : LEVELS.get(limits.size() - 1);
    }
}
