package io.penstock.controlplane.monitoring.advisor;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.penstock.controlplane.activity.sample.ConsumerHealth;
import io.penstock.controlplane.activity.sample.ConsumerSample;
import io.penstock.controlplane.activity.sample.StreamSample;
import io.penstock.controlplane.clients.broker.ConsumerInfo;
import io.penstock.controlplane.clients.broker.ConsumerMetadata;
import io.penstock.controlplane.monitoring.advisor.Finding.Evidence;
import io.penstock.controlplane.monitoring.advisor.Finding.Severity;
import io.penstock.controlplane.platform.web.Durations;
import io.penstock.controlplane.streams.stream.StreamKind;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.stream.LongStream;
import java.util.stream.Stream;

/** The findings on one durable consumer. Pure. */
final class ConsumerRules {
    /** The advice for workers that never acknowledge. Limiting their deliveries would make every message a dead letter. */
    static final String ACKNOWLEDGE =
            "Make the workers acknowledge each message when its work is done. The consumer's page names them.";

    /** Fewer timed acks make no percentile. */
    private static final long FEWEST_ACKS = 5;

    private static final long USUAL_DELIVERIES = 5;
    private static final Duration PAUSE = Duration.ofMinutes(15);

    /** A proposal takes the next of these, so that it does not change with each sample. */
    private static final List<Duration> WAITS = LongStream.of(1, 5, 15, 30, 60, 120, 300, 900, 1800, 3600)
            .mapToObj(Duration::ofSeconds)
            .toList();

    private static final List<Duration> HOLDS =
            List.of(Duration.ofMinutes(15), Duration.ofHours(1), Duration.ofHours(6), Duration.ofDays(1));
    private static final List<String> NAK_DELAYS = List.of("1s", "10s", "1m");

    private final Instant now;
    private final Thresholds thresholds;
    private final StreamSample stream;
    private final ConsumerSample consumer;
    private final JsonNode config;
    private final Target target;

    ConsumerRules(Instant now, Thresholds thresholds, StreamSample stream, ConsumerSample consumer) {
        this.now = now;
        this.thresholds = thresholds;
        this.stream = stream;
        this.consumer = consumer;
        this.config = ConsumerMetadata.asFields(consumer.info().config());
        this.target = Target.ofConsumer(stream.name(), consumer.name());
    }

    void check(Trends trends, Verdicts verdicts) {
        abandoned().ifPresent(verdicts::found);
        if (List.of("explicit", "all").contains(config.path("ack_policy").asText())) {
            retries(trends, verdicts);
            unboundedOrLost().ifPresent(verdicts::found);
        }
    }

    private void retries(Trends trends, Verdicts verdicts) {
        JsonNode status = consumer.status();
        Object waits = List.of(consumer.info().created(), config.path("ack_wait"), config.path("backoff"), hold());
        Object limits = List.of(
                waits,
                maxDeliver(),
                hasDeadLetters(),
                config.path("pause_until"),
                config.path(ConsumerMetadata.NAK_DELAY));
        Trends.Counter late = new Trends.Counter("timeouts", target, waits);
        Trends.Counter again = new Trends.Counter("redeliveries", target, limits);
        Trends.Counter acks = new Trends.Counter("acks", target, limits);
        if (!status.isObject()) {
            List.of(late, again, acks).forEach(trends::unread);
            verdicts.undecided(FindingKind.ACK_WAIT_TOO_SHORT, target, basis());
            verdicts.undecided(FindingKind.REDELIVERY_STORM, target, basis());
            return;
        }
        long redelivered = status.path("redeliveries").asLong();
        long acked = status.path("acks").asLong();
        long timeouts = trends.observe(
                late, status, Math.max(0, redelivered - status.path("naks").asLong()));
        long ackedMeanwhile = trends.growth(again, status, redelivered) > 0 ? trends.growth(acks, status, acked) : 0;
        long recentAcks = trends.observe(acks, status, acked, ackedMeanwhile);
        long recent = trends.observe(again, status, redelivered);

        if (timeouts > 0 && status.at("/ack_latency/count").asLong() < FEWEST_ACKS) {
            verdicts.undecided(FindingKind.ACK_WAIT_TOO_SHORT, target, basis());
        }
        // A short ack_wait explains a storm, and the storm's fixes would turn good messages into dead letters.
        ackWait(timeouts).or(() -> storm(recent, recentAcks)).ifPresent(verdicts::found);
    }

