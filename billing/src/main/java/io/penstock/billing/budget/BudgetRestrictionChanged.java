package io.penstock.billing.budget;

/** Fired when {@link BudgetRestrictions#of} changes, in that transaction and under the organisation's lock. */
public record BudgetRestrictionChanged(String orgId) {}
