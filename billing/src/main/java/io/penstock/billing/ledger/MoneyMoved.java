package io.penstock.billing.ledger;

/**
 * Fired under the organisation's lock when money came from it, went back to it or is disputed. The rest of the change
 * may still be to come in that transaction.
 */
public record MoneyMoved(String orgId) {}
