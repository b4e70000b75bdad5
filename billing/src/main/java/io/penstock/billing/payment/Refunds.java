package io.penstock.billing.payment;

import io.penstock.billing.clock.BillingClock;
import io.penstock.billing.customer.Customers;
import io.penstock.billing.invoice.Invoices;
import io.penstock.billing.invoice.Reversals;
import io.penstock.billing.money.Money;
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
import java.util.Comparator;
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
    private final OtherCurrencies otherCurrencies;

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
            Customers customers,
            OtherCurrencies otherCurrencies) {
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
        this.otherCurrencies = otherCurrencies;
    }

    /**
     * Issues the credit note and spreads the amount over the invoice's payments. Cards come first, so that staff transfer
     * only what they cannot also refund at the provider. Needs the lock.
     */
    public void refund(String orgId, String invoiceId, long amount, String note) {
        invoices.refund(orgId, invoiceId, amount, note);
        long left = amount;
        boolean disputed = false;
        List<Payment> payments = attempts.of(orgId, invoiceId).stream()
                .sorted(Comparator.comparing(payment -> !payment.isByCard()))
                .toList();
        for (Payment payment : payments) {
            long part = Math.min(left, payment.amount - payment.refunded);
            if (payment.state != Payment.State.SUCCEEDED || part == 0) {
                continue;
            }
            if (payment.isHeldByDispute()) {
                disputed = true;
                continue;
            }
            if (payment.isByCard() && !providers.hasCards()) {
                throw ProblemException.conflict("The invoice was paid by card, and Stripe is no longer configured.");
            }
            store(payment, part);
            left -= part;
        }
        if (disputed && left > 0) {
            throw ProblemException.conflict("The card payment is disputed, so the bank already holds the money.");
        }
        if (left > 0 && payments.stream().anyMatch(payment -> payment.isByCard() && payment.refunded > 0)) {
            throw ProblemException.conflict("Stripe has already refunded this part of the card payment.");
        }
    }

    /** Returns unspent credit through the organisation's card charges, first the one that it came from. Needs the lock. */
    public void refundCreditToCard(String orgId, String creditId, long amount, String note) {
        // The refusals of this call come first, and those below roll it back.
        reversals.refundCredit(orgId, creditId, amount, note, "to your card");
        if (!providers.hasCards()) {
            throw ProblemException.conflict("Stripe is not configured. Refund the credit by bank transfer.");
        }
        long left = amount;
        for (String id : sql.list("""
                select p.id from payment p join credit c on c.id = ?2
                where p.org_id = ?1 and p.kind <> 'BANK_TRANSFER' and p.currency = c.currency and p.refunded < p.amount
                  and p.state in ('SUCCEEDED', 'RETURNED')
                order by (p.invoice_id = c.invoice_id
                  or exists (select from payment_refund where payment_id = p.id and credit_id = c.id)) is true desc,
                  p.created_at desc, p.id
                """, Sql.TEXT, orgId, creditId)) {
            Payment payment = entities.find(Payment.class, id);
            if (left > 0 && !payment.awaitsInvoice() && !payment.isHeldByDispute()) {
                long part = Math.min(left, payment.amount - payment.refunded);
                store(payment, part);
                left -= part;
            }
        }
        if (left > 0) {
            throw ProblemException.conflict("At most %s can go back to a card. Refund the rest by bank transfer."
                    .formatted(Money.format(amount - left, customers.get(orgId).currency)));
        }
    }

    /** Returns a payment that has no invoice. It was no revenue, so the ledger needs no credit note for it. */
    void giveBack(Payment payment) {
        invoices.recordReturned(payment.orgId, payment.id, payment.amount, payment.currency);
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
                    Payment payment = entities.find(Payment.class, order.paymentId());
                    fail(payment, refundId, failed.code());
                    otherCurrencies.follow(payment);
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
            otherCurrencies.follow(payment);
            return null;
        });
    }

    /** Books a refund that was made at the provider, as far as staff have not booked the same money. */
    private void adopt(Payment payment, Refunded refund) {
        if (payment.awaitsInvoice()) {
            giveBack(payment);
        }
        long left = coverUnsent(payment, refund.amount());
        sql.update(
                "insert into payment_refund (id, org_id, payment_id, amount, reference, created_at) values (?, ?, ?, ?, ?, ?)",
                Ids.next("ref"),
                payment.orgId,
                payment.id,
                refund.amount(),
                refund.reference(),
                clock.now());
        payment.refunded = Math.min(payment.amount, payment.refunded + left);
        if (left == 0) {
            return;
        }
        String note = refund.reference() + ", made at the card provider";
        long rest =
                payment.invoiceId == null ? left : invoices.recordRefund(payment.orgId, payment.invoiceId, left, note);
        takeBack(payment, refund.reference(), rest, Reversals.Cause.REFUND, "Refund: " + note);
    }

    /** Books that the provider has taken money that the organisation had no claim to, so that it owes the amount. */
    void takeBack(Payment payment, String id, long amount, Reversals.Cause cause, String memo) {
        if (amount == 0 || otherCurrencies.include(payment)) {
            return;
        }
        List<String> due = payment.invoiceId != null
                ? reversals.payment(payment.orgId, payment.invoiceId, id, amount, cause, memo)
                : reversals.returnedPayment(
                        new Reversals.Returned(payment.orgId, payment.id, payment.description, creditsOf(payment)),
                        id,
                        amount,
                        cause,
                        memo);
        // The card's holder has objected to this amount or was given it, so it is charged again only on request.
        due.forEach(collections::end);
    }

    private List<String> creditsOf(Payment payment) {
        return sql.list("""
                select credit_id from payment_refund where payment_id = ?1 and credit_id is not null
                union select credit_id from payment_dispute where payment_id = ?1 and credit_id is not null
                """, Sql.TEXT, payment.id);
    }

    /** Counts money that has reached the card towards the refunds that billing has not sent yet. Returns the rest. */
    long coverUnsent(Payment payment, long amount) {
        long left = amount;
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
        return left;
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
        if (!otherCurrencies.include(payment)) {
            payment.refunded = Math.max(0, payment.refunded - amount);
            String creditId = invoices.recordFailedRefund(payment.orgId, payment.invoiceId, amount, refundId);
            sql.update("update payment_refund set credit_id = ? where id = ?", creditId, refundId);
            mails.refundFailed(payment, refundId, amount);
        }
    }
}
