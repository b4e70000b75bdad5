package io.penstock.billing.rating;

import static io.penstock.billing.catalog.PricedMeter.EGRESS;
import static io.penstock.billing.catalog.PricedMeter.STORAGE;
import static org.assertj.core.api.Assertions.assertThat;

import io.penstock.billing.catalog.MeterTerms;
import io.penstock.billing.catalog.MeterTerms.Pricing;
import io.penstock.billing.catalog.PlanVersion;
import io.penstock.billing.catalog.PricedMeter;
import io.penstock.billing.money.BillingPeriod;
import io.penstock.billing.usage.Usage;
import java.math.BigDecimal;
import java.math.BigInteger;
import java.time.Instant;
import java.time.YearMonth;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.function.Consumer;
import java.util.function.Predicate;
import org.junit.jupiter.api.Test;

/** The properties of a change of plan, each on 2,000 generated months. A failure names its seed. */
class ChangePropertiesTest {
    private record Burst(Instant at, BigInteger raw) {}

    /** Up to five plans in any order of size, among them free ones and trials, and up to two suspensions. */
    private static final class Month {
        final Random random;
        final BillingPeriod period;
        final PricedMeter meter;
        final Timeline timeline;

        Month(int seed) {
            random = new Random(seed * 0x9E3779B97F4A7C15L);
            period = new BillingPeriod(YearMonth.of(2027, 1).plusMonths(random.nextInt(48)));
            meter = random.nextBoolean() ? EGRESS : STORAGE;
            Timeline changed = TestingPlans.since(period.previous().start(), anyPlan());
            for (Instant at : instants(1 + random.nextInt(4))) {
                changed = changed.changedTo(anyPlan(), random.nextInt(8) == 0, at);
            }
            List<Timeline.Change> accruals = new ArrayList<>();
            for (Instant at : instants(random.nextInt(5))) {
                accruals.add(new Timeline.Change(at, accruals.size() % 2 == 0 ? Accrual.STORAGE_ONLY : Accrual.FULL));
            }
            timeline = new Timeline(changed.phases(), accruals);
        }

        /** Some fall on the month's first second or last minute, or repeat, as after a clock that went back. */
        List<Instant> instants(int count) {
            List<Instant> all = new ArrayList<>();
            while (all.size() < count) {
                all.add(
                        switch (random.nextInt(10)) {
                            case 0 -> period.start();
                            case 1 -> period.end().minusSeconds(1 + random.nextInt(60));
                            case 2 -> all.isEmpty() ? period.start() : all.getLast();
                            default -> period.start().plusSeconds(random.nextLong(period.seconds()));
                        });
            }
            return all.stream().sorted().toList();
        }

        PlanVersion anyPlan() {
            Map<PricedMeter, MeterTerms> meters = switch (random.nextInt(8)) {
                case 0 -> Map.of();
                case 1 ->
                    Map.of(
                            meter,
                            new MeterTerms(BigDecimal.valueOf(1 + random.nextInt(99)), true, null, null, List.of()));
                default -> pricedPlan().meters();
            };
            return new PlanVersion("test", 1, "Test", "", true, Map.of(), Map.of("USD", 0L), meters, 0, null, null);
        }

        PlanVersion pricedPlan() {
            Pricing pricing = List.of(Pricing.values()).get(random.nextInt(4));
            String[] tiers = pricing == Pricing.GRADUATED || pricing == Pricing.VOLUME
                    ? new String[] {price(), "100", price(), "1500", price()}
                    : new String[] {price()};
            return TestingPlans.plan(0, meter, random.nextInt(1000), pricing, tiers);
        }

        String price() {
            return BigDecimal.valueOf(1 + random.nextInt(30_000), 4).toPlainString();
        }

        /** Bursts in the phases that {@code where} accepts. Together they are at most {@code units}. */
        List<Burst> bursts(BigDecimal units, Predicate<Phase> where) {
            List<Interval> spans = timeline.phases().stream()
                    .filter(where)
                    .map(phase -> phase.within(period))
                    .filter(span -> span.seconds() > 0)
                    .toList();
            int count = spans.isEmpty() ? 0 : 1 + random.nextInt(4);
            List<Burst> bursts = new ArrayList<>();
            while (bursts.size() < count) {
                Interval span = spans.get(random.nextInt(spans.size()));
                BigInteger raw =
                        units.multiply(meter.rawPerUnit(period.seconds())).toBigInteger();
                bursts.add(new Burst(
                        span.from().plusSeconds(random.nextLong(span.seconds())),
                        raw.divide(BigInteger.valueOf(count))));
            }
            return bursts;
        }

