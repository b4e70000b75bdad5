package io.penstock.billing.rating;

/** What an organisation is charged for, which depends on its standing. */
public enum Accrual {
    /** The monthly fee and all usage. */
    FULL,
    /** Storage alone, for at most 30 days. This applies while the organisation is suspended. */
    STORAGE_ONLY,
    /** Nothing. This applies while the organisation is pending deletion. */
    NONE
}
