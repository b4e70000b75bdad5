package io.penstock.billing.budget;

import static java.time.temporal.ChronoUnit.DAYS;
import static java.time.temporal.ChronoUnit.HOURS;
import static java.time.temporal.ChronoUnit.MINUTES;
import static org.assertj.core.api.Assertions.assertThat;

import io.penstock.billing.usage.Usage;
import java.math.BigInteger;
import java.time.Instant;
import java.util.HashMap;
import java.util.Map;
import org.junit.jupiter.api.Test;

class ForecastTest {
    private static final Instant END = Instant.parse("2027-02-01T00:00:00Z");
    private static final Instant LONG_AGO = Instant.parse("2026-01-01T00:00:00Z");

    /** A job at 03:00 on the seven days before 29 January sent 100, 200 … 700 bytes. */
    private static Map<Instant, Usage> nightlyJob() {
        Map<Instant, Usage> hours = new HashMap<>();
        for (int day = 0; day < 7; day++) {
            hours.put(Instant.parse("2027-01-23T03:00:00Z").plus(day, DAYS), egress(100L * (day + 1)));
        }
        return hours;
    }

    @Test
    void eachRemainingHourGetsTheMeanOfItsHourOfTheDay() {
        Forecast forecast = Forecast.of(nightlyJob(), LONG_AGO, Instant.parse("2027-01-29T12:30:00Z"), END);

        assertThat(forecast).isEqualTo(new Forecast(egress(200), egress(800), egress(1400), true));
    }

    @Test
    void daysBeforeTheFirstUsageDoNotLowerTheMean() {
        Instant first = Instant.parse("2027-01-28T12:00:00Z");
        Map<Instant, Usage> hours = new HashMap<>();
        for (int hour = 0; hour < 24; hour++) {
            hours.put(first.plus(hour, HOURS), egress(10).withConnections(hour == 5 ? 900 : 7));
        }

        assertThat(Forecast.of(hours, first, Instant.parse("2027-01-29T12:30:00Z"), END)
                        .expected())
                .isEqualTo(egress(595).withConnections(7));
    }

    @Test
    void firstHoursGiveAWideRangeAndAreNotReliable() {
        Instant first = END.minus(12, HOURS);
        Map<Instant, Usage> hours = Map.of(first, egress(30), first.plus(1, HOURS), egress(10));

        assertThat(Forecast.of(hours, first, first.plus(2, HOURS), END))
                .isEqualTo(new Forecast(Usage.NONE, egress(200), egress(300), false));
    }

    @Test
    void theEighthDayBackDoesNotCount() {
        Map<Instant, Usage> hours = nightlyJob();
        hours.put(Instant.parse("2027-01-22T03:00:00Z"), egress(1_000_000));

        assertThat(Forecast.of(hours, LONG_AGO, Instant.parse("2027-01-29T12:30:00Z"), END)
                        .expected())
                .isEqualTo(egress(800));
    }

    @Test
    void connectionsThatLastTwoHoursADayAreExpectedButNotInTheLowEnd() {
        Instant first = END.minus(2, DAYS);
        Map<Instant, Usage> hours =
                Map.of(first, Usage.NONE.withConnections(900), first.plus(1, HOURS), Usage.NONE.withConnections(700));
        Usage usual = Usage.NONE.withConnections(700);

        assertThat(Forecast.of(hours, first, first.plus(24, HOURS), END))
                .isEqualTo(new Forecast(Usage.NONE, usual, usual, true));
        assertThat(Forecast.of(hours, first, first.plus(24, HOURS).minusSeconds(1), END)
                        .reliable())
                .isFalse();
    }

    @Test
    void theFirstMinutesCountAsAWholeHour() {
        Instant first = END.minus(3, HOURS);

        assertThat(Forecast.of(Map.of(first, egress(100)), first, first.plus(30, MINUTES), END)
                        .expected())
                .isEqualTo(egress(250));
    }

    private static Usage egress(long bytes) {
        return Usage.only("egress_bytes", BigInteger.valueOf(bytes));
    }
}
