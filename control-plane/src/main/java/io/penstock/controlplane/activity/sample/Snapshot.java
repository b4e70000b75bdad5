package io.penstock.controlplane.activity.sample;

import java.time.Instant;
import java.util.List;
import java.util.Map;

/**
 * A sample reduced to what lists, charts and the next sample need. The latest one of each account is stored as JSON.
 *
 * @param complete whether it has every stream and consumer
 * @param counters by {@link SeriesKey#text}
 */
public record Snapshot(
        Instant time,
        boolean complete,
        long streamTotal,
        long consumerTotal,
        AccountSummary account,
        List<StreamSummary> streams,
        List<ConsumerSummary> consumers,
        Map<String, Counters> counters) {

    /** Whether the account is too large to be read while somebody waits. */
    public boolean large() {
        return !SampleBounds.QUICK.holds(streamTotal, consumerTotal);
    }
}
