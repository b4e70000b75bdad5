package io.penstock.billing.ledger;

/** The accounts that the ledger keeps for each organisation. Debits are positive, credits negative. */
public enum LedgerAccount {
    /** What open invoices ask for. */
    RECEIVABLE,
    /** Amounts below the minimum charge that wait for the next invoice. */
    CARRIED,
    /** Money received, less refunds. */
    CASH,
    /** Charges before tax. */
    REVENUE,
    /** Tax charged. */
    TAX,
    /** The organisation's credit balance. */
    CUSTOMER_CREDIT,
    /** Credit given away, less what expired unused, and lost disputes that cannot be invoiced. */
    GOODWILL
}
