package io.penstock.controlplane.tenants.plan;

/** The limits of a plan, and what it allows one organisation with its overrides. */
public record Allowance(Amounts plan, Amounts allowed) {
    public static Allowance of(Entitlement entitlement) {
        return new Allowance(Amounts.fromWire(entitlement.planLimits()), entitlement.allowed());
    }
}
