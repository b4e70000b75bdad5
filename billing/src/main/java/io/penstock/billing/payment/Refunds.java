package io.penstock.billing.payment;

import io.penstock.billing.clock.BillingClock;
import io.penstock.billing.customer.Customers;
import io.penstock.billing.invoice.Invoices;
import io.penstock.billing.invoice.Reversals;
import io.penstock.billing.payment.provider.CardProvider.Refunded;
import io.penstock.billing.payment.provider.Refund;
import io.penstock.billing.payment.provider.RefundResult;
import io.penstock.billing.store.Ids;
import io.penstock.billing.store.Transactions;
import io.penstock.support.problem.ProblemException;
import io.penstock.support.sql.Sql;
import jakarta.enterprise.context.ApplicationScoped;
import jakarta.persistence.EntityManager;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import org.jboss.logging.Logger;

/**
 * Sends money back the way it came, and books the refunds that were made at the provider. A refund of billing's own is
 * stored first; background work passes it to the provider.
 */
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
    private final Reversals reversals;
    private final CardCollections collections;
    private final Customers customers;

    private record Order(String paymentId, Payment.Kind kind, Refund refund) {}

    private record Unsent(String id, long amount) {}

    Refunds(
            Transactions transactions,
            EntityManager entities,
            Sql sql,
            BillingClock clock,
            Invoices invoices,
            Attempts attempts,
            Providers providers,
            PaymentMails mails,
            Reversals reversals,
            CardCollections collections,
            Customers customers) {
        this.transactions = transactions;
        this.entities = entities;
        this.sql = sql;
        this.clock = clock;
        this.invoices = invoices;
        this.attempts = attempts;
        this.providers = providers;
        this.mails = mails;
        this.reversals = reversals;
        this.collections = collections;
        this.customers = customers;
    }

    /** Issues the credit note and spreads the amount over the invoice's payments, oldest first. Needs the lock. */
    public void refund(String orgId, String invoiceId, long amount, String note) {
        invoices.refund(orgId, invoiceId, amount, note);
        long left = amount;
        boolean disputed = false;
        for (Payment payment : attempts.of(orgId, invoiceId)) {
            long part = Math.min(left, payment.amount - payment.refunded);
            if (payment.state != Payment.State.SUCCEEDED || part == 0) {
                continue;
            }
            if (payment.isHeldByDispute()) {
                disputed = true;
                continue;
            }
            if (payment.kind != Payment.Kind.BANK_TRANSFER && !providers.hasCards()) {
                throw ProblemException.conflict("The invoice was paid by card, and Stripe is no longer configured.");
            }
            store(payment, part);
            left -= part;
        }
        if (disputed && left > 0) {
            throw ProblemException.conflict("The card payment is disputed, so the bank already holds the money.");
        }
    }

    /** Returns an upfront payment that has no invoice. It never reached the ledger, so no credit note is needed. */
    void giveBack(Payment payment) {
        payment.state = Payment.State.RETURNED;
        payment.nextAt = null;
        if (payment.refunded < payment.amount) {
            store(payment, payment.amount - payment.refunded);
        }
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
        order(orgId, refundId)
                .filter(order -> order.kind() != Payment.Kind.BANK_TRANSFER)
                .ifPresent(
                        order -> follow(orgId, order.paymentId(), order.refund().chargeReference()));
        order(orgId, refundId).ifPresent(order -> send(orgId, order));
    }

    /** Empty once the refund has an outcome, or one that was made at the provider has taken its place. */
    private Optional<Order> order(String orgId, String refundId) {
        return transactions.tenant(
                orgId,
                () -> sql.first(
                        """
                        select p.id, p.kind, p.reference, r.amount
                        from payment_refund r join payment p on p.id = r.payment_id where r.id = ? and r.next_at is not null
                        """,
                        row -> new Order(
                                row.getString(1),
                                Payment.Kind.valueOf(row.getString(2)),
                                new Refund(refundId, row.getString(3), row.getLong(4))),
                        refundId));
    }

    private void send(String orgId, Order order) {
        String refundId = order.refund().id();
        switch (providers.of(order.kind()).refund(order.refund())) {
            case RefundResult.Succeeded done ->
                transactions.change(
                        orgId,
                        () -> sql.update(
                                "update payment_refund set reference = ?, next_at = null where id = ?",
                                done.reference(),
                                refundId));
            case RefundResult.Failed failed ->
                transactions.change(orgId, () -> {
                    fail(entities.find(Payment.class, order.paymentId()), refundId, failed.code());
                    return null;
                });
            case RefundResult.Unknown unknown ->
                LOG.warnf("refund %s of %s has no outcome yet: %s", refundId, orgId, unknown.cause());
        }
    }

    /** Books what the provider's refunds of a card payment have that the books lack. Call this outside any transaction. */
    void follow(String orgId, String paymentId, String chargeReference) {
        List<Refunded> made = providers.cards().refundsOf(chargeReference);
        transactions.change(orgId, () -> {
            Payment payment = entities.find(Payment.class, paymentId);
            List<Refunded> unknown = new ArrayList<>();
            for (Refunded refund : made) {
                Optional<String> known = sql.first(
                        """
                        update payment_refund set reference = ?1
                        where payment_id = ?2 and (reference = ?1 or id = ?3) returning id
                        """, Sql.TEXT, refund.reference(), paymentId, Objects.toString(refund.refundId(), ""));
                if (refund.failureCode() != null) {
                    known.ifPresent(id -> fail(payment, id, refund.failureCode()));
                } else if (known.isEmpty()) {
                    unknown.add(refund);
                }
            }
            // Failures come first, because a later refund may return the same money.
            unknown.forEach(refund -> adopt(payment, refund));
            return null;
        });
    }

    /** Books a refund that was made at the provider. It counts towards the refunds that billing has not sent yet. */
    private void adopt(Payment payment, Refunded refund) {
        long left = refund.amount();
        // A failed refund without a credit is still in the books, as release 0.6.0 left it, so it counts too.
        for (Unsent unsent : sql.list("""
                select id, amount from payment_refund
                where payment_id = ? and case when failed_at is null then reference is null else credit_id is null end
                order by created_at, id
                """, row -> new Unsent(row.getString(1), row.getLong(2)), payment.id)) {
            long covered = Math.min(left, unsent.amount());
            left -= covered;
            if (covered == unsent.amount()) {
                sql.update("delete from payment_refund where id = ?", unsent.id());
            } else if (covered > 0) {
                // The provider may remember the old id's idempotency key with the old amount.
                sql.update(
                        "update payment_refund set id = ?, amount = amount - ?, tries = 0,"
                                + " next_at = case when failed_at is null then created_at end where id = ?",
                        Ids.next("ref"),
                        covered,
                        unsent.id());
            }
        }
        sql.update(
                "insert into payment_refund (id, org_id, payment_id, amount, reference, created_at) values (?, ?, ?, ?, ?, ?)",
                Ids.next("ref"),
                payment.orgId,
                payment.id,
                refund.amount(),
                refund.reference(),
                clock.now());
        payment.refunded = Math.min(payment.amount, payment.refunded + left);
        if (payment.awaitsInvoice()) {
            giveBack(payment);
        } else if (payment.invoiceId != null && left > 0) {
            String note = refund.reference() + ", made at the card provider";
            long rest = invoices.recordRefund(payment.orgId, payment.invoiceId, left, note);
            if (rest > 0) {
                reversals
                        .payment(
                                payment.orgId,
                                payment.invoiceId,
                                refund.reference(),
                                rest,
                                Reversals.Cause.REFUND,
                                "Refund: " + note)
                        .forEach(collections::end);
            }
        }
    }

    /** The money is back in the operator's account and still belongs to the customer, so it becomes credit. */
    private void fail(Payment payment, String refundId, String code) {
        Long amount = sql.first("""
                update payment_refund set failure_code = ?, failed_at = ?, next_at = null
                where id = ? and failed_at is null returning amount
                """, Sql.LONG, code, clock.now(), refundId).orElse(null);
        if (amount == null) {
            return;
        }
        LOG.errorf("refund %s of %s failed: %s", refundId, payment.orgId, code);
        // An upfront payment without an invoice does not fix the organisation's currency.
        if (payment.currency.equals(customers.get(payment.orgId).currency)) {
            payment.refunded = Math.max(0, payment.refunded - amount);
            String creditId = invoices.recordFailedRefund(payment.orgId, payment.invoiceId, amount, refundId);
            sql.update("update payment_refund set credit_id = ? where id = ?", creditId, refundId);
            mails.refundFailed(payment, refundId, amount);
        }
    }
}
