package io.penstock.billing.subscription;

import io.penstock.billing.catalog.PlanVersion;
import java.util.List;

/** Consequences of a change of plan that the tenant should read before confirming it. */
public interface PlanWarnings {
    /** Sentences for the tenant. Runs in the caller's transaction. */
    List<String> of(String orgId, PlanVersion target);
}
