package io.penstock.billing.rating;

import static io.penstock.billing.rating.TestingPlans.bill;
import static io.penstock.billing.rating.TestingPlans.rate;
import static io.penstock.billing.rating.TestingPlans.since;
import static org.assertj.core.api.Assertions.assertThat;

import io.penstock.billing.catalog.MeterTerms.Pricing;
import io.penstock.billing.catalog.PlanVersion;
import io.penstock.billing.catalog.PricedMeter;
import io.penstock.billing.invoice.Draft;
import io.penstock.billing.money.BillingPeriod;
import io.penstock.billing.tax.Tax;
import java.math.BigDecimal;
import java.time.Instant;
import java.time.YearMonth;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.function.Consumer;
import org.junit.jupiter.api.Test;

/** Each property holds for 1,000 plans, months and quantities. A failure names its seed. */
class RatingPropertiesTest {
    private static final long MAX_BYTES = 5_000_000_000_000L;

    private record Sample(Random random, BillingPeriod month, String currency, Pricing pricing, PlanVersion plan) {
        Timeline timeline() {
            return since(month.start(), plan);
        }

        Instant instant() {
            return month.start().plusSeconds(random.nextLong(month.seconds()));
        }
    }

    private static void forAll(Consumer<Sample> property) {
        for (int seed = 0; seed < 1_000; seed++) {
            Random random = new Random(seed * 0x9E3779B97F4A7C15L);
            Pricing pricing = List.of(Pricing.values()).get(random.nextInt(4));
            String[] tiers = pricing == Pricing.GRADUATED || pricing == Pricing.VOLUME
                    ? new String[] {price(random), "100", price(random), "1500", price(random)}
                    : new String[] {price(random)};
            try {
                property.accept(new Sample(
                        random,
                        new BillingPeriod(YearMonth.of(2027, 1).plusMonths(random.nextInt(48))),
                        List.of("USD", "JPY", "KWD").get(random.nextInt(3)),
                        pricing,
                        TestingPlans.plan(
                                random.nextInt(100_000), PricedMeter.EGRESS, random.nextInt(500), pricing, tiers)));
            } catch (AssertionError failed) {
                throw new AssertionError("seed " + seed + ": " + failed.getMessage(), failed);
            }
        }
    }

    private static String price(Random random) {
        return BigDecimal.valueOf(random.nextLong(3_000_000_000_000L), 12).toPlainString();
    }

    @Test
    void linesAddUpAndNoMoneyIsLostBetweenInvoices() {
        forAll(sample -> {
            Random random = sample.random();
            Tax tax = new Tax(BigDecimal.valueOf(random.nextInt(300), 1), null);
            long credit = random.nextInt(300);
            long owed = -credit;
            long asked = 0;
            long carried = 0;
            for (int invoice = 0; invoice < 6; invoice++) {
                List<Charge> charges = random.longs(1 + random.nextInt(4), -60, 120)
                        .mapToObj(amount -> new Charge(LineKind.USAGE, "", null, null, amount, null))
                        .toList();
                owed += charges.stream()
                        .mapToLong(charge -> charge.amount() + tax.on(charge.amount()))
                        .sum();
                Draft draft = Draft.of(charges, tax, carried, credit, 50);

                assertThat(draft.lines().stream()
                                .mapToLong(line -> line.charge().amount() + line.tax())
                                .sum())
                        .isEqualTo(draft.total() + draft.creditsApplied());
                assertThat(draft.total() <= 0 || draft.total() >= 50).isTrue();
                assertThat(draft.creditsApplied()).isBetween(0L, credit);
                carried -= draft.lines().stream()
                        .filter(line -> line.charge().kind() == LineKind.CARRIED_BALANCE)
                        .mapToLong(line -> line.charge().amount())
                        .sum();
                credit += Math.max(0, -draft.total()) - draft.creditsApplied();
                asked += Math.max(0, draft.total());
            }
            assertThat(asked + carried - credit).isEqualTo(owed);
        });
    }

    @Test
    void ratingAgainAddsNothing() {
        forAll(sample -> {
            Timeline timeline = sample.timeline().changedTo(sample.plan(), false, sample.instant());
            RatedUsage usage = rate(
                    timeline, sample.month(), sample.currency(), sample.random().nextLong(MAX_BYTES));
            Map<Item, Billed> billed = new HashMap<>();
            bill(billed, Fees.due(sample.timeline(), sample.month(), sample.currency(), billed));
            bill(billed, Fees.due(timeline, sample.month(), sample.currency(), billed));
            bill(billed, usage.charge().stream().toList());

            assertThat(Fees.due(timeline, sample.month(), sample.currency(), billed))
                    .isEmpty();
            assertThat(LateUsage.corrections(List.of(usage), List.of(usage), billed))
                    .isEmpty();
        });
    }

    @Test
    void correctionsEndAtThePriceOfTheFinalQuantity() {
        forAll(sample -> {
            Map<Item, Billed> billed = new HashMap<>();
            List<Charge> lines = new ArrayList<>();
            RatedUsage usage = null;
            for (int round = 0; round < 4; round++) {
                RatedUsage known = usage;
                usage = rate(
                        sample.timeline(),
                        sample.month(),
                        sample.currency(),
                        sample.random().nextLong(MAX_BYTES));
                List<Charge> added = known == null
                        ? usage.charge().stream().toList()
                        : LateUsage.corrections(List.of(known), List.of(usage), billed);
                bill(billed, added);
                lines.addAll(added);
            }
            assertThat(lines.stream().mapToLong(Charge::amount).sum()).isEqualTo(usage.amount());
        });
    }

    @Test
    void splittingAMonthChangesTheFeeByAtMostOneMinorUnit() {
        forAll(sample -> {
            Timeline split = sample.timeline().changedTo(sample.plan(), false, sample.instant());
            long sum = Fees.due(split, sample.month(), sample.currency(), Map.of()).stream()
                    .mapToLong(Charge::amount)
                    .sum();

            assertThat(sum - sample.plan().price(sample.currency())).isBetween(-1L, 1L);
        });
    }
}
