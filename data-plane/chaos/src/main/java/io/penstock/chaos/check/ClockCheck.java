package io.penstock.chaos.check;

import java.time.Duration;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;

/**
 * The check of F13: steps of the wall clock move neither elections nor timers. A timer that fires early is wrong on any
 * machine. Elections and late timers come of load as well, so they are put down to the clock by experiment: the step is
 * repeated in turns with trials that leave the clock alone, and is to blame for what comes with it each time and never without.
 */
public final class ClockCheck {
    /** How late a timer may fire under faults. */
    public static final Duration TOLERANCE = Duration.ofSeconds(10);

    /** Four with the step, three without. */
    private static final int TRIALS = 7;

    /**
     * A timer that ran over a step.
     *
     * @param fired from before it was set until it was seen to fire; null when it was not within the tolerance
     */
    public record Timer(String name, Duration due, Duration fired) {}

    /**
     * @param stepped whether clocks were set wrong and right again
     * @param elected whether a term of any group ended meanwhile
     */
    public record Trial(boolean stepped, boolean elected, List<Timer> timers) {
        private Set<String> symptoms() {
            Set<String> symptoms = new TreeSet<>();
            if (elected) {
                symptoms.add("an election");
            }
            timers.stream()
                    .filter(timer -> timer.fired() == null)
                    .forEach(timer -> symptoms.add("a late " + timer.name()));
            return symptoms;
        }
    }

    private ClockCheck() {}

    /** Whether no further trial is needed; the first is one with the step. */
    public static boolean isDecided(List<Trial> trials) {
        return trials.size() >= TRIALS || suspects(trials).isEmpty();
    }

    /** @param trials as many as it took to decide */
    public static void check(String step, List<Trial> trials, Violations violations) {
        for (Trial trial : trials) {
            for (Timer timer : trial.timers()) {
                if (timer.fired() != null && timer.fired().compareTo(timer.due()) < 0) {
                    violations.add(
                            "F13",
                            "%s: %s fired after %d ms of %d"
                                    .formatted(
                                            step,
                                            timer.name(),
                                            timer.fired().toMillis(),
                                            timer.due().toMillis()));
                }
            }
        }
        suspects(trials)
                .forEach(symptom ->
                        violations.add("F13", "%s: %s each time, and never without the step".formatted(step, symptom)));
    }

    private static Set<String> suspects(List<Trial> trials) {
        Set<String> suspects = trials.getFirst().symptoms();
        for (Trial trial : trials) {
            if (trial.stepped()) {
                suspects.retainAll(trial.symptoms());
            } else {
                suspects.removeAll(trial.symptoms());
            }
        }
        return suspects;
    }
}
