package io.penstock.billing.rating;

import io.penstock.billing.money.BillingPeriod;
import java.time.Duration;
import java.time.Instant;
import java.time.temporal.ChronoUnit;

/** Whole seconds from {@code from} up to, and without, {@code to}. */
public record Interval(Instant from, Instant to) {
    public static Interval of(BillingPeriod period) {
        return new Interval(period.start(), period.end());
    }

    public long seconds() {
        return Duration.between(from, to).toSeconds();
    }

    /** The full hours in this interval, which may be none. */
    Interval wholeHours() {
        return within(from.plusSeconds(3599).truncatedTo(ChronoUnit.HOURS), to.truncatedTo(ChronoUnit.HOURS));
    }

    /** The part between two instants, which may be empty. A null {@code end} is open. */
    Interval within(Instant start, Instant end) {
        Instant first = start.isAfter(from) ? start : from;
        Instant last = end != null && end.isBefore(to) ? end : to;
        return new Interval(first, last.isBefore(first) ? first : last);
    }
}
