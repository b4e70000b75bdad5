package io.penstock.controlplane.monitoring.advisor;

import io.penstock.connectorapi.ConnectorState;
import io.penstock.controlplane.activity.sample.ConsumerHealth;
import io.penstock.controlplane.activity.sample.ConsumerSample;
import io.penstock.controlplane.activity.sample.Health;
import io.penstock.controlplane.activity.sample.StreamHealth;
import io.penstock.controlplane.activity.sample.StreamSample;
import io.penstock.controlplane.delivery.connector.ConnectorRows;
import io.penstock.controlplane.monitoring.advisor.Finding.Evidence;
import io.penstock.controlplane.monitoring.advisor.Finding.Severity;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/** Turns the health that lists show into findings. It runs after the rules that know a cause, and adds nothing to theirs. Pure. */
final class HealthRules {
    private final Facts facts;
    private final Thresholds thresholds;
    private final Trends trends;
    private final Verdicts verdicts;

    HealthRules(Facts facts, Thresholds thresholds, Trends trends, Verdicts verdicts) {
        this.facts = facts;
        this.thresholds = thresholds;
        this.trends = trends;
        this.verdicts = verdicts;
    }

    /** {@link IncidentRules} reports stalled origins. */
    void check(StreamSample stream) {
        Target target = Target.ofStream(stream.name());
        boolean lagging = false;
        for (Health problem : StreamHealth.problems(stream)) {
            switch (problem.reason()) {
                case "no_quorum" ->
                    found(
                            FindingKind.STREAM_UNAVAILABLE,
                            Severity.CRITICAL,
                            target,
                            "The stream is unavailable",
                            "It has no quorum, so it takes and delivers no messages.",
                            List.of(),
                            "It resumes when enough of its nodes are back. The Cluster page shows them.");
                case "conflict" ->
                    found(
                            FindingKind.STREAM_CONFLICT,
                            Severity.CRITICAL,
                            target,
                            "The stream conflicts with another",
                            problem.message() + ".",
                            List.of(),
                            "The stream's page names the other one. Delete one of them, or change its subjects.");
                case "full", "nearly_full" -> full(stream, target, problem);
                case "no_spare_replica" ->
                    lagging = !verdicts.has(FindingKind.NO_REPLICA_TO_SPARE, target)
                            && !stream.info().cluster().hasNonNull("desired");
                default -> {}
            }
        }
        // A replica of a busy stream often lags for a moment, so this takes the whole window.
        if (trends.lasts(new Trends.Counter("lagging", target, ""), lagging, thresholds.window())) {
            found(
                    FindingKind.NO_REPLICA_TO_SPARE,
                    Severity.WARNING,
                    target,
                    "A replica is out of sync",
                    "If another replica fails, writes wait until this one has caught up.",
                    List.of(),
                    "The Cluster page shows its lag.");
        }
    }

    private void full(StreamSample stream, Target target, Health problem) {
        if (verdicts.has(FindingKind.REFUSED_PUBLISHES, target)) {
            verdicts.undecided(
                    FindingKind.STREAM_FULL, target, Basis.of(stream.info().json()));
            return;
        }
        boolean full = problem.state() == Health.State.FAULT;
        boolean plain = target.type() == Target.Type.STREAM;
        verdicts.found(new Finding(
                FindingKind.STREAM_FULL,
                full ? Severity.CRITICAL : Severity.WARNING,
                target,
                (plain ? "The stream" : "The bucket") + (full ? " is full" : " is nearly full"),
                problem.message() + ".",
                List.of(
                        Evidence.bytes("Stored", stream.info().bytes()),
                        Evidence.count("Messages", stream.info().messages())),
                "Raise its limit, or remove what you no longer need.",
                plain ? List.of(new StreamRules(facts, thresholds, stream).moreRoom()) : List.of(),
                Basis.of(stream.info().json())));
    }

    void check(ConsumerSample consumer) {
        facts.connectorOf(consumer)
                .ifPresentOrElse(connector -> ofConnector(connector, consumer), () -> ofWorkers(consumer));
    }

