package io.penstock.billing.subscription;

import io.penstock.billing.catalog.PlanVersion;
import java.time.Instant;

/** An organisation's present plan. {@code trialEndsAt} is null outside a trial. */
public record Subscription(PlanVersion plan, Instant trialEndsAt) {
    public boolean trialing() {
        return trialEndsAt != null;
    }
}
