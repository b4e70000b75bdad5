package io.penstock.controlplane.monitoring.summary;

import io.penstock.controlplane.activity.sample.ConsumerSummary;
import io.penstock.controlplane.activity.sample.Harm;
import io.penstock.controlplane.activity.sample.Health;
import io.penstock.controlplane.monitoring.advisor.Finding;
import io.penstock.controlplane.monitoring.advisor.FindingKind;
import io.penstock.controlplane.monitoring.advisor.Target;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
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

    /** The targets whose measured health the advisor warns of. */
    private final Set<String> confirmed = new HashSet<>();

    /** @param findings worst first */
    public OpenFindings(List<Finding> findings) {
        for (Finding finding : findings) {
            if (finding.severity() == Finding.Severity.INFO) {
                continue;
            }
            if (finding.target().stream() == null || !MEASURED.contains(finding.kind())) {
                worst.putIfAbsent(finding.target().key(), finding);
            } else {
                confirmed.add(finding.target().key());
            }
        }
    }

    public Verdict of(ConsumerSummary row) {
        Target target = Target.ofConsumer(row.streamName(), row.name());
        Harm harm = Harm.of(row.health(), Long.parseLong(row.lagMessages()));
        return verdict(row.health(), confirmed.contains(target.key()) ? harm : harm.asAdvice(), target);
    }

    /** @param waiting the messages that wait for the object */
    public Verdict of(Health measured, long waiting, Target... targets) {
        return verdict(measured, Harm.of(measured, waiting), targets);
    }

    private Verdict verdict(Health measured, Harm harm, Target... targets) {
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