    private void ofWorkers(ConsumerSample consumer) {
        Target target = Target.ofConsumer(consumer.stream(), consumer.name());
        Health health = ConsumerHealth.of(consumer, facts.now());
        boolean troubled = health.state().needsLook();
        boolean lasting = trends.lasts(
                new Trends.Counter("troubled", target, consumer.info().created()), troubled, thresholds.outageAfter());
        Optional<StarvingKey> starving =
                StarvingKey.of(consumer).filter(_ -> consumer.info().isDurable());
        boolean starvedLong = trends.lasts(
                new Trends.Counter(
                        "starving", target, starving.map(one -> one.key().name())),
                starving.isPresent(),
                thresholds.outageAfter());
        if ("dead_letter_refused".equals(health.reason()) || verdicts.has(FindingKind.ABANDONED_CONSUMER, target)) {
            return;
        }
        // An ephemeral consumer is often a replay, whose messages are old on purpose.
        boolean durable = consumer.info().isDurable();
        boolean behind = troubled
                && durable
                && ConsumerHealth.isBehind(consumer)
                && !ConsumerHealth.worksOffAnImport(consumer, facts.now());
        // Workers may pause between pulls, so only a blocked consumer is reported at once.
        boolean blocked = "ack_window_full".equals(health.reason()) || "keys_blocked".equals(health.reason());
        String summary = health.message() + "." + waited(consumer);
        String advice = ConsumerHealth.neverAcknowledges(consumer)
                ? ConsumerRules.ACKNOWLEDGE
                : "The consumer's page shows its workers and pending messages. Pause a consumer that is idle on purpose.";
        boolean stuck = durable && health.state() == Health.State.FAULT;
        if (starving.isPresent() && (blocked || starvedLong) && !ConsumerHealth.neverAcknowledges(consumer)) {
            found(
                    stuck ? FindingKind.CONSUMER_STUCK : FindingKind.CONSUMER_BEHIND,
                    stuck ? Severity.CRITICAL : behind || starvedLong ? Severity.WARNING : Severity.INFO,
                    target,
                    stuck ? "The consumer is stuck behind one key" : "One key holds up the others",
                    starving.get().summary(),
                    Stream.concat(lag(consumer).stream(), starving.get().evidence().stream())
                            .toList(),
                    starving.get().advice());
        } else if (stuck) {
            found(
                    FindingKind.CONSUMER_STUCK,
                    Severity.CRITICAL,
                    target,
                    "The consumer is stuck",
                    summary,
                    lag(consumer),
                    advice);
        } else if (consumer.lag().isEmpty()) {
            verdicts.undecided(FindingKind.CONSUMER_STUCK, target, "");
            verdicts.undecided(FindingKind.CONSUMER_BEHIND, target, "");
        } else if (behind || lasting || blocked) {
            found(
                    FindingKind.CONSUMER_BEHIND,
                    behind ? Severity.WARNING : Severity.INFO,
                    target,
                    behind ? "The consumer is behind" : "The consumer needs a look",
                    summary,
                    lag(consumer),
                    advice);
        }
    }

    private void ofConnector(ConnectorRows.Health connector, ConsumerSample consumer) {
        Target target = Target.ofConnector(connector.id(), connector.name());
        boolean paused = connector.state() == ConnectorState.PAUSED;
        if (consumer.lag().isEmpty()) {
            verdicts.undecided(FindingKind.CONSUMER_BEHIND, target, "");
        } else if (ConsumerHealth.isBehind(consumer) && !verdicts.has(FindingKind.CONNECTOR_STALLED, target)) {
            found(
                    FindingKind.CONSUMER_BEHIND,
                    paused ? Severity.INFO : Severity.WARNING,
                    target,
                    paused ? "Messages wait for a paused connector" : "The connector is behind",
                    "%s has yet to copy %s of %s."
                                    .formatted(
                                            connector.name(),
                                            Figures.count(consumer.lagMessages(), "message"),
                                            consumer.stream())
                            + waited(consumer),
                    lag(consumer),
                    paused
                            ? "Resume it before the stream's limits remove them."
                            : "The connector's page shows its rate and its last error.");
        }
    }

    private static String waited(ConsumerSample consumer) {
        return consumer.lag()
                .filter(Duration::isPositive)
                .map(lag -> " Its oldest message has waited " + Figures.span(lag) + ".")
                .orElse("");
    }

    private static List<Evidence> lag(ConsumerSample consumer) {
        Evidence waiting = Evidence.affectedMessages("Messages waiting", consumer.lagMessages());
        return consumer.lag()
                .map(lag -> List.of(Evidence.span("Lag", lag), waiting))
                .orElse(List.of(waiting));
    }

    private void found(
            FindingKind kind,
            Severity severity,
            Target target,
            String title,
            String summary,
            List<Evidence> evidence,
            String advice) {
        verdicts.found(new Finding(kind, severity, target, title, summary, evidence, advice, List.of(), ""));
    }
}
