package io.penstock.billing.payment;

import io.penstock.billing.clock.BillingClock;
import io.penstock.billing.credit.BankReferences;
import io.penstock.billing.customer.Customers;
import io.penstock.billing.hold.Hold;
import io.penstock.billing.invoice.InvoiceView;
import io.penstock.billing.invoice.Invoices;
import io.penstock.billing.payment.provider.ChargeResult;
import io.penstock.billing.store.Transactions;
import io.penstock.support.problem.ErrorCode;
import io.penstock.support.problem.ProblemException;
import io.penstock.support.sql.Sql;
import jakarta.enterprise.context.ApplicationScoped;
import jakarta.persistence.EntityManager;
import java.time.Duration;
import java.util.Optional;

/** Starts payments: for an upgrade, for an open invoice, and for a bank transfer that staff have seen. */
@ApplicationScoped
public class Payments {
    /** Bounds the use of our account for testing stolen cards. Cancelled charges do not count. */
    static final int MAX_FAILED_PER_DAY = 10;

    /** The description of an invoice's payment is this and the number. */
    static final String FOR_INVOICE = "Invoice ";

    private final Transactions transactions;
    private final EntityManager entities;
    private final Sql sql;
    private final BillingClock clock;
    private final Customers customers;
    private final Invoices invoices;
    private final Providers providers;
    private final Attempts attempts;
    private final Refunds refunds;
    private final CardCollections collections;
    private final RequestKeys keys;
    private final PaymentMails mails;
    private final Hold hold;
    private final BankReferences references;

    Payments(
            Transactions transactions,
            EntityManager entities,
            Sql sql,
            BillingClock clock,
            Customers customers,
            Invoices invoices,
            Providers providers,
            Attempts attempts,
            Refunds refunds,
            CardCollections collections,
            RequestKeys keys,
            PaymentMails mails,
            Hold hold,
            BankReferences references) {
        this.transactions = transactions;
        this.entities = entities;
        this.sql = sql;
        this.clock = clock;
        this.customers = customers;
        this.invoices = invoices;
        this.providers = providers;
        this.attempts = attempts;
        this.refunds = refunds;
        this.collections = collections;
        this.keys = keys;
        this.mails = mails;
        this.hold = hold;
        this.references = references;
    }

    /**
     * Charges the card on file, in the customer's currency. Call this outside any transaction. A charge with the same
     * description that was never applied is used again, so repeating a broken-off upgrade does not charge twice.
     */
    public UpfrontCharge chargeUpfront(String orgId, String planKey, long amount, String description) {
        if (amount <= 0 || transactions.tenant(orgId, () -> card(orgId)).isEmpty()) {
            return new UpfrontCharge.NotByCard();
        }
        transactions.tenant(orgId, () -> {
            hold.requireCards();
            return null;
        });
        Payment payment = resumeUpfront(orgId, planKey)
                .orElseGet(() -> attempts.advance(
                        orgId, transactions.change(orgId, () -> beginUpfront(orgId, planKey, amount, description))));
        if (payment.state == Payment.State.REQUIRES_ACTION) {
            return new UpfrontCharge.NeedsAuthentication(payment.actionUrl);
        }
        if (ChargeResult.TOO_SMALL.equals(payment.failureCode)) {
            return new UpfrontCharge.NotByCard();
        }
        if (payment.awaitsInvoice()) {
            return new UpfrontCharge.Paid(payment.id);
        }
        if (payment.state == Payment.State.FAILED) {
            return new UpfrontCharge.Refused(PaymentMails.explain(payment.failureCode)
                    + " Enter a card again, or remove it to pay by bank transfer. The plan is unchanged.");
        }
        abandon(payment);
        return new UpfrontCharge.Refused("The card provider did not confirm the payment. The plan is unchanged."
                + " If the card was charged, your next try uses that payment, or the money goes back to the card.");
    }

    /**
     * Looks at a charge that an earlier request left without an outcome. Returns it if it answers this request too: its
     * authentication for the same plan is still open or has failed.
     */
    private Optional<Payment> resumeUpfront(String orgId, String planKey) {
        Payment earlier = transactions
                .tenant(orgId, () -> attempts.unresolved(orgId, null))
                .orElse(null);
        if (earlier == null
                || (earlier.state == Payment.State.PENDING && clock.now().isBefore(earlier.cancelAt))) {
            return Optional.empty();
        }
        boolean resumed = earlier.state == Payment.State.REQUIRES_ACTION && planKey.equals(earlier.planKey);
        if (!resumed) {
            abandon(earlier);
        }
        Payment payment = attempts.advance(orgId, earlier.id);
        boolean declined = payment.state == Payment.State.FAILED && !payment.failureCode.equals("cancelled");
        return resumed && (declined || payment.isUnresolved()) ? Optional.of(payment) : Optional.empty();
    }

    /** The next step cancels the charge unless the money has moved. */
    private void abandon(Payment payment) {
        transactions.change(
                payment.orgId,
                () -> sql.update("update payment set cancel_at = ? where id = ?", clock.now(), payment.id));
    }

    private String beginUpfront(String orgId, String planKey, long amount, String description) {
        String currency = customers.get(orgId).currency;
        for (Payment earlier : attempts.of(orgId, null)) {
            if (earlier.isUnresolved()) {
                throw refused("Another payment for a plan change is in progress. Try again in a few minutes.");
            }
            if (earlier.awaitsInvoice() && earlier.kind == Payment.Kind.UPFRONT) {
                if (earlier.description.equals(description)
                        && earlier.currency.equals(currency)
                        && earlier.amount >= amount) {
                    earlier.nextAt = clock.now().plus(Attempts.APPLY_WITHIN);
                    return earlier.id;
                }
                refunds.giveBack(earlier);
            }
        }
        CardHolder card = usableCard(orgId, currency);
        Payment payment = attempts.begin(orgId, Payment.Kind.UPFRONT, null, amount, currency, description, card);
        payment.planKey = planKey;
        return payment.id;
    }