        List<Burst> anyUse() {
            return bursts(BigDecimal.valueOf(random.nextInt(4000)), _ -> true);
        }

        List<RatedUsage> rate(Timeline of, List<Burst> bursts) {
            return RatedUsage.of(
                            of,
                            period,
                            "USD",
                            window -> Usage.only(
                                    meter.key(),
                                    bursts.stream()
                                            .filter(burst -> !burst.at().isBefore(window.from())
                                                    && burst.at().isBefore(window.to()))
                                            .map(Burst::raw)
                                            .reduce(BigInteger.ZERO, BigInteger::add)))
                    .stream()
                    .filter(use -> use.item().meter() == meter)
                    .toList();
        }

        long cost(Timeline of, List<Burst> bursts) {
            return rate(of, bursts).stream().mapToLong(RatedUsage::amount).sum();
        }

        boolean charges(Phase phase) {
            return phase.chargeable() && phase.terms(meter).priced();
        }

        /** The sum of the phases' allowances, each for its time, rounded down. */
        BigDecimal shares(Predicate<Phase> counted) {
            return Wording.quantity(
                            timeline.phases().stream()
                                    .filter(counted)
                                    .map(phase -> phase.terms(meter)
                                            .included()
                                            .multiply(BigDecimal.valueOf(
                                                    phase.within(period).seconds())))
                                    .reduce(BigDecimal.ZERO, BigDecimal::add),
                            BigDecimal.valueOf(period.seconds()))
                    .subtract(new BigDecimal("1e-9"))
                    .max(BigDecimal.ZERO);
        }
    }

    private static void forAll(Consumer<Month> property) {
        for (int seed = 0; seed < 2_000; seed++) {
            try {
                property.accept(new Month(seed));
            } catch (AssertionError failed) {
                throw new AssertionError("seed " + seed + ": " + failed.getMessage(), failed);
            }
        }
    }

    @Test
    void whatEveryPlanOfTheMonthIncludesIsFree() {
        forAll(month -> {
            BigDecimal smallest = month.timeline.phases().stream()
                    .filter(phase -> !phase.plan().meters().isEmpty())
                    .map(phase -> phase.terms(month.meter).included())
                    .reduce(BigDecimal::min)
                    .orElse(BigDecimal.TEN);

            assertThat(month.cost(month.timeline, month.bursts(smallest, _ -> true)))
                    .isZero();
        });
    }

    @Test
    void useOnAFreePlanOrTrialNeverTakesThePaidPlansShares() {
        forAll(month -> {
            List<Burst> use = new ArrayList<>(month.bursts(month.shares(month::charges), month::charges));
            use.addAll(month.bursts(BigDecimal.valueOf(50_000), phase -> !month.charges(phase)));

            assertThat(month.cost(month.timeline, use)).isZero();
        });
    }

    @Test
    void aPlanAddsOnlyTheAllowanceOfItsTime() {
        forAll(month -> {
            if (month.timeline.phases().stream()
                    .anyMatch(phase -> phase.plan().meters().isEmpty())) {
                return;
            }
            BigDecimal included = month.rate(month.timeline, month.anyUse()).stream()
                    .filter(use -> month.charges(use.phase()))
                    .map(RatedUsage::included)
                    .reduce(BigDecimal.ZERO, BigDecimal::add);

            assertThat(included).isLessThan(month.shares(_ -> true).add(new BigDecimal("1e-8")));
        });
    }

