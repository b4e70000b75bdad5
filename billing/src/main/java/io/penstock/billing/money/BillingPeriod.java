package io.penstock.billing.money;

import java.time.Duration;
import java.time.Instant;
import java.time.YearMonth;
import java.time.ZoneOffset;

/** A calendar month in UTC. It includes its start and excludes its end. */
public record BillingPeriod(YearMonth month) implements Comparable<BillingPeriod> {
    public static BillingPeriod of(Instant time) {
        return new BillingPeriod(YearMonth.from(time.atOffset(ZoneOffset.UTC)));
    }

    /** Reads the form {@code 2026-12}. */
    public static BillingPeriod parse(String text) {
        return new BillingPeriod(YearMonth.parse(text));
    }

    public Instant start() {
        return month.atDay(1).atStartOfDay().toInstant(ZoneOffset.UTC);
    }

    public Instant end() {
        return next().start();
    }

    public long seconds() {
        return Duration.between(start(), end()).toSeconds();
    }

    public BillingPeriod next() {
        return new BillingPeriod(month.plusMonths(1));
    }

    public BillingPeriod previous() {
        return new BillingPeriod(month.minusMonths(1));
    }

    @Override
    public int compareTo(BillingPeriod other) {
        return month.compareTo(other.month);
    }

    @Override
    public String toString() {
        return month.toString();
    }
}
