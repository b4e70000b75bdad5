package io.penstock.chaos.check;

import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;

/** I21: every acknowledged schedule fires, once and not early, and a cancelled one does not. */
public final class ScheduleCheck {
    /** What the publisher was told. */
    public enum Outcome {
        /** The schedule was acknowledged, and not cancelled. */
        SCHEDULED,
        /** Its cancellation was acknowledged. */
        CANCELLED,
        /** The schedule or its cancellation got no answer. */
        UNKNOWN
    }

    public record Job(Instant due, Outcome outcome) {}

    /** A delivery to a worker. The value of the message is the name of its job. */
    public record Run(Entry message, Instant time) {}

    private ScheduleCheck() {}

    /** @param trueTime whether the cluster's time was right throughout */
    public static void check(Map<String, Job> jobs, List<Run> runs, boolean trueTime, Violations violations) {
        for (Run run : runs) {
            Entry message = run.message();
            Job job = jobs.get(message.value());
            if (job == null || !message.header("Nats-Schedule").isEmpty()) {
                violations.add("I21", "a worker got what is no firing: " + message);
            } else if (trueTime && run.time().isBefore(job.due())) {
                violations.add(
                        "I21", "%s ran at %s, and was due at %s".formatted(message.value(), run.time(), job.due()));
            }
        }
        // A redelivery has the same sequence.
        Map<String, Long> firings = runs.stream()
                .map(run -> Map.entry(run.message().value(), run.message().sequence()))
                .distinct()
                .collect(Collectors.groupingBy(Map.Entry::getKey, Collectors.counting()));
        jobs.forEach((name, job) -> {
            long count = firings.getOrDefault(name, 0L);
            boolean right = switch (job.outcome()) {
                case SCHEDULED -> count == 1;
                case CANCELLED -> count == 0;
                case UNKNOWN -> count <= 1;
            };
            if (!right) {
                violations.add("I21", "%s fired %d times: %s".formatted(name, count, job));
            }
        });
    }
}
