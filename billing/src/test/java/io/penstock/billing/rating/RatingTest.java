package io.penstock.billing.rating;

import static io.penstock.billing.catalog.PricedMeter.ARCHIVE;
import static io.penstock.billing.catalog.PricedMeter.CONNECTIONS;
import static io.penstock.billing.catalog.PricedMeter.EGRESS;
import static io.penstock.billing.catalog.PricedMeter.STORAGE;
import static io.penstock.billing.rating.TestingPlans.fee;
import static io.penstock.billing.rating.TestingPlans.plan;
import static io.penstock.billing.rating.TestingPlans.rate;
import static io.penstock.billing.rating.TestingPlans.since;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.tuple;

import io.penstock.billing.catalog.MeterTerms.Pricing;
import io.penstock.billing.catalog.PlanVersion;
import io.penstock.billing.catalog.PricedMeter;
import io.penstock.billing.money.BillingPeriod;
import io.penstock.billing.tax.Tax;
import io.penstock.billing.usage.Usage;
import java.math.BigDecimal;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

class RatingTest {
    private static final long GB = 1_000_000_000;
    private static final long DAY = 86_400;
    private static final BillingPeriod APRIL = BillingPeriod.parse("2027-04");
    private static final Instant MID_APRIL = Instant.parse("2027-04-16T00:00:00Z");

    private static long amount(PlanVersion plan, String currency, long raw) {
        return rate(since(APRIL.start(), plan), APRIL, currency, raw).amount();
    }

    private static List<Long> fees(Timeline timeline, String month, Map<Item, Billed> billed) {
        return Fees.due(timeline, BillingPeriod.parse(month), "USD", billed).stream()
                .map(Charge::amount)
                .toList();
    }

    @Test
    void graduatedTiersCountFromTheEndOfTheAllowance() {
        PlanVersion plan = plan(0, EGRESS, 50, Pricing.GRADUATED, "0.10", "100", "0.05", "1000", "0.01");

        assertThat(amount(plan, "USD", 50 * GB)).isZero();
        assertThat(amount(plan, "USD", 150 * GB)).isEqualTo(1000);
        assertThat(amount(plan, "USD", 151 * GB)).isEqualTo(1005);
        assertThat(amount(plan, "USD", 2050 * GB)).isEqualTo(1000 + 4500 + 1000);
    }

    @Test
    void tiersAreSummedExactlyAndRoundedOnce() {
        assertThat(amount(plan(0, EGRESS, 0, Pricing.GRADUATED, "0.004", "1", "0.004"), "USD", 2 * GB))
                .isEqualTo(1);
    }

    @Test
    void volumePricesEveryUnitByTheTierOfTheTotal() {
        PlanVersion plan = plan(0, EGRESS, 0, Pricing.VOLUME, "0.10", "100", "0.05");

        assertThat(amount(plan, "USD", 100 * GB)).isEqualTo(1000);
        assertThat(amount(plan, "USD", 100 * GB + 1)).isEqualTo(500);
    }

    @Test
    void everyStartedPackageCounts() {
        PlanVersion plan = plan(0, CONNECTIONS, 500, Pricing.PACKAGE, "5");

        assertThat(List.of(500L, 501L, 600L, 601L))
                .map(raw -> amount(plan, "USD", raw))
                .containsExactly(0L, 500L, 500L, 1000L);
    }

    @Test
    void halfAMonthHasHalfTheAllowanceButAllConnectionsAtHalfThePrice() {
        Timeline egress = since(MID_APRIL, plan(0, EGRESS, 100, Pricing.PER_UNIT, "0.09"));
        Timeline connections = since(MID_APRIL, plan(0, CONNECTIONS, 500, Pricing.PACKAGE, "5"));

        assertThat(rate(egress, APRIL, "USD", 60 * GB).included()).isEqualByComparingTo("50");
        assertThat(rate(egress, APRIL, "USD", 60 * GB).amount()).isEqualTo(90);
        assertThat(rate(connections, APRIL, "USD", 500).amount()).isZero();
        assertThat(rate(connections, APRIL, "USD", 501).amount()).isEqualTo(250);
    }

