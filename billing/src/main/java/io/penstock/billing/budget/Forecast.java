package io.penstock.billing.budget;

import static java.time.temporal.ChronoUnit.HOURS;

import io.penstock.billing.usage.Usage;
import java.math.BigInteger;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.function.BinaryOperator;

/**
 * The usage still to come in a month, from the last seven days. Each remaining hour gets the mean of that hour of the
 * day; the range runs from the quietest day to the busiest.
 *
 * @param reliable whether it rests on at least one whole day
 */
record Forecast(Usage low, Usage expected, Usage high, boolean reliable) {
    static final Duration HISTORY = Duration.ofDays(7);

    private static final int DAY_HOURS = 24;
    private static final long HOUR_SECONDS = 3600;

    /**
     * @param hours the usage by hour since {@link #HISTORY} before the present hour
     * @param firstHour the organisation's first hour with usage
     */
    static Forecast of(Map<Instant, Usage> hours, Instant firstHour, Instant now, Instant end) {
        Instant openHour = now.truncatedTo(HOURS);
        int days = (int) Math.min(HISTORY.toDays(), HOURS.between(firstHour, openHour) / DAY_HOURS);
        long remaining = Duration.between(now, end).toSeconds();
        if (days < 1) {
            return ofFirstDay(hours, Duration.between(firstHour, now).toSeconds(), remaining);
        }
        // The history starts at the same hour of the day as the open hour.
        List<Usage> history = new ArrayList<>();
        for (long back = (long) days * DAY_HOURS; back > 0; back--) {
            history.add(hours.getOrDefault(openHour.minus(back, HOURS), Usage.NONE));
        }
        long[] secondsLeft = secondsLeftByHourOfDay(now, end);
        List<Usage> ifLikeDay = new ArrayList<>();
        for (int day = 0; day < days; day++) {
            Usage sum = Usage.NONE;
            for (int hour = 0; hour < DAY_HOURS; hour++) {
                sum = sum.plus(scaled(history.get(day * DAY_HOURS + hour), secondsLeft[hour], HOUR_SECONDS));
            }
            ifLikeDay.add(sum);
        }
        Usage mean = scaled(ifLikeDay.stream().reduce(Usage.NONE, Usage::plus), 1, days);
        long connections = usualConnections(history);
        return new Forecast(
                extreme(ifLikeDay, BigInteger::min).withConnections(0),
                mean.withConnections(connections),
                extreme(ifLikeDay, BigInteger::max).withConnections(connections),
                true);
    }

    /** Without a whole day the range runs from no more use to the busiest hour throughout. */
    private static Forecast ofFirstDay(Map<Instant, Usage> hours, long elapsed, long remaining) {
        if (hours.isEmpty()) {
            return new Forecast(Usage.NONE, Usage.NONE, Usage.NONE, false);
        }
        List<Usage> all = List.copyOf(hours.values());
        Usage sum = all.stream().reduce(Usage.NONE, Usage::plus);
        return new Forecast(
                Usage.NONE,
                scaled(sum, remaining, Math.max(elapsed, HOUR_SECONDS)).withConnections(usualConnections(all)),
                scaled(extreme(all, BigInteger::max), remaining, HOUR_SECONDS),
                false);
    }

    /** Index 0 is the hour of the day of {@code now}. */
    private static long[] secondsLeftByHourOfDay(Instant now, Instant end) {
        Instant openHour = now.truncatedTo(HOURS);
        long[] seconds = new long[DAY_HOURS];
        for (int hour = 0; hour < HOURS.between(openHour, end); hour++) {
            seconds[hour % DAY_HOURS] += HOUR_SECONDS;
        }
        seconds[0] -= Duration.between(openHour, now).toSeconds();
        return seconds;
    }

    /** The 95th percentile, as on the invoice. */
    private static long usualConnections(List<Usage> hours) {
        long[] sorted = hours.stream().mapToLong(Usage::connections).sorted().toArray();
        return sorted[Math.ceilDiv(sorted.length * 95, 100) - 1];
    }

    private static Usage extreme(List<Usage> all, BinaryOperator<BigInteger> choice) {
        return Usage.from(
                meter -> all.stream().map(one -> one.of(meter)).reduce(choice).orElseThrow(), false);
    }

    private static Usage scaled(Usage usage, long numerator, long denominator) {
        return usage.share(0, numerator, denominator);
    }
}
