package io.penstock.controlplane.activity.sample;

import io.penstock.controlplane.platform.api.Doc;
import io.penstock.controlplane.platform.api.Schema;
import jakarta.annotation.Nullable;
import java.time.Instant;
import java.util.List;

/**
 * A consumer as lists show it; the API has the same fields. Rates are per second, and unknown figures are null.
 *
 * @param filterSubjects the first {@link StreamSummary#MOST_SUBJECTS}
 */
@Schema
public record ConsumerSummary(
        String streamName,
        String name,
        boolean durable,
        @Doc(values = {"pull", "push"}) String type,
        String ackPolicy,
        @Doc("The first 16.") List<String> filterSubjects,
        @Nullable String deadLetterSubject,
        @Doc(format = "uint64") String numPending,
        long numAckPending,
        long maxAckPending,
        long numRedelivered,
        long numWaiting,
        @Nullable Instant lastDeliveredAt,

        @Doc(value = "`num_pending` plus `num_ack_pending`.", format = "uint64")
        String lagMessages,

        @Nullable @Doc("The age of the oldest message that is not acknowledged; null when unknown.")
        Double lagSeconds,

        @Nullable @Doc("Deliveries, per second; null while unknown.")
        Double outRate,

        @Nullable @Doc("Acknowledgements, per second; null while unknown.")
        Double ackRate,

        @Nullable @Doc("Redeliveries, per second; null while unknown.")
        Double redeliveryRate,

        Health health) {

    public ConsumerSummary with(Health verdict) {
        return with(this, verdict);
    }

    /** This configuration with the figures and health of a sample. */
    public ConsumerSummary withFiguresOf(ConsumerSummary sampled) {
        return with(sampled, sampled.health);
    }

    private ConsumerSummary with(ConsumerSummary figures, Health verdict) {
        return new ConsumerSummary(
                streamName,
                name,
                durable,
                type,
                ackPolicy,
                filterSubjects,
                deadLetterSubject,
                figures.numPending,
                figures.numAckPending,
                maxAckPending,
                figures.numRedelivered,
                figures.numWaiting,
                figures.lastDeliveredAt,
                figures.lagMessages,
                figures.lagSeconds,
                figures.outRate,
                figures.ackRate,
                figures.redeliveryRate,
                verdict);
    }

    /** Whether it is paused or on standby, even if a finding has made its state worse. */
    public boolean held() {
        return "paused".equals(health.reason()) || "standby".equals(health.reason());
    }

    public SeriesKey key() {
        return new SeriesKey(streamName, name);
    }
}
