package io.penstock.billing.budget;

/**
 * A restriction that a spent budget or a used-up allowance asks for.
 *
 * @param projectId null for the whole organisation
 * @param reason {@code budget_exceeded}, {@code allowance_used} or {@link #FIRST_PAYMENT_DUE}
 */
public record BudgetRestriction(String projectId, Action action, String reason) {

    /** With the action {@link Action#ALERT}, it explains why REST transfers are stopped. */
    public static final String FIRST_PAYMENT_DUE = "first_payment_due";

    public boolean awaitsFirstPayment() {
        return reason.equals(FIRST_PAYMENT_DUE);
    }
}