    /** Without timeouts, a high p99 means that the workers send in-progress acks. */
    private Optional<Finding> ackWait(long timeouts) {
        JsonNode latency = consumer.status().path("ack_latency");
        Duration p99 = Duration.ofNanos(latency.path("p99").asLong());
        boolean held = hold().isPositive();
        String setting = held ? ConsumerMetadata.HOLD : "ack_wait";
        Duration wait = held
                ? hold()
                : Duration.ofNanos(
                        config.at("/backoff/0").asLong(config.path("ack_wait").asLong()));
        if (timeouts == 0 || latency.path("count").asLong() < FEWEST_ACKS || p99.compareTo(wait) <= 0) {
            return Optional.empty();
        }
        List<Fix> fixes = new ArrayList<>();
        if (!held) {
            fixes.add(longerWait(wait, p99.multipliedBy(2)));
        }
        longerHold(p99.multipliedBy(2)).ifPresent(fixes::add);
        return finding(
                FindingKind.ACK_WAIT_TOO_SHORT,
                Severity.WARNING,
                setting + " is shorter than the work takes",
                "One ack in a hundred takes %s or longer, but a message comes again after %s. Workers handle messages twice."
                        .formatted(Figures.span(p99), Figures.span(wait)),
                List.of(
                        Evidence.span(setting, wait),
                        Evidence.span("p99 of ack latency", p99),
                        Evidence.count("Acks measured", latency.path("count").asLong()),
                        Evidence.affectedMessages("Timeouts in " + Figures.span(thresholds.window()), timeouts)),
                "For long jobs, workers can send in-progress acks instead, or fetch smaller batches.",
                fixes);
    }

    private Optional<Fix> longerHold(Duration least) {
        if (!"explicit".equals(config.path("ack_policy").asText())) {
            return Optional.empty();
        }
        return HOLDS.stream()
                .filter(one -> one.compareTo(least) >= 0)
                .findFirst()
                .map(next -> new Fix(
                        "hold_messages",
                        Fix.Action.UPDATE_CONSUMER,
                        "Hold messages for up to " + Figures.span(next),
                        "A connected worker keeps its message that long. The messages of a worker that dies come again at once.",
                        List.of(new Fix.Change(
                                ConsumerMetadata.HOLD,
                                hold().isZero() ? "none" : Spans.text(hold()),
                                Spans.text(next))),
                        Fix.newBody().put(ConsumerMetadata.HOLD, Spans.text(next))));
    }

    private Duration hold() {
        return Duration.ofNanos(config.path(ConsumerMetadata.HOLD).asLong());
    }

    private static Fix nakDelays() {
        ObjectNode body = Fix.newBody();
        NAK_DELAYS.forEach(body.putArray(ConsumerMetadata.NAK_DELAY)::add);
        return new Fix(
                "delay_naks",
                Fix.Action.UPDATE_CONSUMER,
                "Delay retries after a nak",
                "A message waits longer after each nak, unless the worker names a delay. It counts towards max_ack_pending while it waits.",
                List.of(new Fix.Change(ConsumerMetadata.NAK_DELAY, "none", String.join(" ", NAK_DELAYS))),
                body);
    }

