package io.penstock.controlplane.tenants.plan;

/** The limits of a plan, and what it allows one organisation with its overrides. */
public record Allowance(Amounts plan, Amounts allowed) {
    public static Allowance of(Entitlement entitlement) {
        return new Allowance(Amounts.fromWire(entitlement.planLimits()), entitlement.allowed());
    }

    /** Whether an override holds the limit below the plan's. */
    public boolean lowers(Limit limit) {
        return allowed.get(limit) < plan.get(limit);
    }

    /** The plan's limits with only the overrides that lower them. */
    public Amounts lowered() {
        return Amounts.of(limit -> Math.min(plan.get(limit), allowed.get(limit)));
    }

    /** The plan's limits with only the overrides that raise them. */
    public Amounts raised() {
        return plan.max(allowed);
    }
}
