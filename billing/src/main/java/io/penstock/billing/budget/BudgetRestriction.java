package io.penstock.billing.budget;

/**
 * A restriction that a spent budget or a used-up allowance asks for.
 *
 * @param projectId null for the whole organisation
 * @param reason {@code budget_exceeded} or {@code allowance_used}
 */
public record BudgetRestriction(String projectId, Action action, String reason) {}
