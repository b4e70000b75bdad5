package io.penstock.controlplane.monitoring.alert;

import io.penstock.controlplane.activity.sample.ConsumerSample;
import io.penstock.controlplane.activity.sample.StreamSample;
import io.penstock.controlplane.monitoring.advisor.Codes;
import io.penstock.controlplane.monitoring.advisor.Figures;
import io.penstock.controlplane.monitoring.advisor.Finding;
import io.penstock.controlplane.monitoring.advisor.FindingKind;
import io.penstock.controlplane.monitoring.advisor.Review;
import io.penstock.controlplane.monitoring.advisor.SampleIndex;
import io.penstock.controlplane.monitoring.advisor.Target;
import io.penstock.controlplane.platform.web.Durations;
import io.penstock.controlplane.streams.stream.LiveStreams;
import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;

/**
 * When a rule fires: on findings if {@code metric} is null, else on a threshold. Pure.
 *
 * @param findings codes of {@link FindingKind}, which may be a later release's; empty for every finding but advice
 * @param stream null for every stream, like {@code consumer}
 * @param threshold in the metric's unit; null when {@code thresholdPercent} is set
 * @param duration how long the condition must hold, in the API's form
 */
record Condition(
        List<String> findings,
        Metric metric,
        String stream,
        String consumer,
        boolean below,
        Long threshold,
        Integer thresholdPercent,
        String duration) {

    /** What an alert is about: a kind of finding or a metric, and its target. */
    record Subject(String kind, Target target) {
        String key() {
            return kind + " " + target.key();
        }
    }

    /** What one check says of a subject. */
    sealed interface State {
        record Holds(Subject subject, String title, String detail) implements State {}

        record Ended(AlertEntity.Resolution resolution) implements State {}

        /** The data is missing, so the alert stays as it is. */
        record Unknown() implements State {}
    }

    /** What one check saw. */
    record Seen(SampleIndex sample, Map<String, Review.Entry> findings, long connectionLimit, LiveStreams streams) {
        static Seen of(SampleIndex sample, List<Review.Entry> entries, long connectionLimit) {
            Map<String, Review.Entry> byKey = new LinkedHashMap<>();
            entries.forEach(entry -> byKey.put(subject(entry).key(), entry));
            return new Seen(
                    sample,
                    byKey,
                    connectionLimit,
                    new LiveStreams(sample.sample().streams().stream()
                            .map(StreamSample::info)
                            .toList()));
        }
    }

    /** The subjects for which the condition may hold now. */
    Stream<Subject> candidates(Seen seen) {
        if (metric == null) {
            return seen.findings().values().stream().map(Condition::subject);
        }
        List<StreamSample> streams = seen.sample().sample().streams();
        Stream<Target> targets = switch (metric.level()) {
            case ACCOUNT -> Stream.of(Target.account());
            case STREAM -> streams.stream().map(one -> Target.ofStream(one.name()));
            case CONSUMER ->
                streams.stream()
                        .flatMap(one -> one.consumers().stream()
                                .filter(each -> consumer != null || each.info().isDurable())
                                .map(each -> Target.ofConsumer(one.name(), each.name())));
        };
        return targets.map(target -> new Subject(metric.code(), target));
    }

    State state(Subject subject, Seen seen) {
        if (!coversInAnyStream(subject) || (stream != null && !coversStream(subject.target(), seen))) {
            return new State.Ended(AlertEntity.Resolution.RULE_CHANGED);
        }
        if (metric == null && FindingKind.of(subject.kind()).isEmpty()) {
            // A replica of a later release has raised this alert, and only such a replica can judge it.
            return new State.Unknown();
        }
        Target target = subject.target();
        // A stream without a leader has no state, which is a finding itself.
        if (!target.isKnownIn(seen.sample())
                && !(metric == null && isConfirmed(seen.findings().get(subject.key())))) {
            return new State.Unknown();
        }
        if (target.stream() != null && !seen.sample().has(target)) {
            return new State.Ended(AlertEntity.Resolution.DELETED);
        }
        if (metric != null && isOutOfService(target, seen.sample())) {
            return new State.Ended(AlertEntity.Resolution.RECOVERED);
        }
        return metric == null
                ? ofFinding(subject, seen.findings().get(subject.key()))
                : metric.read(seen.sample(), target, seen.connectionLimit())
                        .map(reading -> ofReading(subject, reading))
                        .orElseGet(State.Unknown::new);
    }

    Duration delay() {
        return Durations.parse(duration);
    }

    /** A rule follows its stream's name across a failover. A stream that the sample lacks may be the one that has it. */
    private boolean coversStream(Target target, Seen seen) {
        return seen.streams()
                .serving(stream)
                .map(live -> live.name().equals(target.stream()))
                .orElseGet(() -> stream.equals(target.stream()) || !target.isKnownIn(seen.sample()));
    }

    boolean covers(Subject subject) {
        return coversInAnyStream(subject) && (stream == null || stream.equals(subject.target().stream()));
    }

    private boolean coversInAnyStream(Subject subject) {
        Target target = subject.target();
        boolean kind = metric != null
                ? metric.code().equals(subject.kind())
                : Codes.find(Metric.class, subject.kind()).isEmpty()
                        && (findings.isEmpty() || findings.contains(subject.kind()));
        return kind && (consumer == null || (target.type() == Target.Type.CONSUMER && consumer.equals(target.name())));
    }

    private static boolean isOutOfService(Target target, SampleIndex sample) {
        return sample.stream(target.stream()).filter(StreamSample::isSuperseded).isPresent()
                || (target.type() == Target.Type.CONSUMER
                        && sample.consumer(target.stream(), target.name())
                                .filter(ConsumerSample::isStandby)
                                .isPresent());
    }

    private static boolean isConfirmed(Review.Entry entry) {
        return entry != null && entry.confirmed();
    }

    private State ofFinding(Subject subject, Review.Entry entry) {
        if (entry == null) {
            return new State.Ended(AlertEntity.Resolution.RECOVERED);
        }
        if (findings.isEmpty() && entry.finding().severity() == Finding.Severity.INFO) {
            return new State.Ended(
                    entry.finding().kind().startsAsAdvice()
                            ? AlertEntity.Resolution.RECOVERED
                            : AlertEntity.Resolution.RULE_CHANGED);
        }
        if (entry.dismissal() != null) {
            return new State.Ended(AlertEntity.Resolution.DISMISSED);
        }
        return entry.confirmed()
                ? new State.Holds(
                        subject, entry.finding().title(), entry.finding().summary())
                : new State.Unknown();
    }

    private State ofReading(Subject subject, Metric.Reading reading) {
        if (threshold == null && reading.limit() <= 0) {
            return new State.Ended(AlertEntity.Resolution.RECOVERED);
        }
        double share = 100.0 * (double) reading.value() / (double) reading.limit();
        int order = threshold != null
                ? Long.compare(reading.value(), threshold)
                : Double.compare(share, thresholdPercent.doubleValue());
        if (below ? order >= 0 : order <= 0) {
            return new State.Ended(AlertEntity.Resolution.RECOVERED);
        }
        String bound = threshold != null ? metric.text(threshold) : thresholdPercent + " % of the limit";
        String ofLimit = reading.limit() > 0 ? ", " + Figures.oneDecimal(share) + " % of the limit" : "";
        return new State.Holds(
                subject,
                metric.words() + (below ? " is below " : " is above ") + bound,
                metric.words() + " of " + subject.target().words() + " is " + metric.text(reading.value()) + ofLimit
                        + ".");
    }

    private static Subject subject(Review.Entry entry) {
        return new Subject(entry.finding().kind().code(), entry.finding().target());
    }
}
