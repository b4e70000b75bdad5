package io.penstock.controlplane.monitoring.advisor;

import com.fasterxml.jackson.databind.JsonNode;
import io.penstock.connectorapi.ConnectorState;
import io.penstock.controlplane.activity.edge.EdgeSiteStates;
import io.penstock.controlplane.activity.sample.ConsumerSample;
import io.penstock.controlplane.activity.sample.StreamSample;
import io.penstock.controlplane.delivery.connector.ConnectorRows;
import io.penstock.controlplane.monitoring.advisor.Finding.Evidence;
import io.penstock.controlplane.monitoring.advisor.Finding.Severity;
import io.penstock.controlplane.recovery.snapshot.ScheduleOutcomes;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.stream.Stream;

/** The findings on work that has stopped: dead letters, stalled origins and connectors, failed snapshots and lost sites. Pure. */
final class IncidentRules {

    private final Facts facts;
    private final Duration outageAfter;

    IncidentRules(Facts facts, Thresholds thresholds) {
        this.facts = facts;
        this.outageAfter = thresholds.outageAfter();
    }

    void check(Verdicts verdicts) {
        deadLetters(verdicts);
        facts.connectors().forEach(connector -> connector(connector, verdicts));
        facts.sample().streams().forEach(stream -> copies(stream, verdicts));
        facts.snapshotRuns().forEach(run -> snapshot(run, verdicts));
        facts.sites()
                .ifPresentOrElse(
                        sites -> sites.forEach(site -> site(site, verdicts)),
                        () -> verdicts.undecided(FindingKind.EDGE_SITE_DISCONNECTED));
    }

    /** Whether an outage may be found soon. It causes no traffic that would wake an idle account. */
    boolean needsWatching() {
        return facts.connectors().stream().anyMatch(connector -> connector.state() != ConnectorState.PAUSED)
                || facts.sites().orElse(List.of()).stream()
                        .anyMatch(site -> site.connected()
                                || downFor(site).filter(down -> !isOutage(down)).isPresent())
                || facts.sample().streams().stream()
                        .flatMap(IncidentRules::origins)
                        .anyMatch(origin -> is(origin, "stalled") && !isOutage(behind(origin)));
    }

    /** Dead letters are reported on their consumer, or on their stream if several consumers or none have the subject. */
    private void deadLetters(Verdicts verdicts) {
        Map<String, List<ConsumerSample>> bySubject = new HashMap<>();
        facts.sample().streams().stream()
                .filter(stream -> !stream.isSuperseded())
                .flatMap(stream -> stream.consumers().stream())
                .filter(consumer -> !consumer.isStandby())
                .forEach(consumer -> consumer.info()
                        .deadLetterSubject()
                        .ifPresent(subject -> bySubject
                                .computeIfAbsent(subject, _ -> new ArrayList<>())
                                .add(consumer)));
        boolean allListed = facts.sample().complete();
        Map<Target, Long> stored = new HashMap<>();
        for (DeadLetterCounts.Pile pile : facts.deadLetters().piles()) {
            List<ConsumerSample> owners = bySubject.getOrDefault(pile.subject(), List.of());
            Target target = owners.size() == 1 ? target(owners.getFirst()) : Target.ofStream(pile.holder());
            if (owners.isEmpty() && !allListed) {
                verdicts.undecided(FindingKind.DEAD_LETTERS_WAITING, target, "");
            } else {
                stored.merge(target, pile.messages(), Long::sum);
            }
        }
        stored.forEach((target, count) -> verdicts.found(incident(
                FindingKind.DEAD_LETTERS_WAITING,
                Severity.WARNING,
                target,
                "Dead letters are waiting",
                Figures.count(count, "message") + " failed, and nobody has redriven or discarded "
                        + (count == 1 ? "it." : "them."),
                List.of(Evidence.affectedMessages("Dead letters", count)),
                "Remove the cause, then redrive or discard them under Dead letters.")));
        bySubject.values().forEach(consumers -> consumers.forEach(consumer -> unstored(consumer, verdicts)));
        if (!facts.deadLetters().complete()) {
            verdicts.undecided(FindingKind.DEAD_LETTERS_WAITING);
        }
    }

    private static void unstored(ConsumerSample consumer, Verdicts verdicts) {
        JsonNode letters = consumer.status().path("dead_letters");
        long waiting = letters.path("waiting").asLong();
        String error = letters.path("error").asText("");
        if (waiting > 0 && !error.isEmpty()) {
            verdicts.found(
                    incident(
                            FindingKind.DEAD_LETTERS_REFUSED,
                            Severity.CRITICAL,
                            target(consumer),
                            "Dead letters cannot be stored",
                            "The consumer holds " + Figures.count(waiting, "failed message") + ": " + error,
                            List.of(Evidence.affectedMessages("Not stored", waiting)),
                            "Give the dead-letter subject a stream with room. Until then the limits of their own stream can remove them."));
        } else if (waiting > 0 || !consumer.status().isObject()) {
            verdicts.undecided(FindingKind.DEAD_LETTERS_REFUSED, target(consumer), "");
        }
    }