    @Test
    void case11StartOnJanuary31PaysOneDayAndThenCalendarMonths() {
        Timeline timeline = since(Instant.parse("2027-01-31T00:00:00Z"), fee(3100));

        assertThat(fees(timeline, "2026-12", Map.of())).isEmpty();
        assertThat(fees(timeline, "2027-01", Map.of())).containsExactly(100L);
        assertThat(fees(timeline, "2027-02", Map.of())).containsExactly(3100L);
        assertThat(Fees.due(timeline, BillingPeriod.parse("2027-03"), "USD", Map.of()))
                .map(Charge::interval)
                .containsExactly(new Interval(Instant.parse("2027-03-01T00:00:00Z"), APRIL.start()));
    }

    @Test
    void case12LeapFebruaryHas29Days() {
        Timeline storage = since(Instant.EPOCH, plan(0, STORAGE, 0, Pricing.PER_UNIT, "28"));

        assertThat(fees(since(Instant.parse("2028-02-29T00:00:00Z"), fee(2900)), "2028-02", Map.of()))
                .containsExactly(100L);
        assertThat(rate(storage, BillingPeriod.parse("2028-02"), "USD", 29 * DAY * GB)
                        .amount())
                .isEqualTo(2800);
        assertThat(rate(storage, BillingPeriod.parse("2027-02"), "USD", 29 * DAY * GB)
                        .amount())
                .isEqualTo(2900);
    }

    @Test
    void case13HalfAMinorUnitRoundsUpInEveryCurrency() {
        PlanVersion plan = plan(0, EGRESS, 0, Pricing.PER_UNIT, "1");

        assertThat(amount(plan, "JPY", 2_500_000_000L)).isEqualTo(3);
        assertThat(amount(plan, "JPY", 2_499_999_999L)).isEqualTo(2);
        assertThat(amount(plan, "USD", 25_000_000)).isEqualTo(3);
        assertThat(amount(plan, "USD", 24_999_999)).isEqualTo(2);
        assertThat(amount(plan, "KWD", 2_500_000)).isEqualTo(3);
        assertThat(amount(plan, "KWD", 2_499_999)).isEqualTo(2);
        assertThat(new Tax(BigDecimal.TEN, null).on(25)).isEqualTo(3);
        assertThat(new Tax(BigDecimal.TEN, null).on(-25)).isEqualTo(-3);
    }

    @Test
    void quantityWithoutAFiniteDecimalIsStillExact() {
        // A third of a GB-month at 0.015 is exactly half a cent. 0.333333333333 GB-months would round down.
        assertThat(amount(plan(0, STORAGE, 0, Pricing.PER_UNIT, "0.015"), "USD", 10 * DAY * GB))
                .isEqualTo(1);
    }

    @Test
    void unusedTimeIsCreditedFromWhatWasReallyCharged() {
        Timeline upgraded = since(APRIL.start(), fee(2900)).changedTo(fee(19_900), false, MID_APRIL);
        Item old = new Item(1, APRIL, null);

        assertThat(fees(upgraded, "2027-04", Map.of(old, new Billed(30 * DAY, 2900, 2900))))
                .containsExactly(-1450L, 9950L);
        assertThat(fees(upgraded, "2027-04", Map.of(old, new Billed(30 * DAY, 2900, 1000))))
                .containsExactly(-500L, 9950L);
        assertThat(fees(upgraded, "2027-04", Map.of(old, new Billed(30 * DAY, 2900, 0))))
                .containsExactly(9950L);
        assertThat(fees(upgraded, "2027-04", Map.of())).containsExactly(1450L, 9950L);
    }

