package io.penstock.controlplane.monitoring.advisor;

import java.util.EnumSet;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Set;

/** Collects what the rules conclude in one check. A target on which they say nothing is free of that kind of finding. */
final class Verdicts {
    private final Map<String, Finding> found = new LinkedHashMap<>();
    private final Map<String, String> undecided = new HashMap<>();
    private final Set<FindingKind> undecidedKinds = EnumSet.noneOf(FindingKind.class);

    void found(Finding finding) {
        found.put(finding.key(), finding);
    }

    /** The data to decide is missing. An earlier finding stands while the target's configuration is still {@code basis}. */
    void undecided(FindingKind kind, Target target, String basis) {
        undecided.put(Finding.key(kind, target), basis);
    }

    /** The data to decide is missing for every target. */
    void undecided(FindingKind kind) {
        undecidedKinds.add(kind);
    }

    boolean has(FindingKind kind, Target target) {
        return found.containsKey(Finding.key(kind, target));
    }

    Map<String, Finding> found() {
        return found;
    }

    /** Whether the check lacked the data to say that an earlier finding has ended. */
    boolean leavesOpen(Finding earlier, SampleIndex sample) {
        return !found.containsKey(earlier.key())
                && (undecidedKinds.contains(earlier.kind())
                        || earlier.basis().equals(undecided.get(earlier.key()))
                        || !earlier.target().isKnownIn(sample));
    }
}
