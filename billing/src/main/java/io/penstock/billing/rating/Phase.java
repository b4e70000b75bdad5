package io.penstock.billing.rating;

import io.penstock.billing.catalog.PlanVersion;
import io.penstock.billing.money.BillingPeriod;
import java.time.Instant;

/** The time that an organisation spends on one plan version. {@code end} is null for the present phase. */
public record Phase(int number, PlanVersion plan, boolean trial, Instant start, Instant end) {
    /** Whether anything in this phase can cost money. */
    public boolean chargeable() {
        return !trial && plan.priced();
    }

    public Interval within(BillingPeriod period) {
        return Interval.of(period).within(start, end);
    }
}