    @Test
    void suspensionAccruesStorageAloneAndFor30Days() {
        Instant deletion = MID_APRIL.plusSeconds(40 * DAY);
        Instant restored = MID_APRIL.plusSeconds(50 * DAY);
        Timeline timeline = new Timeline(
                since(APRIL.start(), fee(3000)).phases(),
                List.of(
                        new Timeline.Change(MID_APRIL, Accrual.STORAGE_ONLY),
                        new Timeline.Change(deletion, Accrual.NONE),
                        new Timeline.Change(restored, Accrual.FULL)));
        Interval quarter = new Interval(APRIL.start(), Instant.parse("2027-07-01T00:00:00Z"));
        Interval after = new Interval(restored, quarter.to());

        assertThat(timeline.accruing(quarter, false)).containsExactly(new Interval(APRIL.start(), MID_APRIL), after);
        assertThat(timeline.accruing(quarter, true))
                .containsExactly(new Interval(APRIL.start(), MID_APRIL.plusSeconds(30 * DAY)), after);
        assertThat(fees(timeline, "2027-04", Map.of())).containsExactly(1500L);
        assertThat(fees(timeline, "2027-05", Map.of())).isEmpty();
        assertThat(fees(timeline, "2027-06", Map.of())).containsExactly(2600L);
    }

    @Test
    void halfAMonthHasHalfOfEachTierButWholePackages() {
        Timeline graduated = since(MID_APRIL, plan(0, EGRESS, 0, Pricing.GRADUATED, "0.10", "100", "0.05"));
        Timeline volume = since(MID_APRIL, plan(0, EGRESS, 0, Pricing.VOLUME, "0.10", "100", "0.05"));
        Timeline packages = since(MID_APRIL, plan(0, EGRESS, 0, Pricing.PACKAGE, "5"));
        Timeline connections = since(MID_APRIL, plan(0, CONNECTIONS, 0, Pricing.GRADUATED, "0.10", "100", "0.05"));

        assertThat(rate(graduated, APRIL, "USD", 52 * GB).amount()).isEqualTo(510);
        assertThat(rate(volume, APRIL, "USD", 50 * GB).amount()).isEqualTo(500);
        assertThat(rate(volume, APRIL, "USD", 52 * GB).amount()).isEqualTo(260);
        assertThat(rate(packages, APRIL, "USD", 100 * GB).amount()).isEqualTo(500);
        assertThat(rate(connections, APRIL, "USD", 104).amount()).isEqualTo(510);
    }

    @Test
    void aSuspensionInMidMonthSplitsEgressButNeitherConnectionsNorWhatIsStored() {
        Interval before = new Interval(APRIL.start(), APRIL.start().plusSeconds(10 * DAY));
        Interval after = new Interval(APRIL.start().plusSeconds(25 * DAY), APRIL.end());
        Timeline timeline = new Timeline(
                since(APRIL.start(), plan(0, CONNECTIONS, 500, Pricing.PACKAGE, "5"))
                        .phases(),
                List.of(
                        new Timeline.Change(before.to(), Accrual.STORAGE_ONLY),
                        new Timeline.Change(after.from(), Accrual.FULL)));
        List<Interval> whole = List.of(Interval.of(APRIL));

        assertThat(RatedUsage.of(timeline, APRIL, "USD", _ -> Usage.NONE.withConnections(600)))
                .extracting(use -> use.item().meter(), RatedUsage::windows, RatedUsage::amount)
                .contains(
                        tuple(PricedMeter.INGRESS, List.of(before, after), 0L),
                        tuple(EGRESS, List.of(before, after), 0L),
                        tuple(STORAGE, whole, 0L),
                        tuple(CONNECTIONS, whole, 250L),
                        tuple(ARCHIVE, whole, 0L));
    }

