package io.penstock.billing.budget;

import io.penstock.billing.clock.BillingClock;
import io.penstock.billing.subscription.Estimates;
import io.penstock.billing.subscription.FirstPayment;
import io.penstock.billing.usage.UsageTotals;
import jakarta.enterprise.context.ApplicationScoped;

/** Reads {@link Spending} in the caller's transaction. */
@ApplicationScoped
class Spendings {
    private final Estimates estimates;
    private final UsageTotals totals;
    private final BillingClock clock;
    private final FirstPayment firstPayment;

    Spendings(Estimates estimates, UsageTotals totals, BillingClock clock, FirstPayment firstPayment) {
        this.estimates = estimates;
        this.totals = totals;
        this.clock = clock;
        this.firstPayment = firstPayment;
    }

    /** Fails with 404 for an unknown organisation. */
    Spending of(String orgId) {
        return new Spending(
                orgId,
                totals,
                estimates.withMoreUsage(orgId),
                firstPayment.awaited(orgId).orElse(null),
                clock.now());
    }
}