    /** Books an upfront payment on the upgrade's invoice, in the transaction that changes the plan. */
    public void applyUpfront(String orgId, String paymentId, String invoiceId) {
        transactions.lock(orgId);
        Payment payment = entities.find(Payment.class, paymentId);
        if (!payment.awaitsInvoice() || !payment.currency.equals(customers.get(orgId).currency)) {
            throw ProblemException.conflict("The subscription changed during the payment. Look at it and try again.");
        }
        payment.invoiceId = invoiceId;
        attempts.book(payment);
    }

    /** Charges an invoice with the customer present. A second request joins an attempt that is in progress. */
    Payment pay(String orgId, String invoiceId, String requestKey) {
        String id = transactions.change(orgId, () -> {
            InvoiceView invoice = invoices.view(orgId, invoiceId);
            if (providers.hasCards()) {
                hold.requireCards();
            }
            return keys.once(orgId, "pay " + invoiceId, requestKey, () -> {
                requireDue(invoice);
                return attempts.unresolved(orgId, invoiceId)
                        .orElseGet(() ->
                                begin(orgId, Payment.Kind.CUSTOMER, invoice, usableCard(orgId, invoice.currency())))
                        .id;
            });
        });
        return attempts.advance(orgId, id);
    }

    /** Charges an invoice whose planned time has come. */
    void collect(String orgId, String invoiceId) {
        transactions
                .change(orgId, () -> beginAutomatic(orgId, invoiceId))
                .ifPresent(payment -> attempts.advance(orgId, payment.id));
    }

    private Optional<Payment> beginAutomatic(String orgId, String invoiceId) {
        InvoiceView invoice = invoices.view(orgId, invoiceId);
        CardHolder card = card(orgId).orElse(null);
        if (card == null || invoice.amountDue() <= 0 || !providers.takesCardsIn(invoice.currency())) {
            collections.end(invoiceId);
            return Optional.empty();
        }
        if (!collections.isTaken(invoiceId)
                || attempts.unresolved(orgId, invoiceId).isPresent()) {
            return Optional.empty();
        }
        if (card.blocked) {
            collections.declined(orgId, invoiceId, false);
            mails.notCharged(orgId, invoice);
            return Optional.empty();
        }
        return Optional.of(begin(orgId, Payment.Kind.AUTOMATIC, invoice, card));
    }

    /**
     * Records a bank transfer and returns the payment's id. A null amount means all that is due; more than that
     * becomes credit. The caller holds the organisation's lock.
     */
    public String recordTransfer(String orgId, String invoiceId, Long amount, String reference, String recordedBy) {
        InvoiceView invoice = invoices.view(orgId, invoiceId);
        if (amount == null) {
            requireDue(invoice);
        }
        long received = amount == null ? invoice.amountDue() : amount;
        references.requireNew(orgId, received, reference);
        Payment payment = attempts.begin(
                orgId, Payment.Kind.BANK_TRANSFER, invoiceId, received, invoice.currency(), description(invoice), null);
        payment.reference = reference;
        payment.recordedBy = recordedBy;
        // This provider does no I/O, so it may be called inside the transaction.
        attempts.record(payment, providers.of(payment.kind).advance(payment.toCharge(null, false)));
        return payment.id;
    }

    private Payment begin(String orgId, Payment.Kind kind, InvoiceView invoice, CardHolder card) {
        return attempts.begin(
                orgId, kind, invoice.id(), invoice.amountDue(), invoice.currency(), description(invoice), card);
    }

    private static String description(InvoiceView invoice) {
        return FOR_INVOICE + invoice.number();
    }

    private static void requireDue(InvoiceView invoice) {
        if (invoice.amountDue() <= 0) {
            throw ProblemException.conflict("Nothing is due on " + invoice.number() + ".");
        }
    }

    public boolean takesCardsIn(String currency) {
        return providers.takesCardsIn(currency);
    }

    /** Whether a card is on file that the bank has not declined for good. Runs in the caller's transaction. */
    public boolean hasWorkingCard(String orgId) {
        return card(orgId).filter(card -> !card.blocked).isPresent();
    }

    /** Empty also if the operator has taken Stripe's keys away: the organisation then pays by bank transfer. */
    private Optional<CardHolder> card(String orgId) {
        return Optional.ofNullable(entities.find(CardHolder.class, orgId))
                .filter(holder -> holder.cardId != null && providers.hasCards());
    }

    private CardHolder usableCard(String orgId, String currency) {
        providers.requireCardsIn(currency);
        CardHolder card = card(orgId)
                .orElseThrow(() ->
                        ProblemException.conflict("There is no card on file. Enter one, or pay by bank transfer."));
        if (card.blocked) {
            throw refused(PaymentMails.NEEDS_NEW_CARD);
        }
        long failed = sql.first("""
                        select count(*) from payment
                        where org_id = ? and kind <> 'AUTOMATIC' and failure_code <> 'cancelled' and created_at > ?
                        """, row -> row.getLong(1), orgId, clock.now().minus(Duration.ofDays(1)))
                .orElseThrow();
        if (failed >= MAX_FAILED_PER_DAY) {
            throw ProblemException.of(
                    ErrorCode.RATE_LIMITED,
                    MAX_FAILED_PER_DAY + " card payments failed within a day. Try tomorrow, or pay by bank transfer.");
        }
        return card;
    }

    static ProblemException refused(String detail) {
        return ProblemException.of(ErrorCode.PAYMENT_FAILED, detail);
    }
}
