package io.penstock.controlplane.monitoring.history;

import io.penstock.controlplane.activity.sample.AccountSummary;
import io.penstock.controlplane.activity.sample.ConsumerSummary;
import io.penstock.controlplane.activity.sample.Counters;
import io.penstock.controlplane.activity.sample.Health;
import io.penstock.controlplane.activity.sample.Snapshot;
import io.penstock.controlplane.activity.sample.Snapshots;
import io.penstock.controlplane.activity.sample.StatusFigure;
import io.penstock.controlplane.activity.sample.StreamSummary;
import io.penstock.protocol.jetstream.ConsumerStatus.PublishToAck;
import io.prometheus.metrics.config.EscapingScheme;
import io.prometheus.metrics.expositionformats.OpenMetricsTextFormatWriter;
import io.prometheus.metrics.model.snapshots.ClassicHistogramBuckets;
import io.prometheus.metrics.model.snapshots.CounterSnapshot;
import io.prometheus.metrics.model.snapshots.GaugeSnapshot;
import io.prometheus.metrics.model.snapshots.HistogramSnapshot;
import io.prometheus.metrics.model.snapshots.Labels;
import io.prometheus.metrics.model.snapshots.MetricSnapshots;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/** Collects the latest samples of a project's accounts and writes them as OpenMetrics text. Pure. */
final class Exposition {
    static final String CONTENT_TYPE = OpenMetricsTextFormatWriter.CONTENT_TYPE;

    /** Streams in one answer, and as many consumers. The accounts share them evenly. */
    static final int MOST_ROWS = 5_000;

    private static final String PREFIX = "penstock_";

    private final Map<String, GaugeSnapshot.Builder> gauges = new HashMap<>();
    private final Map<String, CounterSnapshot.Builder> counters = new HashMap<>();
    private final List<HistogramSnapshot.HistogramDataPointSnapshot> publishToAck = new ArrayList<>();
    private final int rowsOfAccount;
    private final boolean withStreams;
    private final boolean withConsumers;

    Exposition(int accounts, boolean withStreams, boolean withConsumers) {
        this.rowsOfAccount = MOST_ROWS / Math.max(1, accounts);
        this.withStreams = withStreams;
        this.withConsumers = withConsumers;
    }

    /** An overdue sample gives no figures, so that an outage is a gap in Prometheus too. */
    void add(
            String accountId,
            String accountName,
            Optional<StoredSample> stored,
            Map<String, Boolean> sites,
            Instant now) {
        Labels account = Labels.of("account", accountName, "account_id", accountId);
        Optional<Snapshot> current =
                stored.filter(sample -> !now.isAfter(sample.continuesUntil())).map(StoredSample::snapshot);
        gauge("account_sampled", "1 if the account has a current sample.", account, current.isPresent() ? 1 : 0);
        current.ifPresent(snapshot -> {
            double age = Snapshots.seconds(Duration.between(snapshot.time(), now));
            gauge("account_sample_age_seconds", "Age of the sample.", account, Math.max(0, age));
            account(account, snapshot);
            sites.forEach((site, up) ->
                    gauge("edge_site_connected", "1 if the site has a link.", account.add("site", site), up ? 1 : 0));
            if (withStreams) {
                streams(account, snapshot);
            }
            if (withConsumers) {
                consumers(account, snapshot);
            }
        });
    }

    private void account(Labels labels, Snapshot snapshot) {
        AccountSummary account = snapshot.account();
        counter(
                "account_received_messages",
                "Published by clients.",
                labels,
                account.totals().messagesIn());
        counter(
                "account_received_bytes",
                "Published by clients.",
                labels,
                account.totals().bytesIn());
        counter(
                "account_sent_messages",
                "Delivered to clients.",
                labels,
                account.totals().messagesOut());
        counter(
                "account_sent_bytes",
                "Delivered to clients.",
                labels,
                account.totals().bytesOut());
        counter(
                "account_unrouted_messages",
                "Reached no subscriber and no stream.",
                labels,
                account.totals().unrouted());
        counter(
                "account_slow_consumers",
                "Connections closed for reading too slowly.",
                labels,
                account.totals().slowConsumers());
        gauge("account_connections", "Open connections of clients.", labels, account.connections());
        gauge("account_storage_bytes", "File storage in use.", labels, account.storageBytes());
        gauge("account_memory_bytes", "Memory storage in use.", labels, account.memoryBytes());
    }

    private void streams(Labels account, Snapshot snapshot) {
        List<StreamSummary> shown =
                snapshot.streams().stream().limit(rowsOfAccount).toList();
        gauge(
                "account_omitted_streams",
                "Streams left out by a bound.",
                account,
                Math.max(0, snapshot.streamTotal() - shown.size()));
        for (StreamSummary stream : shown) {
            Labels labels = account.add("stream", stream.name());
            gauge("stream_messages", "Messages held.", labels, SeriesValues.number(stream.messages()));
            gauge("stream_bytes", "Bytes held by one replica.", labels, stream.bytes());
            gauge("stream_consumers", "Consumers of the stream.", labels, stream.consumerCount());
            gauge("stream_health", "0 fault, 1 watch, 2 held, 3 steady.", labels, level(stream.health()));
            Counters counted = snapshot.counters().get(stream.name());
            if (counted != null) {
                counter("stream_received_messages", "The last sequence.", labels, counted.messages());
                streamStatus(labels, counted);
            }
        }
    }