    private void copies(StreamSample stream, Verdicts verdicts) {
        Target target = Target.ofStream(stream.name());
        List<JsonNode> stalled = origins(stream)
                .filter(origin -> is(origin, "stalled") && isOutage(behind(origin)))
                .toList();
        if (stalled.isEmpty()) {
            // A new leader connects again and restarts the time, which is no recovery.
            if (!stream.status().isObject()
                    || origins(stream).anyMatch(origin -> is(origin, "stalled") || is(origin, "connecting"))) {
                verdicts.undecided(FindingKind.ORIGIN_STALLED, target, "");
            }
            return;
        }
        JsonNode worst = Collections.max(stalled, Comparator.comparing(IncidentRules::behind));
        verdicts.found(
                incident(
                        FindingKind.ORIGIN_STALLED,
                        Severity.CRITICAL,
                        target,
                        stream.status().path("mirror").isObject() ? "The mirror is stalled" : "A source is stalled",
                        "Nothing is being copied from %s (%s). The copy was last complete %s ago."
                                .formatted(
                                        worst.path("name").asText(),
                                        worst.path("stall_reason").asText().replace('_', ' '),
                                        Figures.span(behind(worst))),
                        List.of(
                                Evidence.span("Behind for", behind(worst)),
                                Evidence.count("Stalled origins", stalled.size())),
                        "The stream's page shows the cause for each origin. What an origin's limits remove meanwhile is never copied."));
    }

    /** The run of a deleted stream is reported on the account, because an alert ends when its target is gone. */
    private void snapshot(ScheduleOutcomes.Run run, Verdicts verdicts) {
        Target stream = Target.ofStream(run.stream());
        boolean listed = facts.index().stream(run.stream()).isPresent();
        Target target = listed ? stream : Target.account();
        if (run.running() || (!listed && !facts.sample().streamsComplete())) {
            verdicts.undecided(FindingKind.SNAPSHOT_FAILED, target, "");
        } else if (run.error() != null) {
            verdicts.found(incident(
                    FindingKind.SNAPSHOT_FAILED,
                    Severity.WARNING,
                    target,
                    "A scheduled snapshot failed",
                    "The latest snapshot of " + stream.words() + " was not taken: " + run.error(),
                    List.of(),
                    "Remove the cause before the next run. Earlier snapshots are kept."));
        }
    }

    /** A connector that retries or waits for a long time needs attention as much as a stalled one. */
    private void connector(ConnectorRows.Health connector, Verdicts verdicts) {
        Duration down = Duration.between(Objects.requireNonNullElse(connector.downSince(), facts.now()), facts.now());
        boolean stalled = switch (connector.state()) {
            case STALLED -> true;
            case WAITING, RETRYING -> isOutage(down);
            case RUNNING, PAUSED -> false;
        };
        Target target = Target.ofConnector(connector.id(), connector.name());
        if (stalled) {
            verdicts.found(
                    incident(
                            FindingKind.CONNECTOR_STALLED,
                            connector.state() == ConnectorState.STALLED ? Severity.CRITICAL : Severity.WARNING,
                            target,
                            "A connector is stalled",
                            ("It is copying nothing. " + Objects.toString(connector.reason(), "")).strip(),
                            down.isPositive() ? List.of(Evidence.span("Stopped for", down)) : List.of(),
                            "Remove the cause that the connector's page shows. Messages that expire at the source meanwhile are never copied."));
        } else if (connector.state() == ConnectorState.WAITING || connector.state() == ConnectorState.RETRYING) {
            verdicts.undecided(FindingKind.CONNECTOR_STALLED, target, "");
        }
    }

    private void site(EdgeSiteStates.State site, Verdicts verdicts) {
        Target target = new Target(Target.Type.EDGE_SITE, site.name(), null, site.id());
        if (!site.known()) {
            verdicts.undecided(FindingKind.EDGE_SITE_DISCONNECTED, target, "");
            return;
        }
        downFor(site)
                .filter(this::isOutage)
                .ifPresent(
                        down -> verdicts.found(
                                incident(
                                        FindingKind.EDGE_SITE_DISCONNECTED,
                                        Severity.WARNING,
                                        target,
                                        "An edge site is disconnected",
                                        "It has had no link for %s. The last link ended with: %s."
                                                .formatted(Figures.span(down), site.lastDisconnectReason()),
                                        List.of(Evidence.span("Disconnected for", down)),
                                        "Check the site's server, network and credential. Its streams keep messages only up to their limits.")));
    }

    /** Empty for a site that is connected or never was. */
    private Optional<Duration> downFor(EdgeSiteStates.State site) {
        return Optional.ofNullable(site.connected() ? null : site.lastDisconnectedAt())
                .map(ended -> Duration.between(ended, facts.now()));
    }

    private boolean isOutage(Duration span) {
        return span.compareTo(outageAfter) >= 0;
    }

    /** A sealed or superseded stream has stopped copying on purpose. */
    private static Stream<JsonNode> origins(StreamSample stream) {
        return stream.info().isSealed() || stream.isSuperseded()
                ? Stream.empty()
                : Stream.concat(
                        Stream.of(stream.status().path("mirror")),
                        stream.status().path("sources").valueStream());
    }

    private static boolean is(JsonNode origin, String state) {
        return state.equals(origin.path("state").asText());
    }

    private static Duration behind(JsonNode origin) {
        return Duration.ofNanos(origin.path("lag_time").asLong());
    }

    private static Target target(ConsumerSample consumer) {
        return Target.ofConsumer(consumer.stream(), consumer.name());
    }

    private static Finding incident(
            FindingKind kind,
            Severity severity,
            Target target,
            String title,
            String summary,
            List<Evidence> evidence,
            String advice) {
        return new Finding(kind, severity, target, title, summary, evidence, advice, List.of(), "");
    }
}