    private Fix longerWait(Duration wait, Duration least) {
        Duration next = WAITS.stream()
                .filter(one -> one.compareTo(least) >= 0)
                .findFirst()
                .orElse(Duration.ofHours(least.toHours() + 1));
        ObjectNode body = Fix.newBody().put("ack_wait", Spans.text(next));
        List<Fix.Change> changes =
                new ArrayList<>(List.of(new Fix.Change("ack_wait", Spans.text(wait), Spans.text(next))));
        if (!config.path("backoff").isEmpty()) {
            List<String> raised = backoff(next.toNanos());
            raised.forEach(body.putArray("backoff")::add);
            changes.add(new Fix.Change("backoff", String.join(" ", backoff(0)), String.join(" ", raised)));
        }
        return new Fix(
                "raise_ack_wait",
                Fix.Action.UPDATE_CONSUMER,
                "Raise ack_wait to " + Figures.span(next),
                "Workers get at least twice the p99. The messages of a worker that dies come again that much later.",
                changes,
                body);
    }

    private List<String> backoff(long leastNanos) {
        return config.path("backoff")
                .valueStream()
                .map(one -> Durations.format(Math.max(one.asLong(), leastNanos)))
                .toList();
    }

    private Optional<Finding> storm(long redeliveries, long acks) {
        if (redeliveries < thresholds.stormRedeliveries() || redeliveries <= acks) {
            return Optional.empty();
        }
        List<Fix> fixes = new ArrayList<>();
        boolean silent = ConsumerHealth.neverAcknowledges(consumer);
        if (!silent
                && canHaveDeadLetters()
                && (!hasDeadLetters() || maxDeliver() <= 0 || maxDeliver() > usualDeliveries())) {
            fixes.add(deadLetters(maxDeliver() > 0 ? Math.min(maxDeliver(), usualDeliveries()) : usualDeliveries()));
        }
        pause().ifPresent(fixes::add);
        if (consumer.status().path("naks").asLong() > 0 && !config.has(ConsumerMetadata.NAK_DELAY)) {
            fixes.add(nakDelays());
        }
        return finding(
                FindingKind.REDELIVERY_STORM,
                Severity.WARNING,
                "Messages keep coming back",
                "In the last %s, messages came again %s while workers acknowledged %s."
                        .formatted(
                                Figures.span(thresholds.window()),
                                Figures.count(redeliveries, "time"),
                                Figures.count(acks)),
                List.of(
                        Evidence.count("Redeliveries in " + Figures.span(thresholds.window()), redeliveries),
                        Evidence.count("Acks meanwhile", acks),
                        Evidence.affectedMessages(
                                "Messages being retried", consumer.info().numRedelivered())),
                silent
                        ? ACKNOWLEDGE
                        : "Workers should nak with a delay what may work later, and terminate what never will.",
                fixes);
    }

    /** Not offered where waiting messages would expire during the pause. */
    private Optional<Fix> pause() {
        Duration maxAge = Duration.ofNanos(stream.info().maxAgeNanos());
        if (maxAge.isPositive() && maxAge.compareTo(PAUSE.plus(consumer.lag().orElse(Duration.ZERO))) <= 0) {
            return Optional.empty();
        }
        return Optional.of(new Fix(
                "pause",
                Fix.Action.PAUSE_CONSUMER,
                "Pause for " + Figures.span(PAUSE),
                "The consumer delivers nothing for " + Figures.span(PAUSE)
                        + " and then resumes by itself. Its messages wait in the stream, whose limits still apply.",
                List.of(),
                Fix.newBody().put("for", Spans.text(PAUSE))));
    }

    private Optional<Finding> unboundedOrLost() {
        if (!canHaveDeadLetters() || (maxDeliver() <= 0 && ConsumerHealth.neverAcknowledges(consumer))) {
            return Optional.empty();
        }
        Evidence retried = Evidence.affectedMessages(
                "Messages being retried", consumer.info().numRedelivered());
        if (maxDeliver() <= 0) {
            return finding(
                    FindingKind.NO_MAX_DELIVER,
                    Severity.INFO,
                    "A failing message is retried for ever",
                    "Deliveries are unlimited. A message that always fails keeps its place in the ack window.",
                    List.of(
                            retried,
                            Evidence.count("Unacknowledged", consumer.info().numAckPending())),
                    "Dismiss this if no message may ever be skipped.",
                    List.of(deadLetters(usualDeliveries())));
        }
        if (hasDeadLetters()) {
            return Optional.empty();
        }
        return finding(
                FindingKind.NO_DEAD_LETTERS,
                Severity.WARNING,
                "Failed messages are dropped without a trace",
                "After %s a message is given up, and there is no dead-letter subject to keep it."
                        .formatted(Figures.count(maxDeliver(), "attempt")),
                List.of(Evidence.count("max_deliver", maxDeliver()), retried),
                "Messages that were given up earlier do not become dead letters.",
                List.of(deadLetters(maxDeliver())));
    }

