package io.penstock.billing.metering;

import io.penstock.billing.usage.Usage;
import java.time.Instant;
import java.util.List;

/**
 * One message of a node. All times are real times by the node's clock.
 *
 * @param boot identifies one start of the node's process
 * @param digest identifies the message's bytes
 */
record Report(String node, String boot, long seq, Instant time, List<Sample> samples, long digest) {
    /**
     * One account's counters.
     *
     * @param since when the counters started from zero
     * @param from the counters still had their last reported values at this time
     * @param values the cumulative counters, and the connections open at the report's time
     */
    record Sample(String publicKey, Instant since, Instant from, Usage values) {}

    String id() {
        return boot + "-" + seq;
    }
}
