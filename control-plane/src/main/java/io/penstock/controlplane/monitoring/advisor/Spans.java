package io.penstock.controlplane.monitoring.advisor;

import io.penstock.controlplane.platform.web.Durations;
import io.penstock.support.problem.ProblemException;
import java.time.Duration;

/** Reads a duration field of a body. */
public final class Spans {
    private Spans() {}

    public static Duration within(String field, String text, Duration shortest, Duration longest) {
        Duration span;
        try {
            span = Durations.parse(text.strip());
        } catch (IllegalArgumentException malformed) {
            throw ProblemException.invalid(field, "duration", malformed.getMessage());
        }
        if (span.compareTo(shortest) < 0 || span.compareTo(longest) > 0) {
            throw ProblemException.invalid(field, "range", "from " + text(shortest) + " to " + text(longest));
        }
        return span;
    }

    public static String text(Duration span) {
        return Durations.format(span.toNanos());
    }
}
