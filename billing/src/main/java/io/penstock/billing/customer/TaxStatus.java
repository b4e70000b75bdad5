package io.penstock.billing.customer;

/** What is known about a customer's tax id. */
public enum TaxStatus {
    /** The customer gave none. */
    NONE,
    /** Staff have not checked it, so tax is charged as without one. */
    UNVERIFIED,
    /** Staff have checked it. */
    VALID
}