    @Test
    void aTrialCostsNeitherFeeNorUsage() {
        Timeline trial = since(Instant.EPOCH, fee(2900)).changedTo(fee(2900), true, APRIL.start());

        assertThat(fees(trial, "2027-04", Map.of())).isEmpty();
        assertThat(rate(trial, APRIL, "USD", 100 * GB).amount()).isZero();
        assertThat(rate(trial, APRIL, "USD", 100 * GB).charge()).isEmpty();
    }

    @Test
    void feeLinesNameTheirTimeAndRoundHalfUp() {
        Timeline upgraded = since(APRIL.start(), fee(2901)).changedTo(fee(19_901), false, MID_APRIL);
        Item old = new Item(1, APRIL, null);
        Interval rest = new Interval(MID_APRIL, APRIL.end());

        List<Charge> charges = Fees.due(upgraded, APRIL, "USD", Map.of(old, new Billed(30 * DAY, 2901, 2901)));

        assertThat(charges)
                .extracting(Charge::description, Charge::interval, Charge::measure, Charge::basis)
                .containsExactly(
                        tuple(
                                "Test plan, unused time in April 2027",
                                rest,
                                new Charge.Measure(new BigDecimal("-0.500000000"), "month", null, null),
                                new Charge.Basis(old, -15 * DAY, -1451, List.of())),
                        tuple(
                                "Test plan, part of April 2027",
                                rest,
                                new Charge.Measure(
                                        new BigDecimal("0.500000000"), "month", null, new BigDecimal("199.01")),
                                new Charge.Basis(new Item(2, APRIL, null), 15 * DAY, 9951, List.of())));
        assertThat(Fees.due(upgraded, APRIL.next(), "USD", Map.of()))
                .extracting(Charge::description)
                .containsExactly("Test plan, May 2027");
    }

    @Test
    void onlyAPriceForEachUnitIsShownAsTheUnitPrice() {
        assertThat(Stream.of(
                        plan(0, CONNECTIONS, 500, Pricing.PACKAGE, "4.7"),
                        plan(0, CONNECTIONS, 500, Pricing.VOLUME, "2", "10", "1"),
                        plan(0, CONNECTIONS, 500, Pricing.PER_UNIT, "3")))
                .map(plan -> rate(since(APRIL.start(), plan), APRIL, "USD", 501)
                        .charge()
                        .orElseThrow())
                .extracting(Charge::description, charge -> charge.measure().unitPrice(), Charge::amount)
                .containsExactly(
                        tuple("Connections on Test, April 2027 (4.70 USD for each started 100)", null, 470L),
                        tuple("Connections on Test, April 2027", null, 200L),
                        tuple("Connections on Test, April 2027", new BigDecimal("3"), 300L));
    }

    @Test
    void aCorrectionCreditsAtMostWhatIsStillChargedButRecordsTheWholeDifference() {
        RatedUsage rated = rate(since(APRIL.start(), fee(0)), APRIL, "USD", 4 * GB);

        assertThat(Stream.of(new Billed(0, 399, 0), new Billed(0, 1000, 1000), new Billed(0, 1000, 250)))
                .map(billed -> rated.correction(billed, 400 - billed.rated()).orElseThrow())
                .extracting(
                        Charge::kind, Charge::amount, charge -> charge.basis().rated(), Charge::description)
                .containsExactly(
                        tuple(
                                LineKind.ADJUSTMENT,
                                1L,
                                1L,
                                "Egress on Test, April 2027: corrected from 3.99 USD to 4.00 USD"),
                        tuple(
                                LineKind.CREDIT,
                                -600L,
                                -600L,
                                "Egress on Test, April 2027: corrected from 10.00 USD to 4.00 USD"),
                        tuple(
                                LineKind.CREDIT,
                                -250L,
                                -600L,
                                "Egress on Test, April 2027: corrected from 10.00 USD to 4.00 USD"));
        assertThat(rated.correction(new Billed(0, 400, 0), 0)).isEmpty();
        assertThat(rated.correction(new Billed(0, 1000, -1), -600)).isEmpty();
    }
}
