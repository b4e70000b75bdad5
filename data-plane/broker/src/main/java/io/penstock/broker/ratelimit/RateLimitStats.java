package io.penstock.broker.ratelimit;

import java.util.Map;

/**
 * How rate limits have affected an account's connections to this node, the limits of its users included.
 *
 * @param delays the rates that have delayed a connection
 * @param refusedConnects connections that would have had to wait too long
 */
public record RateLimitStats(Map<Rate, Delays> delays, long refusedConnects) {
    public static final RateLimitStats NONE = new RateLimitStats(Map.of(), 0);

    /** How often connections were made to wait, and for how long in sum. */
    public record Delays(long count, long nanos) {
        public static final Delays NONE = new Delays(0, 0);

        public Delays plus(long waitNanos) {
            long sum = nanos + waitNanos;
            return new Delays(count + 1, sum < 0 ? Long.MAX_VALUE : sum);
        }
    }
}