    private void streamStatus(Labels labels, Counters counted) {
        counter("stream_discarded_messages", "Dropped to make room.", labels, StatusFigure.DISCARDED.in(counted));
        counter(
                "stream_expired_unread_messages",
                "Expired before a consumer had finished them.",
                labels,
                StatusFigure.EXPIRED_UNREAD.in(counted));
        counter(
                "stream_refused_messages",
                "Refused without a reply to the publisher.",
                labels,
                StatusFigure.REFUSED.in(counted));
        gauge("stream_mirror_lag_messages", "Messages not yet copied.", labels, StatusFigure.MIRROR_LAG.in(counted));
        Long age = StatusFigure.FAILOVER_AGE_NANOS.in(counted);
        if (age != null) {
            gauge(
                    "stream_failover_age_seconds",
                    "Age of the state that a promotion would give.",
                    labels,
                    Snapshots.seconds(Duration.ofNanos(age)));
        }
        Long nanos = StatusFigure.MIRROR_LAG_NANOS.in(counted);
        if (nanos != null) {
            gauge(
                    "stream_mirror_lag_seconds",
                    "Time since the copy was complete.",
                    labels,
                    Snapshots.seconds(Duration.ofNanos(nanos)));
        }
    }

    /** Ephemeral consumers are left out, since each would make new series. */
    private void consumers(Labels account, Snapshot snapshot) {
        List<ConsumerSummary> durable =
                snapshot.consumers().stream().filter(ConsumerSummary::durable).toList();
        long unread = snapshot.consumerTotal() - snapshot.consumers().size();
        gauge(
                "account_omitted_consumers",
                "Consumers left out by a bound.",
                account,
                Math.max(0, unread) + Math.max(0, durable.size() - rowsOfAccount));
        for (ConsumerSummary consumer : durable.stream().limit(rowsOfAccount).toList()) {
            Labels labels = account.add("stream", consumer.streamName()).add("consumer", consumer.name());
            gauge(
                    "consumer_lag_messages",
                    "Messages not delivered or not acknowledged.",
                    labels,
                    SeriesValues.number(consumer.lagMessages()));
            gauge("consumer_lag_seconds", "Age of the oldest unacknowledged message.", labels, consumer.lagSeconds());
            gauge("consumer_ack_pending_messages", "Unacknowledged messages.", labels, consumer.numAckPending());
            gauge("consumer_waiting_pulls", "Pull requests that wait.", labels, consumer.numWaiting());
            gauge("consumer_health", "0 fault, 1 watch, 2 held, 3 steady.", labels, level(consumer.health()));
            Counters counted = snapshot.counters().get(consumer.key().text());
            counter("consumer_deliveries", "Deliveries, repeated ones included.", labels, counted.messages());
            counter("consumer_dead_letters", "Dead letters stored.", labels, StatusFigure.DEAD_LETTERS.in(counted));
            gauge(
                    "consumer_waiting_dead_letters",
                    "Dead letters not yet stored.",
                    labels,
                    StatusFigure.DEAD_LETTERS_WAITING.in(counted));
            if (counted.countedSince() != null) {
                counter("consumer_acks", "Acknowledgements under the present leader.", labels, counted.acks());
                counter(
                        "consumer_redeliveries",
                        "Redeliveries under the present leader.",
                        labels,
                        counted.redeliveries());
            }
            publishToAck(labels, counted);
        }
    }

    private void publishToAck(Labels labels, Counters counted) {
        Long micros = StatusFigure.PUBLISH_TO_ACK_MICROS.in(counted);
        if (micros == null) {
            return;
        }
        ClassicHistogramBuckets.Builder buckets = ClassicHistogramBuckets.builder();
        int bounds = PublishToAck.BOUNDS.size();
        for (int i = 0; i < bounds; i++) {
            buckets.bucket(Snapshots.seconds(PublishToAck.BOUNDS.get(i)), StatusFigure.ackedIn(i, counted));
        }
        buckets.bucket(Double.POSITIVE_INFINITY, StatusFigure.ackedIn(bounds, counted));
        publishToAck.add(new HistogramSnapshot.HistogramDataPointSnapshot(
                buckets.build(), (double) micros / 1e6, labels, null, 0));
    }

    private static int level(Health health) {
        return switch (health.state()) {
            case FAULT -> 0;
            case WATCH -> 1;
            case HELD -> 2;
            case STEADY -> 3;
        };
    }

    private void gauge(String name, String help, Labels labels, Number value) {
        if (value != null) {
            gauges.computeIfAbsent(
                            name,
                            _ -> GaugeSnapshot.builder().name(PREFIX + name).help(help))
                    .dataPoint(new GaugeSnapshot.GaugeDataPointSnapshot(value.doubleValue(), labels, null));
        }
    }

    private void counter(String name, String help, Labels labels, Long value) {
        if (value == null) {
            return;
        }
        counters.computeIfAbsent(
                        name, _ -> CounterSnapshot.builder().name(PREFIX + name).help(help))
                .dataPoint(new CounterSnapshot.CounterDataPointSnapshot((double) Math.max(0, value), labels, null, 0));
    }

    byte[] text() {
        MetricSnapshots.Builder all = MetricSnapshots.builder();
        gauges.values().forEach(gauge -> all.metricSnapshot(gauge.build()));
        counters.values().forEach(counter -> all.metricSnapshot(counter.build()));
        if (!publishToAck.isEmpty()) {
            HistogramSnapshot.Builder histogram = HistogramSnapshot.builder()
                    .name(PREFIX + "consumer_publish_to_ack_seconds")
                    .help("Time from storing a message to its acknowledgement, under the present leader.");
            publishToAck.forEach(histogram::dataPoint);
            all.metricSnapshot(histogram.build());
        }
        ByteArrayOutputStream out = new ByteArrayOutputStream();
        try {
            new OpenMetricsTextFormatWriter(false, false).write(out, all.build(), EscapingScheme.UNDERSCORE_ESCAPING);
        } catch (IOException impossible) {
            throw new UncheckedIOException(impossible);
        }
        return out.toByteArray();
    }
}
