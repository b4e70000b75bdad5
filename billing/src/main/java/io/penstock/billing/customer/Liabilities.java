package io.penstock.billing.customer;

/** Tells whether an organisation still has something to pay. */
public interface Liabilities {
    /** True while an invoice is open or a paid plan's month has not been closed. Runs in the caller's transaction. */
    boolean owes(String orgId);
}
