package io.penstock.controlplane.activity.sample;

import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Optional;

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
        Map<String, Counters> counters,
        List<InboundConnector> inboundConnectors) {

    public Snapshot {
        // An earlier release stored none.
        inboundConnectors = inboundConnectors == null ? List.of() : inboundConnectors;
    }

    /** Only what the broker knows. */
    public Snapshot(
            Instant time,
            boolean complete,
            long streamTotal,
            long consumerTotal,
            AccountSummary account,
            List<StreamSummary> streams,
            List<ConsumerSummary> consumers,
            Map<String, Counters> counters) {
        this(time, complete, streamTotal, consumerTotal, account, streams, consumers, counters, List.of());
    }

    public Snapshot with(List<InboundConnector> connectors) {
        return new Snapshot(
                time, complete, streamTotal, consumerTotal, account, streams, consumers, counters, connectors);
    }

    public Optional<InboundConnector> inboundConnector(String id) {
        return inboundConnectors.stream().filter(one -> one.id().equals(id)).findFirst();
    }

    /** Whether the account is too large to be read while somebody waits. */
    public boolean large() {
        return !SampleBounds.QUICK.holds(streamTotal, consumerTotal);
    }
}
