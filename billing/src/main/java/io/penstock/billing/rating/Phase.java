package io.penstock.billing.rating;

import io.penstock.billing.catalog.MeterTerms;
import io.penstock.billing.catalog.PlanVersion;
import io.penstock.billing.catalog.PricedMeter;
import io.penstock.billing.money.BillingPeriod;
import java.math.BigDecimal;
import java.time.Instant;
import java.util.List;

/** The time that an organisation spends on one plan version. {@code end} is null for the present phase. */
public record Phase(int number, PlanVersion plan, boolean trial, Instant start, Instant end) {
    private static final MeterTerms UNMETERED = new MeterTerms(BigDecimal.ZERO, false, null, null, List.of());

    /** Whether anything in this phase can cost money. */
    public boolean chargeable() {
        return !trial && plan.priced();
    }

    MeterTerms terms(PricedMeter meter) {
        return plan.meters().getOrDefault(meter, UNMETERED);
    }

    public Interval within(BillingPeriod period) {
        return Interval.of(period).within(start, end);
    }
}
