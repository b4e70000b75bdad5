package io.penstock.controlplane.activity.sample;

import com.fasterxml.jackson.databind.JsonNode;
import io.penstock.controlplane.clients.broker.BrokerTimes;
import io.penstock.controlplane.clients.broker.ConsumerInfo;
import io.penstock.controlplane.clients.broker.FailoverMetadata;
import io.penstock.controlplane.clients.broker.StreamInfo;
import io.penstock.controlplane.clients.broker.Views;
import io.penstock.controlplane.platform.web.Durations;
import io.penstock.controlplane.streams.stream.StreamKind;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.function.Function;

/** Reduces samples to snapshots. Pure. */
public final class Snapshots {
    /** A rate over a shorter time would be mostly noise. */
    private static final Duration SHORTEST_SPAN = Duration.ofSeconds(2);

    private Snapshots() {}

    /**
     * The snapshot that follows {@code earlier}.
     *
     * @param span the time in which the counters grew; empty after a gap, when no rate is known
     */
    public static Snapshot next(Sample sample, Optional<Snapshot> earlier, Optional<Duration> span) {
        Map<String, Counters> counters = Counters.of(sample);
        double seconds = span.map(Snapshots::seconds).orElse(0.0);
        Optional<Snapshot> base = earlier.filter(_ -> seconds > 0);
        Map<String, Rates> rates = base.map(before -> Rates.between(before, sample, counters, seconds))
                .orElse(Map.of());
        Traffic traffic = sample.traffic().orElse(null);
        Traffic.Counts grown = base.filter(
                        before -> traffic != null && before.account().traffic() != null)
                .map(before -> traffic.since(before.account().traffic(), before.time()))
                .orElse(null);
        Traffic.Counts totals = earlier.map(before -> before.account().totals()).orElse(Traffic.Counts.ZERO);

        AccountSummary account = new AccountSummary(
                traffic,
                grown == null ? totals : totals.plus(grown),
                grown == null ? null : AccountSummary.TrafficRates.of(grown, seconds),
                number(sample.usage().path("storage")),
                number(sample.usage().path("memory")));
        return snapshot(sample, account, counters, rates);
    }

    /** A snapshot that is only shown. Its rates are those since the stored one, or that one's when it is very recent. */
    public static Snapshot between(Sample sample, Optional<Snapshot> stored) {
        Optional<Duration> span = stored.map(before -> Duration.between(before.time(), sample.time()));
        if (span.isEmpty() || span.get().compareTo(SHORTEST_SPAN) >= 0) {
            return next(sample, stored, span);
        }
        Map<String, Rates> rates = new HashMap<>();
        stored.get().streams().forEach(row -> rates.put(row.name(), new Rates(row.inRate(), null, null)));
        stored.get()
                .consumers()
                .forEach(row ->
                        rates.put(row.key().text(), new Rates(row.outRate(), row.ackRate(), row.redeliveryRate())));
        return snapshot(sample, stored.get().account(), Counters.of(sample), rates);
    }

    private static Snapshot snapshot(
            Sample sample, AccountSummary account, Map<String, Counters> counters, Map<String, Rates> rates) {
        List<StreamSummary> streams = new ArrayList<>();
        List<ConsumerSummary> consumers = new ArrayList<>();
        for (StreamSample stream : sample.streams()) {
            List<ConsumerSummary> own = stream.consumers().stream()
                    .map(consumer -> consumer(consumer, rates, sample.time()))
                    .toList();
            consumers.addAll(own);
            streams.add(stream(stream, own, rates.getOrDefault(stream.name(), Rates.UNKNOWN)));
        }
        return new Snapshot(
                sample.time(),
                sample.complete(),
                sample.streamTotal(),
                sample.consumerTotal(),
                account,
                streams,
                consumers,
                counters);
    }

