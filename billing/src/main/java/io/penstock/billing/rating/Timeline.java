package io.penstock.billing.rating;

import io.penstock.billing.catalog.PlanVersion;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;

/** An organisation's plans and accruals over time, both oldest first. Before the first change everything accrues. */
public record Timeline(List<Phase> phases, List<Change> accruals) {
    static final Duration STORAGE_WHILE_SUSPENDED = Duration.ofDays(30);

    public record Change(Instant at, Accrual accrual) {}

    public Phase present() {
        return phases.getLast();
    }

    /** This timeline with a change of plan. */
    public Timeline changedTo(PlanVersion plan, boolean trial, Instant at) {
        Phase last = present();
        List<Phase> changed = new ArrayList<>(phases.subList(0, phases.size() - 1));
        changed.add(new Phase(last.number(), last.plan(), last.trial(), last.start(), at));
        changed.add(new Phase(last.number() + 1, plan, trial, at, null));
        return new Timeline(List.copyOf(changed), accruals);
    }

    /** The parts of {@code span} in which storage, or everything else, is charged. */
    List<Interval> accruing(Interval span, boolean storage) {
        List<Interval> parts = new ArrayList<>();
        add(
                parts,
                span.within(
                        span.from(),
                        accruals.isEmpty() ? null : accruals.getFirst().at()));
        for (int i = 0; i < accruals.size(); i++) {
            Change change = accruals.get(i);
            Interval part = span.within(
                    change.at(), i + 1 < accruals.size() ? accruals.get(i + 1).at() : null);
            if (change.accrual() == Accrual.FULL) {
                add(parts, part);
            } else if (change.accrual() == Accrual.STORAGE_ONLY && storage) {
                add(parts, part.within(change.at(), change.at().plus(STORAGE_WHILE_SUSPENDED)));
            }
        }
        return parts;
    }

    long secondsInService(Interval span) {
        return accruing(span, false).stream().mapToLong(Interval::seconds).sum();
    }

    private static void add(List<Interval> parts, Interval part) {
        if (part.seconds() == 0) {
            return;
        }
        boolean adjacent = !parts.isEmpty() && parts.getLast().to().equals(part.from());
        parts.add(adjacent ? new Interval(parts.removeLast().from(), part.to()) : part);
    }
}
