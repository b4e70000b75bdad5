package io.penstock.billing.payment;

import io.penstock.billing.customer.Customers;
import io.penstock.billing.ledger.Ledger;
import io.penstock.billing.ledger.LedgerAccount;
import io.penstock.support.sql.Sql;
import jakarta.enterprise.context.ApplicationScoped;
import java.util.Map;

/**
 * Books a returned charge whose currency is not the organisation's. A charge without an invoice does not fix the currency,
 * and a restore can undo a change of it. Methods run in the caller's transaction, under the organisation's lock.
 */
@ApplicationScoped
class OtherCurrencies {
    private final Sql sql;
    private final Customers customers;
    private final Ledger ledger;

    OtherCurrencies(Sql sql, Customers customers, Ledger ledger) {
        this.sql = sql;
        this.customers = customers;
        this.ledger = ledger;
    }

    boolean include(Payment payment) {
        return !payment.currency.equals(customers.get(payment.orgId).currency);
    }

    /**
     * Brings the ledger to what the provider holds of such a charge. No invoice or credit can have its currency, so what
     * did not reach the card is owed to the organisation, and what the card got twice is written off.
     */
    void follow(Payment payment) {
        if (payment.state != Payment.State.RETURNED || !include(payment)) {
            return;
        }
        long held = payment.amount - sql.one("""
                select (select coalesce(sum(amount), 0) from payment_refund where payment_id = ?1 and failed_at is null)
                     + (select coalesce(sum(reversed), 0) from payment_dispute where payment_id = ?1)
                """, Sql.LONG, payment.id);
        long booked = sql.one(
                "select coalesce(sum(amount), 0) from ledger_entry where org_id = ? and account = 'CASH' and source = ?",
                Sql.LONG,
                payment.orgId,
                payment.id);
        if (held == booked) {
            return;
        }
        // Back in the charge's currency, a late win or a second refund would be booked against invoices and credits.
        customers.get(payment.orgId).currencyFixed = true;
        ledger.post(
                payment.orgId,
                payment.currency,
                payment.id,
                "Payment " + payment.id + ": refund or dispute at the card provider",
                Map.of(
                        LedgerAccount.CASH, held - booked,
                        LedgerAccount.RECEIVABLE, Math.max(booked, 0) - Math.max(held, 0),
                        LedgerAccount.GOODWILL, Math.min(booked, 0) - Math.min(held, 0)));
    }
}