    private static ConsumerSummary consumer(ConsumerSample consumer, Map<String, Rates> all, Instant now) {
        ConsumerInfo info = consumer.info();
        Rates rates = all.getOrDefault(new SeriesKey(consumer.stream(), consumer.name()).text(), Rates.UNKNOWN);
        return new ConsumerSummary(
                consumer.stream(),
                consumer.name(),
                !info.config().path("durable_name").asText("").isEmpty(),
                info.isPush() ? "push" : "pull",
                info.config().path("ack_policy").asText("none"),
                info.filters().stream().limit(StreamSummary.MOST_SUBJECTS).toList(),
                info.deadLetterSubject().orElse(null),
                info.numPendingText(),
                info.numAckPending(),
                info.config().path("max_ack_pending").asLong(-1),
                info.numRedelivered(),
                info.numWaiting(),
                BrokerTimes.of(info.lastDelivery()).orElse(null),
                Long.toString(consumer.lagMessages()),
                consumer.lag().map(Snapshots::seconds).orElse(null),
                rates.messages(),
                rates.acks(),
                rates.redeliveries(),
                ConsumerHealth.of(consumer, now));
    }

    private static StreamSummary stream(StreamSample stream, List<ConsumerSummary> consumers, Rates rates) {
        StreamInfo info = stream.info();
        boolean known = stream.hasState();
        boolean whole = stream.consumersComplete();
        List<Health> problems = StreamHealth.problems(stream);
        long lag = stream.consumers().stream()
                .mapToLong(ConsumerSample::lagMessages)
                .max()
                .orElse(0);
        boolean lagKnown = whole || !consumers.isEmpty();

        return new StreamSummary(
                stream.name(),
                kindOf(stream.name(), info).noun(),
                info.subjects().stream().limit(StreamSummary.MOST_SUBJECTS).toList(),
                info.subjects().size(),
                info.mirror().path("name").textValue(),
                info.sources().size(),
                info.retention(),
                Durations.format(info.maxAgeNanos()),
                info.config().path("max_bytes").asLong(-1),
                info.config().path("max_msgs").asLong(-1),
                info.replicas(),
                Views.cluster(info.cluster()),
                known ? info.messagesText() : null,
                known ? info.bytes() : null,
                info.lastSeq() == 0 ? null : BrokerTimes.of(info.lastTime()).orElse(null),
                known ? stream.consumerCount() : null,
                consumers.stream()
                        .filter(one -> one.health().state() == Health.State.HELD)
                        .count(),
                lagKnown ? Long.toString(lag) : null,
                lagKnown ? highest(consumers, ConsumerSummary::lagSeconds) : null,
                rates.messages(),
                whole ? sum(consumers, ConsumerSummary::outRate) : null,
                whole ? sum(consumers, ConsumerSummary::redeliveryRate) : null,
                StreamHealth.of(
                        stream,
                        problems,
                        consumers.stream().map(ConsumerSummary::health).toList()),
                problems);
    }

    /** A stream that only has the name of a bucket's stream is a plain one. */
    private static StreamKind kindOf(String name, StreamInfo info) {
        StreamKind kind = StreamKind.of(name);
        String bucket = kind.name(FailoverMetadata.bucketStream(info.config()));
        String subject = kind == StreamKind.KV_BUCKET ? "$KV." + bucket + ".>" : "$O." + bucket + ".M.>";
        boolean keeps = info.subjects().contains(subject);
        return keeps || info.isMirror() ? kind : StreamKind.STREAM;
    }

    /** Null when a part is unknown. */
    public static <T> Double sum(List<T> rows, Function<T, Double> part) {
        double sum = 0;
        for (T row : rows) {
            Double value = part.apply(row);
            if (value == null) {
                return null;
            }
            sum += value;
        }
        return sum;
    }

    /** Zero without rows; null when there are rows and none is known. */
    public static <T> Double highest(List<T> rows, Function<T, Double> part) {
        return rows.isEmpty()
                ? Double.valueOf(0)
                : rows.stream()
                        .map(part)
                        .filter(Objects::nonNull)
                        .max(Double::compare)
                        .orElse(null);
    }

    public static double seconds(Duration duration) {
        return duration.toMillis() / 1000.0;
    }

    private static Long number(JsonNode value) {
        return value.isNumber() ? value.asLong() : null;
    }
}
