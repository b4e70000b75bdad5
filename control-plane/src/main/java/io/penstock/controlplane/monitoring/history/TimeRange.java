package io.penstock.controlplane.monitoring.history;

import io.penstock.controlplane.commerce.billingapi.Times;
import io.penstock.controlplane.platform.web.Durations;
import io.penstock.support.problem.ProblemException;
import java.time.Duration;
import java.time.Instant;

/** The times that a call for metrics asks about. Pure. */
record TimeRange(Instant from, Instant to) {
    private static final Duration DEFAULT = Duration.ofHours(1);

    /** It ends at {@code to} or now, and begins at {@code from} or {@code range} earlier. Each may be null. */
    static TimeRange parse(String range, String from, String to, Instant now) {
        if (range != null && from != null) {
            throw ProblemException.invalidQuery("range", "cannot be given together with from");
        }
        Instant end = to == null ? now : time("to", to);
        Instant start = from != null ? time("from", from) : end.minus(range == null ? DEFAULT : length(range));
        if (!start.isBefore(end) || !start.isBefore(now)) {
            throw ProblemException.invalidQuery(
                    from == null ? "to" : "from", "the range must begin before now and before its end");
        }
        if (end.isBefore(now.minus(Resolution.HOUR.kept()))) {
            throw ProblemException.invalidQuery("to", "history is kept for 30 days");
        }
        return new TimeRange(start, end);
    }

    private static Instant time(String parameter, String text) {
        return Times.parse(text.strip()).orElseThrow(() -> ProblemException.invalidQuery(parameter, Times.RULE));
    }

    private static Duration length(String text) {
        try {
            Duration length = Durations.parse(text.strip());
            if (length.isPositive() && length.compareTo(Resolution.HOUR.kept()) <= 0) {
                return length;
            }
        } catch (IllegalArgumentException malformed) {
            throw badLength();
        }
        throw badLength();
    }

    private static ProblemException badLength() {
        return ProblemException.invalidQuery("range", "must be a duration such as 90m, 24h or 7d, of at most 30d");
    }
}
