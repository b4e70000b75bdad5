package io.penstock.billing.payment;

import io.penstock.billing.clock.BillingClock;
import io.penstock.billing.invoice.Invoices;
import io.penstock.billing.payment.provider.Refund;
import io.penstock.billing.payment.provider.RefundResult;
import io.penstock.billing.store.Ids;
import io.penstock.billing.store.Transactions;
import io.penstock.support.problem.ProblemException;
import io.penstock.support.sql.Sql;
import jakarta.enterprise.context.ApplicationScoped;
import jakarta.persistence.EntityManager;
import java.time.Instant;
import org.jboss.logging.Logger;

/** Sends money back the way it came. A refund is stored first; background work passes it to the provider. */
@ApplicationScoped
public class Refunds {
    private static final Logger LOG = Logger.getLogger(Refunds.class);

    private final Transactions transactions;
    private final EntityManager entities;
    private final Sql sql;
    private final BillingClock clock;
    private final Invoices invoices;
    private final Attempts attempts;
    private final Providers providers;
    private final PaymentMails mails;

    private record Order(Payment.Kind kind, Refund refund) {}

    Refunds(
            Transactions transactions,
            EntityManager entities,
            Sql sql,
            BillingClock clock,
            Invoices invoices,
            Attempts attempts,
            Providers providers,
            PaymentMails mails) {
        this.transactions = transactions;
        this.entities = entities;
        this.sql = sql;
        this.clock = clock;
        this.invoices = invoices;
        this.attempts = attempts;
        this.providers = providers;
        this.mails = mails;
    }

    /** Issues the credit note and spreads the amount over the invoice's payments, oldest first. Needs the lock. */
    public void refund(String orgId, String invoiceId, long amount, String note) {
        invoices.refund(orgId, invoiceId, amount, note);
        long left = amount;
        for (Payment payment : attempts.of(orgId, invoiceId)) {
            long part = Math.min(left, payment.amount - payment.refunded);
            if (payment.state != Payment.State.SUCCEEDED || part == 0) {
                continue;
            }
            if (payment.isHeldByDispute()) {
                throw ProblemException.conflict("The card payment is disputed, so the bank already holds the money.");
            }
            if (payment.kind != Payment.Kind.BANK_TRANSFER && !providers.hasCards()) {
                throw ProblemException.conflict("The invoice was paid by card, and Stripe is no longer configured.");
            }
            store(payment, part);
            left -= part;
        }
    }

    /** Returns an upfront payment that has no invoice. It never reached the ledger, so no credit note is needed. */
    void giveBack(Payment payment) {
        payment.state = Payment.State.RETURNED;
        payment.nextAt = null;
        store(payment, payment.amount);
        mails.returned(payment);
    }

    void giveBackIfUnclaimed(String orgId, String paymentId) {
        transactions.change(orgId, () -> {
            Payment payment = entities.find(Payment.class, paymentId);
            if (payment.awaitsInvoice()) {
                giveBack(payment);
            }
            return null;
        });
    }

    private void store(Payment payment, long amount) {
        payment.refunded += amount;
        Instant now = clock.now();
        sql.update(
                "insert into payment_refund (id, org_id, payment_id, amount, created_at, next_at) values (?, ?, ?, ?, ?, ?)",
                Ids.next("ref"),
                payment.orgId,
                payment.id,
                amount,
                now,
                now);
    }

    /** Makes the refund or reads its state. Call this outside any transaction. */
    void advance(String orgId, String refundId) {
        Order order = transactions.tenant(
                orgId,
                () -> sql.first(
                                """
                        select p.kind, p.reference, r.amount
                        from payment_refund r join payment p on p.id = r.payment_id where r.id = ?
                        """,
                                row -> new Order(
                                        Payment.Kind.valueOf(row.getString(1)),
                                        new Refund(refundId, row.getString(2), row.getLong(3))),
                                refundId)
                        .orElseThrow());
        switch (providers.of(order.kind()).refund(order.refund())) {
            case RefundResult.Succeeded done ->
                transactions.tenant(
                        orgId,
                        () -> sql.update(
                                "update payment_refund set reference = ?, next_at = null where id = ?",
                                done.reference(),
                                refundId));
            case RefundResult.Failed failed -> {
                LOG.errorf("refund %s of %s failed (%s); pay it by bank transfer", refundId, orgId, failed.code());
                transactions.tenant(
                        orgId,
                        () -> sql.update(
                                "update payment_refund set failure_code = ?, failed_at = ?, next_at = null where id = ?",
                                failed.code(),
                                clock.now(),
                                refundId));
            }
            case RefundResult.Unknown unknown ->
                LOG.warnf("refund %s of %s has no outcome yet: %s", refundId, orgId, unknown.cause());
        }
    }
}
