package io.penstock.controlplane.monitoring.history;

import io.penstock.controlplane.activity.sample.AccountSummary;
import io.penstock.controlplane.activity.sample.ConsumerSummary;
import io.penstock.controlplane.activity.sample.SeriesKey;
import io.penstock.controlplane.activity.sample.Snapshot;
import io.penstock.controlplane.activity.sample.Snapshots;
import io.penstock.controlplane.activity.sample.StreamSummary;
import java.util.EnumMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/** The known values of one series in one snapshot. Pure. */
record SeriesValues(Map<Metric, Double> known) {

    /** Ephemeral consumers have no series, since their names change with each client. */
    static Map<SeriesKey, SeriesValues> of(Snapshot snapshot) {
        Map<SeriesKey, SeriesValues> all = new LinkedHashMap<>();
        all.put(SeriesKey.ACCOUNT, account(snapshot));
        snapshot.streams().forEach(stream -> all.put(SeriesKey.of(stream.name()), stream(stream)));
        snapshot.consumers().stream()
                .filter(ConsumerSummary::durable)
                .forEach(consumer -> all.put(consumer.key(), consumer(consumer)));
        snapshot.inboundConnectors()
                .forEach(one ->
                        all.put(one.key(), empty().put(Metric.ACKS, one.rate()).put(Metric.LAG_MESSAGES, one.lag())));
        return all;
    }

    /** The sum of its rates; zero when nothing moved. */
    double activity() {
        return known.entrySet().stream()
                .filter(entry -> entry.getKey().isRate())
                .mapToDouble(Map.Entry::getValue)
                .sum();
    }

    /** The values while nothing moves, {@code seconds} later on average: no traffic, and a lag that ages. */
    SeriesValues atRest(double seconds) {
        SeriesValues rest = empty();
        known.forEach((metric, value) -> rest.put(
                metric, metric.isRate() ? 0 : metric == Metric.LAG_SECONDS && value > 0 ? value + seconds : value));
        return rest;
    }

    private static SeriesValues account(Snapshot snapshot) {
        AccountSummary account = snapshot.account();
        SeriesValues values = empty().put(Metric.CONNECTIONS, account.connections())
                .put(Metric.STORAGE_BYTES, account.storageBytes())
                .put(Metric.MEMORY_BYTES, account.memoryBytes());
        AccountSummary.TrafficRates rates = account.rates();
        if (rates != null) {
            values.put(Metric.MESSAGES_IN, rates.messagesIn())
                    .put(Metric.MESSAGES_OUT, rates.messagesOut())
                    .put(Metric.BYTES_IN, rates.bytesIn())
                    .put(Metric.BYTES_OUT, rates.bytesOut());
        }
        // Above the bounds of a sample, these are the figures of the consumers that were read.
        if (snapshot.complete() || snapshot.large()) {
            List<ConsumerSummary> all = snapshot.consumers();
            List<ConsumerSummary> counted = snapshot.large()
                    ? all.stream().filter(one -> one.redeliveryRate() != null).toList()
                    : all;
            if (all.isEmpty() || !counted.isEmpty()) {
                values.put(Metric.REDELIVERIES, Snapshots.sum(counted, ConsumerSummary::redeliveryRate));
            }
            values.put(Metric.LAG_MESSAGES, Snapshots.highest(all, one -> number(one.lagMessages())))
                    .put(Metric.LAG_SECONDS, Snapshots.highest(all, ConsumerSummary::lagSeconds));
        }
        return values;
    }

    private static SeriesValues stream(StreamSummary stream) {
        return empty().put(Metric.MESSAGES_IN, stream.inRate())
                .put(Metric.MESSAGES_OUT, stream.outRate())
                .put(Metric.REDELIVERIES, stream.redeliveryRate())
                .put(Metric.STORAGE_BYTES, stream.bytes())
                .put(Metric.MESSAGES, number(stream.messages()))
                .put(Metric.CONSUMERS, stream.consumerCount())
                .put(Metric.LAG_MESSAGES, number(stream.lagMessages()))
                .put(Metric.LAG_SECONDS, stream.lagSeconds());
    }

    private static SeriesValues consumer(ConsumerSummary consumer) {
        return empty().put(Metric.MESSAGES_OUT, consumer.outRate())
                .put(Metric.ACKS, consumer.ackRate())
                .put(Metric.REDELIVERIES, consumer.redeliveryRate())
                .put(Metric.LAG_MESSAGES, number(consumer.lagMessages()))
                .put(Metric.LAG_SECONDS, consumer.lagSeconds())
                .put(Metric.ACK_PENDING, consumer.numAckPending())
                .put(Metric.WAITING_PULLS, consumer.numWaiting());
    }

    private static SeriesValues empty() {
        return new SeriesValues(new EnumMap<>(Metric.class));
    }

    private SeriesValues put(Metric metric, Number value) {
        if (value != null) {
            known.put(metric, value.doubleValue());
        }
        return this;
    }

    static Double number(String count) {
        return count == null ? null : Double.valueOf(count);
    }
}
