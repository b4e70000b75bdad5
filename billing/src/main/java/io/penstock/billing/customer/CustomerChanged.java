package io.penstock.billing.customer;

/** Fired in the transaction of a change, under the customer's lock. */
public record CustomerChanged(Customer customer, Change change) {
    /** What changed. */
    public enum Change {
        /** The control plane reported a newer state. */
        DIRECTORY,
        /** The billing profile was written. */
        PROFILE,
        /** The billing profile names another currency. PROFILE follows. */
        CURRENCY,
        /** Staff found the tax id valid. */
        TAX_ID_VERIFIED
    }
}