    private Fix deadLetters(long deliveries) {
        List<Fix.Change> changes = new ArrayList<>();
        if (deliveries != maxDeliver()) {
            changes.add(new Fix.Change(
                    "max_deliver",
                    maxDeliver() > 0 ? Long.toString(maxDeliver()) : "unlimited",
                    Long.toString(deliveries)));
        }
        if (!hasDeadLetters()) {
            changes.add(new Fix.Change("dead_letter_subject", "none", "one for this consumer"));
        }
        return new Fix(
                "keep_dead_letters",
                Fix.Action.SET_UP_DEAD_LETTERS,
                "Keep dead letters after " + Figures.count(deliveries, "attempt"),
                "A message that fails this often becomes a dead letter, which you can redrive. If no stream takes the subject, "
                        + "the region's dead-letter stream is created or extended.",
                changes,
                Fix.newBody().put("max_deliver", deliveries));
    }

    private Optional<Finding> abandoned() {
        ConsumerInfo info = consumer.info();
        long held = info.unprocessed();
        if (!"interest".equals(stream.info().retention())
                || held == 0
                || info.numWaiting() > 0
                || info.isPushBound()
                || info.isPaused()) {
            return Optional.empty();
        }
        // The oldest message counts too: a consumer that had nothing to read was not neglected.
        Instant since = Stream.of(
                        info.created(),
                        info.lastDelivery(),
                        info.lastAck(),
                        stream.info().firstTime())
                .flatMap(time -> Facts.time(time).stream())
                .max(Comparator.naturalOrder())
                .orElse(now);
        Duration idle = Duration.between(since, now);
        if (idle.compareTo(thresholds.abandonedAfter()) < 0
                || consumer.lag()
                        .filter(lag -> lag.compareTo(thresholds.abandonedAfter()) < 0)
                        .isPresent()) {
            return Optional.empty();
        }
        return finding(
                FindingKind.ABANDONED_CONSUMER,
                Severity.WARNING,
                "An abandoned consumer holds messages",
                "Nobody has read from it for %s, and the interest stream keeps %s for it."
                        .formatted(Figures.span(idle), Figures.count(held, "message")),
                List.of(
                        Evidence.span("Idle for", idle),
                        Evidence.affectedMessages("Messages held", held),
                        Evidence.bytes("Stream size", stream.info().bytes())),
                "If the consumer is still needed, start its worker instead.",
                List.of(new Fix(
                        "delete_consumer",
                        Fix.Action.DELETE_CONSUMER,
                        "Delete the consumer",
                        "The consumer is deleted, and with it the messages that no other consumer needs. This cannot be undone.",
                        List.of(),
                        Fix.newBody())));
    }

    private long maxDeliver() {
        return config.path("max_deliver").asLong();
    }

    private long usualDeliveries() {
        return Math.max(USUAL_DELIVERIES, config.path("backoff").size() + 1L);
    }

    private boolean hasDeadLetters() {
        return consumer.info().deadLetterSubject().isPresent();
    }

    private boolean canHaveDeadLetters() {
        return !config.path("mem_storage").asBoolean()
                && StreamKind.of(stream.name()) == StreamKind.STREAM
                && !StreamRules.keepsDeadLetters(stream);
    }

    private String basis() {
        return Basis.of(consumer.info().json());
    }

    private Optional<Finding> finding(
            FindingKind kind,
            Severity severity,
            String title,
            String summary,
            List<Evidence> evidence,
            String advice,
            List<Fix> fixes) {
        return Optional.of(new Finding(kind, severity, target, title, summary, evidence, advice, fixes, basis()));
    }
}
