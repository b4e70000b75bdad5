package io.penstock.billing.payment;

import io.penstock.billing.clock.BillingClock;
import io.penstock.billing.invoice.Invoices;
import io.penstock.billing.invoice.Reversals;
import io.penstock.billing.ledger.MoneyMoved;
import io.penstock.billing.payment.provider.CardProvider.Dispute;
import io.penstock.billing.store.Transactions;
import io.penstock.support.sql.Sql;
import jakarta.enterprise.context.ApplicationScoped;
import jakarta.enterprise.event.Event;
import jakarta.persistence.EntityManager;
import java.util.List;
import org.jboss.logging.Logger;

/** Books disputes. An open one only flags its payment, a lost one reverses it, and a late win books the money again. */
@ApplicationScoped
class Disputes {
    private static final Logger LOG = Logger.getLogger(Disputes.class);

    private final Transactions transactions;
    private final EntityManager entities;
    private final Sql sql;
    private final BillingClock clock;
    private final Providers providers;
    private final Invoices invoices;
    private final Refunds refunds;
    private final OtherCurrencies otherCurrencies;
    private final Event<MoneyMoved> moved;

    Disputes(
            Transactions transactions,
            EntityManager entities,
            Sql sql,
            BillingClock clock,
            Providers providers,
            Invoices invoices,
            Refunds refunds,
            OtherCurrencies otherCurrencies,
            Event<MoneyMoved> moved) {
        this.transactions = transactions;
        this.entities = entities;
        this.sql = sql;
        this.clock = clock;
        this.providers = providers;
        this.invoices = invoices;
        this.refunds = refunds;
        this.otherCurrencies = otherCurrencies;
        this.moved = moved;
    }

    /** Call this outside any transaction. */
    void follow(String orgId, String paymentId, String chargeReference) {
        List<Dispute> disputes = providers.cards().disputesOf(chargeReference);
        if (disputes.isEmpty()) {
            return;
        }
        transactions.change(orgId, () -> {
            Payment payment = entities.find(Payment.class, paymentId);
            disputes.forEach(dispute -> book(payment, dispute));
            otherCurrencies.follow(payment);
            flag(
                    payment,
                    disputes.stream()
                            .filter(dispute -> !isWon(dispute))
                            .reduce((_, later) -> later)
                            .orElse(disputes.getLast()));
            return null;
        });
    }

    private static boolean isWon(Dispute dispute) {
        return PaymentAlerts.DISPUTE_WON.contains(dispute.status());
    }

    private void flag(Payment payment, Dispute dispute) {
        if (!dispute.status().equals(payment.disputeStatus)) {
            LOG.warnf("dispute %s of %s is %s", dispute.id(), payment.orgId, dispute.status());
            payment.disputedAt = clock.now();
        }
        payment.disputeStatus = dispute.status();
        payment.disputeRefundable = dispute.refundable();
        moved.fire(new MoneyMoved(payment.orgId));
    }

    private void book(Payment payment, Dispute dispute) {
        long reversed = sql.one("""
                insert into payment_dispute (id, org_id, payment_id, status, reversed) values (?, ?, ?, ?, 0)
                on conflict (id) do update set status = excluded.status returning reversed
                """, Sql.LONG, dispute.id(), payment.orgId, payment.id, dispute.status());
        if (reversed == 0 && dispute.status().equals("lost")) {
            reverse(payment, dispute);
        } else if (reversed > 0 && isWon(dispute)) {
            sql.update("update payment_dispute set reversed = 0 where id = ?", dispute.id());
            bookAgain(payment, dispute, reversed);
        }
    }

    private void bookAgain(Payment payment, Dispute dispute, long amount) {
        String reference = payment.id + ", dispute " + dispute.id() + " won";
        if (payment.invoiceId != null) {
            payment.state = Payment.State.SUCCEEDED;
            payment.failureCode = null;
            payment.reversedAt = null;
            invoices.recordPayment(payment.orgId, payment.invoiceId, amount, reference);
        } else if (!otherCurrencies.include(payment)) {
            String creditId = invoices.recordWithoutInvoice(payment.orgId, payment.id, amount, reference);
            sql.update("update payment_dispute set credit_id = ? where id = ?", creditId, dispute.id());
        }
    }

    /** Exchange rates can make a dispute larger than its payment. The customer does not owe that difference. */
    private void reverse(Payment payment, Dispute dispute) {
        long standing = payment.amount
                - sql.one("select sum(reversed) from payment_dispute where payment_id = ?", Sql.LONG, payment.id);
        long amount = Math.min(dispute.amount(), standing);
        if (amount == 0) {
            return;
        }
        sql.update("update payment_dispute set reversed = ? where id = ?", amount, dispute.id());
        if (payment.invoiceId == null) {
            // All of such a payment goes back, and the bank has now returned this part of it.
            if (payment.awaitsInvoice()) {
                refunds.giveBack(payment);
            }
            amount = refunds.coverUnsent(payment, amount);
        } else if (amount == standing) {
            payment.state = Payment.State.FAILED;
            payment.failureCode = "disputed";
            payment.reversedAt = clock.now();
        }
        String memo = "Payment " + payment.id + " reversed: dispute " + dispute.id() + " lost";
        refunds.takeBack(payment, dispute.id(), amount, Reversals.Cause.DISPUTE, memo);
    }
}
