package io.penstock.billing.budget;

import io.penstock.billing.clock.BillingClock;
import io.penstock.billing.subscription.Estimates;
import io.penstock.billing.usage.UsageTotals;
import jakarta.enterprise.context.ApplicationScoped;

/** Reads {@link Spending} in the caller's transaction. */
@ApplicationScoped
class Spendings {
    private final Estimates estimates;
    private final UsageTotals totals;
    private final BillingClock clock;

    Spendings(Estimates estimates, UsageTotals totals, BillingClock clock) {
        this.estimates = estimates;
        this.totals = totals;
        this.clock = clock;
    }

    /** Fails with 404 for an unknown organisation. */
    Spending of(String orgId) {
        return new Spending(orgId, totals, estimates.withMoreUsage(orgId), clock.now());
    }
}