    @Test
    void changesBetweenEqualTermsChangeOnlyTheRounding() {
        forAll(month -> {
            PlanVersion plan = month.pricedPlan();
            Timeline split = new Timeline(
                    month.timeline.phases().stream()
                            .map(phase -> new Phase(phase.number(), plan, false, phase.start(), phase.end()))
                            .toList(),
                    month.timeline.accruals());
            Timeline whole =
                    new Timeline(TestingPlans.since(month.period.start(), plan).phases(), split.accruals());
            List<Burst> use = month.anyUse();

            assertThat(2 * Math.abs(month.cost(split, use) - month.cost(whole, use)))
                    .isLessThanOrEqualTo(split.phases().size() + 1);
        });
    }

    @Test
    void laterUseChangesNoEarlierPlansLineExceptByAVolumeTier() {
        forAll(month -> {
            Phase last = month.timeline.present();
            List<Burst> use = month.anyUse();
            List<Burst> more = new ArrayList<>(use);
            more.addAll(month.bursts(BigDecimal.valueOf(2000), last::equals));
            Predicate<RatedUsage> earlier =
                    rated -> !rated.phase().equals(last) && rated.terms().pricing() != Pricing.VOLUME;

            assertThat(month.rate(month.timeline, more).stream().filter(earlier))
                    .containsExactlyElementsOf(month.rate(month.timeline, use).stream()
                            .filter(earlier)
                            .toList());
        });
    }

    @Test
    void aSuspensionTakesNoAllowanceAway() {
        forAll(month -> assertThat(month.rate(month.timeline, List.of()))
                .map(RatedUsage::included)
                .isEqualTo(month.rate(new Timeline(month.timeline.phases(), List.of()), List.of()).stream()
                        .map(RatedUsage::included)
                        .toList()));
    }

    @Test
    void lateUsageEndsAtThePriceOfTheWholeMonth() {
        forAll(month -> {
            List<Burst> use = new ArrayList<>(month.anyUse());
            List<RatedUsage> known = month.rate(month.timeline, use);
            Map<Item, Billed> billed = new HashMap<>();
            TestingPlans.bill(
                    billed,
                    known.stream().flatMap(rated -> rated.charge().stream()).toList());
            use.addAll(month.anyUse());

            TestingPlans.bill(billed, LateUsage.corrections(known, month.rate(month.timeline, use), billed));

            assertThat(billed.values().stream().mapToLong(Billed::charged).sum())
                    .isEqualTo(month.cost(month.timeline, use));
        });
    }

    @Test
    void aMonthThatOtherRulesInvoicedIsNeitherChargedNorCreditedForThatAndNotChargedTwice() {
        forAll(month -> {
            List<Burst> use = new ArrayList<>(month.anyUse());
            List<RatedUsage> known = month.rate(month.timeline, use);
            Map<Item, Billed> billed = new HashMap<>();
            known.forEach(rated -> {
                long amount = month.random.nextLong(2 * rated.amount() + 1000);
                billed.put(rated.item(), new Billed(0, amount, amount));
            });
            assertThat(LateUsage.corrections(known, known, billed)).isEmpty();
            if (known.stream()
                    .anyMatch(rated -> rated.terms().priced() && rated.terms().pricing() != Pricing.PER_UNIT)) {
                return;
            }
            long invoiced = billed.values().stream().mapToLong(Billed::rated).sum();
            long before = month.cost(month.timeline, use);
            use.addAll(month.anyUse());
            long after = month.cost(month.timeline, use);

            assertThat(LateUsage.corrections(known, month.rate(month.timeline, use), billed).stream()
                            .mapToLong(Charge::amount)
                            .sum())
                    .isEqualTo(Math.max(0, after - Math.max(before, invoiced)));
        });
    }

    @Test
    void storageThatFreeHasRoomForStaysFreeAndNoMore() {
        BillingPeriod april = BillingPeriod.parse("2027-04");
        PlanVersion free = new PlanVersion(
                "free",
                1,
                "Free",
                "",
                true,
                Map.of("storage_bytes", 15_000_000_000L),
                Map.of(),
                Map.of(),
                0,
                null,
                null);
        Timeline timeline = TestingPlans.since(april.start(), free)
                .changedTo(
                        TestingPlans.plan(1, STORAGE, 200, Pricing.PER_UNIT, "1"),
                        false,
                        april.end().minusSeconds(april.seconds() / 10));

        assertThat(TestingPlans.rate(timeline, april, "USD", 0).included()).isEqualByComparingTo("33.5");
    }
}
