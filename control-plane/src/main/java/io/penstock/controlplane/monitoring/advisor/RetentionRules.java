package io.penstock.controlplane.monitoring.advisor;

import io.penstock.controlplane.activity.sample.ConsumerSample;
import io.penstock.controlplane.activity.sample.StreamSample;
import io.penstock.controlplane.clients.broker.StreamInfo;
import io.penstock.controlplane.delivery.connector.ConnectorRows;
import io.penstock.controlplane.monitoring.advisor.Finding.Evidence;
import io.penstock.controlplane.monitoring.advisor.Finding.Severity;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/** Predicts when a stream's limits will remove messages that a consumer still needs. Pure. */
final class RetentionRules {
    /** A smaller lag is an ordinary burst. */
    private static final Duration LEAST_LAG = Duration.ofMinutes(5);

    private static final Duration TREND = Duration.ofHours(1);
    private static final Duration HORIZON = Duration.ofDays(1);

    private RetentionRules() {}

    /** A limit, and how much of it lies between the consumer's oldest message and the end of the stream. */
    private record Use(String field, long used, long limit) {}

    static void check(Facts facts, StreamSample stream, ConsumerSample consumer, Trends trends, Verdicts verdicts) {
        Target target = Target.ofConsumer(stream.name(), consumer.name());
        Duration lag = consumer.lag().orElse(Duration.ZERO);
        double soonest = (double) HORIZON.toSeconds();
        for (Use use : uses(facts.now(), stream.info(), consumer, lag)) {
            Trends.Counter level =
                    new Trends.Counter(use.field(), target, consumer.info().created());
            if (consumer.lag().isEmpty()) {
                trends.keep(level);
                verdicts.undecided(FindingKind.RETENTION_NEAR, target, "");
            } else if (lag.compareTo(LEAST_LAG) >= 0) {
                double growth = trends.slope(level, use.used(), TREND);
                double seconds = (double) Math.max(0, use.limit() - use.used()) / growth;
                if (growth > 0 && seconds <= soonest) {
                    soonest = seconds;
                    verdicts.found(finding(
                            facts.connectorOf(consumer).map(ConnectorRows.Health::name),
                            target,
                            use.field(),
                            seconds,
                            lag,
                            consumer.lagMessages()));
                }
            }
        }
    }

    private static List<Use> uses(Instant now, StreamInfo stream, ConsumerSample consumer, Duration lag) {
        List<Use> uses = new ArrayList<>();
        uses.add(new Use("max_age", lag.toNanos(), stream.maxAgeNanos()));
        if (!stream.discardsNew()) {
            double share = Math.min(1, shareAhead(now, stream, consumer, lag));
            uses.add(new Use(
                    "max_msgs",
                    Math.round(share * (double) stream.messages()),
                    stream.config().path("max_msgs").asLong()));
            uses.add(new Use("max_bytes", Math.round(share * (double) stream.bytes()), stream.maxBytes()));
        }
        uses.removeIf(use -> use.limit() <= 0);
        return uses;
    }

    /** A filtered consumer counts only its own messages, so its share of the stream is estimated from their age. */
    private static double shareAhead(Instant now, StreamInfo stream, ConsumerSample consumer, Duration lag) {
        if (consumer.info().filters().isEmpty()) {
            return (double) consumer.lagMessages() / (double) Math.max(1, stream.messages());
        }
        Duration kept = Duration.between(Facts.time(stream.firstTime()).orElse(now), now);
        return (double) lag.toMillis() / (double) Math.max(1, kept.toMillis());
    }

    private static Finding finding(
            Optional<String> connector, Target target, String field, double seconds, Duration lag, long waiting) {
        long minutes = Math.max(1, Math.round(seconds / 60));
        String left =
                minutes < 120 ? Figures.count(minutes, "minute") : Figures.count(Math.round(seconds / 3600), "hour");
        return new Finding(
                FindingKind.RETENTION_NEAR,
                Severity.WARNING,
                target,
                connector.map(name -> "The connector " + name).orElse("The consumer") + " is about to lose messages",
                "At the recent rates, the stream's " + field + " reaches this consumer in about " + left + ".",
                List.of(Evidence.span("Lag", lag), Evidence.affectedMessages("Messages waiting", waiting)),
                (connector.isPresent() ? "Check the connector's page" : "Add workers") + ", or raise " + field
                        + " on the stream.",
                List.of(),
                "");
    }
}
