package io.penstock.billing.rating;

import io.penstock.billing.catalog.MeterTerms;
import io.penstock.billing.catalog.MeterTerms.Pricing;
import io.penstock.billing.catalog.MeterTerms.Tier;
import io.penstock.billing.catalog.PlanVersion;
import io.penstock.billing.catalog.PricedMeter;
import io.penstock.billing.money.BillingPeriod;
import io.penstock.billing.usage.Usage;
import java.math.BigDecimal;
import java.math.BigInteger;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;

/** Plans with one meter and the same numbers in USD, JPY and KWD. */
final class TestingPlans {
    private TestingPlans() {}

    /** {@code tiers} are prices and bounds in turn, ending with a price. Packages hold 100 units. */
    static PlanVersion plan(long fee, PricedMeter meter, long included, Pricing pricing, String... tiers) {
        List<Tier> list = new ArrayList<>();
        for (int i = 0; i < tiers.length; i += 2) {
            BigDecimal price = new BigDecimal(tiers[i]);
            BigDecimal upTo = i + 1 < tiers.length ? new BigDecimal(tiers[i + 1]) : null;
            list.add(new Tier(upTo, Map.of("USD", price, "JPY", price, "KWD", price)));
        }
        BigDecimal packageSize = pricing == Pricing.PACKAGE ? BigDecimal.valueOf(100) : null;
        MeterTerms terms = new MeterTerms(BigDecimal.valueOf(included), false, pricing, packageSize, list);
        Map<String, Long> prices = Map.of("USD", fee, "JPY", fee, "KWD", fee);
        return new PlanVersion("test", 1, "Test", "", true, Map.of(), prices, Map.of(meter, terms), 0, null, null);
    }

    static PlanVersion fee(long fee) {
        return plan(fee, PricedMeter.EGRESS, 0, Pricing.PER_UNIT, "1");
    }

    static Timeline since(Instant start, PlanVersion plan) {
        return new Timeline(List.of(new Phase(1, plan, false, start, null)), List.of());
    }

    /** The present phase's use of the plan's one meter. */
    static RatedUsage rate(Timeline timeline, BillingPeriod month, String currency, long raw) {
        PricedMeter meter =
                timeline.present().plan().meters().keySet().iterator().next();
        Usage usage = Usage.only(meter.key(), BigInteger.valueOf(raw));
        return RatedUsage.of(timeline, month, currency, window -> usage).stream()
                .filter(rated -> rated.item().meter() == meter && rated.phase().equals(timeline.present()))
                .findFirst()
                .orElseThrow();
    }

    /** Adds lines to what has been billed, as issuing them would. */
    static void bill(Map<Item, Billed> billed, List<Charge> charges) {
        for (Charge charge : charges) {
            billed.merge(
                    charge.basis().item(),
                    new Billed(charge.basis().seconds(), charge.basis().rated(), charge.amount()),
                    (a, b) -> new Billed(a.seconds() + b.seconds(), a.rated() + b.rated(), a.charged() + b.charged()));
        }
    }
}
