package io.penstock.billing.dunning;

import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.IntStream;

/**
 * The steps that follow an unpaid invoice. The position on the ladder depends only on the due date and the time, so it
 * is the same however often or rarely it is computed.
 */
public final class Ladder {
    /** A step of the ladder, mildest first. */
    public enum Step {
        /** Everything works, and the customer is reminded. */
        PAST_DUE(List.of(0, 3, 6)),
        /** Nothing can be created or raised, and streams take no writes. */
        RESTRICTED(IntStream.concat(IntStream.of(0, 1), IntStream.iterate(2, day -> day < 30, day -> day + 3))
                .boxed()
                .toList()),
        /** Clients are refused. All data is kept. */
        SUSPENDED(List.of(0, 7, 14, 21, 27)),
        /** As suspended, and nothing more is charged. Billing itself deletes no data. */
        PENDING_DELETION(List.of(0));

        @SuppressWarnings("ImmutableEnumChecker") // The lists are unmodifiable.
        private final List<Integer> mailDays;

        Step(List<Integer> mailDays) {
            this.mailDays = mailDays;
        }

        /** What the step means, for the customer. */
        public String effect() {
            return switch (this) {
                case PAST_DUE -> "An invoice is unpaid. The service still works in full.";
                case RESTRICTED ->
                    "An invoice is overdue. Streams accept no messages, and nothing can be created or raised."
                            + " Reading, acknowledging and core messaging still work.";
                case SUSPENDED -> "An invoice is overdue. Clients cannot connect. All data is kept.";
                case PENDING_DELETION ->
                    "An invoice is long overdue. Clients cannot connect, and no new charges accrue."
                            + " The data is still there, but the operator may now delete it.";
            };
        }
    }

    /**
     * Where an organisation stands.
     *
     * @param next the following step, or null at the end of the ladder
     * @param reminderAt when the latest reminder fell due, or null before the first; earlier ones are obsolete
     * @param changesAt when the step or the reminder changes next, or null if neither will
     */
    public record Position(
            Step step, Instant since, Step next, Instant nextAt, Instant reminderAt, Instant changesAt) {}

    private record Postponed(int index, Instant until) {}

    private final List<Integer> days;

    /** Null unless a step is postponed. */
    private final Postponed postponed;

    /** Takes the days after the due date on which restriction, suspension and pending deletion begin; null ends the ladder. */
    public Ladder(Integer restrictDay, Integer suspendDay, Integer pendingDeletionDay) {
        List<Integer> all = new ArrayList<>(List.of(0));
        for (Integer day : new Integer[] {restrictDay, suspendDay, pendingDeletionDay}) {
            if (day == null) {
                break;
            }
            if (day < all.getLast()) {
                throw new IllegalArgumentException(
                        "the days of the ladder must not decrease: " + day + " after " + all);
            }
            all.add(day);
        }
        days = List.copyOf(all);
        postponed = null;
    }

    private Ladder(List<Integer> days, Postponed postponed) {
        this.days = days;
        this.postponed = postponed;
    }

    /** A ladder on which this step begins no earlier than {@code until}. Later steps keep their distance from it. */
    Ladder postponing(Step step, Instant until) {
        return new Ladder(days, new Postponed(List.of(Step.values()).indexOf(step), until));
    }

    /**
     * Returns the position, or null while nothing is overdue.
     *
     * @param dueAt the due date of the oldest unpaid invoice
     * @param failedAt when charging the card for an unpaid invoice first failed, or null. A failure makes the
     *     organisation past due early, but the later steps still count from the due date.
     */
    public Position at(Instant dueAt, Instant failedAt, Instant now) {
        Instant pastDueAt = failedAt != null && failedAt.isBefore(dueAt) ? failedAt : dueAt;
        if (now.isBefore(pastDueAt)) {
            return null;
        }
        int index = 0;
        while (index + 1 < days.size() && !now.isBefore(start(dueAt, index + 1))) {
            index++;
        }
        Step step = Step.values()[index];
        boolean last = index + 1 == days.size();
        Instant nextAt = last ? null : start(dueAt, index + 1);
        Instant reminderAt = null;
        Instant changesAt = nextAt;
        for (int day : step.mailDays) {
            Instant at = start(dueAt, index).plus(Duration.ofDays(day));
            if (!at.isAfter(now)) {
                reminderAt = at;
            } else if (changesAt == null || at.isBefore(changesAt)) {
                changesAt = at;
            }
        }
        Instant since = index == 0 ? pastDueAt : start(dueAt, index);
        return new Position(step, since, last ? null : Step.values()[index + 1], nextAt, reminderAt, changesAt);
    }

    private Instant start(Instant dueAt, int index) {
        Instant planned = dueAt.plus(Duration.ofDays(days.get(index)));
        if (postponed == null || index < postponed.index) {
            return planned;
        }
        Instant earliest = postponed.until.plus(Duration.ofDays(days.get(index) - days.get(postponed.index)));
        return earliest.isAfter(planned) ? earliest : planned;
    }
}
