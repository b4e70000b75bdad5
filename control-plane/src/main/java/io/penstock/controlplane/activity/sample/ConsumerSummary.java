package io.penstock.controlplane.activity.sample;

import java.time.Instant;
import java.util.List;

/**
 * A consumer as lists show it; the API has the same fields. Rates are per second, and unknown figures are null.
 *
 * @param filterSubjects the first {@link StreamSummary#MOST_SUBJECTS}
 */
public record ConsumerSummary(
        String streamName,
        String name,
        boolean durable,
        String type,
        String ackPolicy,
        List<String> filterSubjects,
        String numPending,
        long numAckPending,
        long maxAckPending,
        long numRedelivered,
        long numWaiting,
        Instant lastDeliveredAt,
        String lagMessages,
        Double lagSeconds,
        Double outRate,
        Double ackRate,
        Double redeliveryRate,
        Health health) {

    public SeriesKey key() {
        return new SeriesKey(streamName, name);
    }
}
