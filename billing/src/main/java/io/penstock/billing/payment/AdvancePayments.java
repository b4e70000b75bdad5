package io.penstock.billing.payment;

import io.penstock.billing.credit.CreditView;
import io.penstock.billing.credit.Credits;
import io.penstock.billing.customer.Customers;
import io.penstock.billing.ledger.LedgerAccount;
import io.penstock.billing.web.Texts;
import jakarta.enterprise.context.ApplicationScoped;

/** Books bank transfers that arrive before any invoice asks for them. */
@ApplicationScoped
public class AdvancePayments {
    private final Customers customers;
    private final Credits credits;
    private final PaymentMails mails;

    AdvancePayments(Customers customers, Credits credits, PaymentMails mails) {
        this.customers = customers;
        this.credits = credits;
        this.mails = mails;
    }

    /** The money becomes credit that never expires. The caller holds the organisation's lock. */
    public CreditView record(String orgId, long amount, String reason) {
        Credits.requireAmount(amount);
        String text = Texts.requiredLine("reason", reason, Credits.MAX_REASON_LENGTH);
        CreditView credit = credits.deposit(customers.get(orgId), amount, text, LedgerAccount.CASH);
        mails.receivedInAdvance(orgId, credit);
        return credit;
    }
}
