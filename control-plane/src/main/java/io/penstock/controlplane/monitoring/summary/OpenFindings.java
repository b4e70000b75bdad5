package io.penstock.controlplane.monitoring.summary;

import io.penstock.controlplane.activity.sample.ConsumerSummary;
import io.penstock.controlplane.activity.sample.Harm;
import io.penstock.controlplane.activity.sample.Health;
import io.penstock.controlplane.monitoring.advisor.Finding;
import io.penstock.controlplane.monitoring.advisor.FindingKind;
import io.penstock.controlplane.monitoring.advisor.Target;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Stream;

/** Combines the measured health of an object with its open findings. Advice changes nothing. Pure. */
public final class OpenFindings {
    /** On a stream or consumer these only repeat the measured health, which is newer. */
    private static final Set<FindingKind> MEASURED = Set.of(
            FindingKind.CONSUMER_STUCK,
            FindingKind.CONSUMER_BEHIND,
            FindingKind.DEAD_LETTERS_REFUSED,
            FindingKind.STREAM_UNAVAILABLE,
            FindingKind.STREAM_FULL);

    /** What a list or the map says of an object, and how it ranks. */
    public record Verdict(Health health, Harm harm) {}

    private final Map<String, Finding> worst = new HashMap<>();

    /** @param findings worst first */
    public OpenFindings(List<Finding> findings) {
        findings.stream()
                .filter(finding -> finding.severity() != Finding.Severity.INFO)
                .filter(finding -> finding.target().stream() == null || !MEASURED.contains(finding.kind()))
                .forEach(finding -> worst.putIfAbsent(finding.target().key(), finding));
    }

    public Verdict of(ConsumerSummary row) {
        return of(row.health(), Long.parseLong(row.lagMessages()), Target.ofConsumer(row.streamName(), row.name()));
    }

    /** @param waiting the messages that wait for the object */
    public Verdict of(Health measured, long waiting, Target... targets) {
        Harm harm = Harm.of(measured, waiting);
        return Stream.of(targets)
                .map(target -> worst.get(target.key()))
                .filter(finding -> finding != null && finding.harm().compareTo(harm) < 0)
                .min(Comparator.comparing(Finding::harm))
                .map(finding -> new Verdict(combined(measured, finding.health()), finding.harm()))
                .orElseGet(() -> new Verdict(measured, harm));
    }

    /** An object that was stopped on purpose still says so. */
    private static Health combined(Health measured, Health found) {
        return measured.state() == Health.State.HELD
                ? new Health(found.state(), measured.reason(), measured.message() + ". " + found.message())
                : found;
    }
}
