package io.penstock.billing.payment;

import io.penstock.billing.clock.BillingClock;
import io.penstock.billing.invoice.Invoices;
import io.penstock.billing.payment.provider.Charge;
import io.penstock.billing.payment.provider.ChargeResult;
import io.penstock.billing.payment.provider.ChargeResult.Failure;
import io.penstock.billing.payment.provider.ProviderException;
import io.penstock.billing.store.Ids;
import io.penstock.billing.store.Transactions;
import jakarta.enterprise.context.ApplicationScoped;
import jakarta.persistence.EntityManager;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import org.jboss.logging.Logger;

/** Stores payments and takes them to an outcome. The provider is called only between transactions. */
@ApplicationScoped
class Attempts {
    private static final Logger LOG = Logger.getLogger(Attempts.class);

    /** Prepare, confirm, and two chances to resolve a lost answer while the caller waits. */
    private static final int MAX_STEPS = 4;

    /** How long background work leaves a new payment to the request that made it. */
    private static final Duration LEASE = Duration.ofMinutes(1);

    private static final Duration CANCEL_AFTER = Duration.ofHours(1);
    private static final Duration CANCEL_UPFRONT_AFTER = Duration.ofMinutes(2);
    private static final Duration AUTHENTICATE_UPFRONT_WITHIN = Duration.ofMinutes(30);

    /** How long a successful upfront payment waits for its invoice before it is returned. */
    static final Duration APPLY_WITHIN = Duration.ofMinutes(10);

    private final Transactions transactions;
    private final EntityManager entities;
    private final BillingClock clock;
    private final Providers providers;
    private final Invoices invoices;
    private final CardCollections collections;
    private final PaymentMails mails;
    private final ChargeWitness witness;
    private final Cards cards;

    private record Step(Payment payment, Charge charge) {}

    Attempts(
            Transactions transactions,
            EntityManager entities,
            BillingClock clock,
            Providers providers,
            Invoices invoices,
            CardCollections collections,
            PaymentMails mails,
            ChargeWitness witness,
            Cards cards) {
        this.transactions = transactions;
        this.entities = entities;
        this.clock = clock;
        this.providers = providers;
        this.invoices = invoices;
        this.collections = collections;
        this.mails = mails;
        this.witness = witness;
        this.cards = cards;
    }

    /** Stores a new payment. {@code card} is null for a bank transfer. */
    Payment begin(
            String orgId,
            Payment.Kind kind,
            String invoiceId,
            long amount,
            String currency,
            String description,
            CardHolder card) {
        Payment payment = new Payment();
        payment.id = Ids.next("pay");
        payment.orgId = orgId;
        payment.kind = kind;
        payment.invoiceId = invoiceId;
        payment.amount = amount;
        payment.currency = currency;
        payment.description = description;
        payment.providerCustomer = card == null ? null : card.providerCustomer;
        payment.cardId = card == null ? null : card.cardId;
        payment.createdAt = clock.now();
        payment.cancelAt = payment.createdAt.plus(kind == Payment.Kind.UPFRONT ? CANCEL_UPFRONT_AFTER : CANCEL_AFTER);
        payment.nextAt = payment.createdAt.plus(LEASE);
        entities.persist(payment);
        return payment;
    }

    /** The payments of an invoice, or with null those that have no invoice, oldest first. */
    List<Payment> of(String orgId, String invoiceId) {
        return entities.createQuery(
                        "from Payment where orgId = ?1 and coalesce(invoiceId, '') = ?2 order by createdAt, id",
                        Payment.class)
                .setParameter(1, orgId)
                .setParameter(2, Objects.toString(invoiceId, ""))
                .getResultList();
    }

    Optional<Payment> unresolved(String orgId, String invoiceId) {
        return of(orgId, invoiceId).stream().filter(Payment::isUnresolved).findFirst();
    }

    /** Takes the payment as far as it goes now and returns it. Call this outside any transaction. */
    Payment advance(String orgId, String paymentId) {
        Instant answerBy = clock.now().plusSeconds(5);
        for (int i = 1; ; i++) {
            Step step = transactions.tenant(orgId, () -> nextStep(paymentId));
            if (step.charge() == null) {
                return step.payment();
            }
            ChargeResult result = ask(step);
            Payment payment = transactions.change(orgId, () -> {
                Payment current = entities.find(Payment.class, paymentId);
                // Another process may have moved the payment on during the call.
                if (current.isUnresolved()
                        && Objects.equals(current.reference, step.charge().reference())) {
                    record(current, result);
                }
                return current;
            });
            boolean again = result instanceof ChargeResult.Prepared
                    || (result instanceof ChargeResult.Unknown
                            && i < MAX_STEPS
                            && clock.now().isBefore(answerBy));
            if (!again) {
                return payment;
            }
        }
    }

    private ChargeResult ask(Step step) {
        Charge charge = step.charge();
        String orgId = step.payment().orgId;
        ChargeResult cancelled = new ChargeResult.Failed(Failure.CANCELLED, "cancelled");
        try {
            if (charge.reference() == null && !charge.cancel() && !witness.allowsCharging(orgId, charge.customer())) {
                return cancelled;
            }
            ChargeResult result = providers.of(step.payment().kind).advance(charge);
            if (result instanceof ChargeResult.Failed failed && failed.code().equals(ChargeResult.CARD_REMOVED)) {
                cards.readCard(orgId, charge.card());
                return cancelled;
            }
            return result;
        } catch (ProviderException failed) {
            return new ChargeResult.Unknown(failed.getMessage());
        }
    }

    private Step nextStep(String paymentId) {
        Payment payment = entities.find(Payment.class, paymentId);
        if (!payment.isUnresolved()) {
            return new Step(payment, null);
        }
        boolean cancel = !clock.now().isBefore(payment.cancelAt)
                || !payment.cardId.equals(entities.find(CardHolder.class, payment.orgId).cardId)
                || (payment.invoiceId != null
                        && invoices.view(payment.orgId, payment.invoiceId).amountDue() < payment.amount);
        return new Step(payment, payment.toCharge(returnUrl(payment), cancel));
    }

    /** Null if the customer is not present. */
    private String returnUrl(Payment payment) {
        if (payment.planKey != null) {
            return mails.planPage(payment.orgId) + "?finish=" + payment.planKey;
        }
        return payment.kind == Payment.Kind.CUSTOMER ? mails.invoicePage(payment.orgId, payment.invoiceId) : null;
    }

    /** Applies the provider's answer, under the organisation's lock. */
    void record(Payment payment, ChargeResult result) {
        switch (result) {
            case ChargeResult.Prepared prepared -> payment.reference = prepared.reference();
            case ChargeResult.RequiresAction action -> {
                if (payment.kind == Payment.Kind.UPFRONT && payment.state == Payment.State.PENDING) {
                    payment.cancelAt = payment.createdAt.plus(AUTHENTICATE_UPFRONT_WITHIN);
                }
                payment.state = Payment.State.REQUIRES_ACTION;
                payment.actionUrl = action.url();
            }
            case ChargeResult.Succeeded _ -> {
                payment.state = Payment.State.SUCCEEDED;
                payment.actionUrl = null;
                payment.nextAt = clock.now().plus(APPLY_WITHIN);
                if (payment.invoiceId != null) {
                    book(payment);
                }
            }
            case ChargeResult.Failed failed -> fail(payment, failed);
            case ChargeResult.Unknown unknown -> {
                LOG.warnf("payment %s of %s has no outcome yet: %s", payment.id, payment.orgId, unknown.cause());
                if (payment.kind == Payment.Kind.AUTOMATIC) {
                    collections.stalled(payment.orgId, payment.invoiceId);
                } else if (payment.invoiceId != null) {
                    collections.providerFailed(payment.orgId);
                }
            }
        }
    }

    /** Books a successful payment on its invoice. */
    void book(Payment payment) {
        payment.nextAt = null;
        mails.received(payment, invoices.view(payment.orgId, payment.invoiceId));
        invoices.recordPayment(payment.orgId, payment.invoiceId, payment.amount, payment.id, payment.recordedBy);
    }

    private void fail(Payment payment, ChargeResult.Failed failed) {
        payment.state = Payment.State.FAILED;
        payment.failureCode = failed.code();
        payment.actionUrl = null;
        payment.nextAt = null;
        if (failed.failure() == Failure.CANCELLED) {
            return;
        }
        if (failed.code().equals(ChargeResult.TOO_SMALL)) {
            if (payment.invoiceId != null) {
                invoices.carryForward(payment.orgId, payment.invoiceId);
            }
            return;
        }
        CardHolder holder = entities.find(CardHolder.class, payment.orgId);
        if (!payment.cardId.equals(holder.cardId)) {
            return;
        }
        holder.blocked |= failed.failure() == Failure.HARD_DECLINE;
        if (payment.kind != Payment.Kind.AUTOMATIC
                || invoices.view(payment.orgId, payment.invoiceId).amountDue() == 0) {
            return;
        }
        Instant retryAt =
                collections.declined(payment.orgId, payment.invoiceId, failed.failure() == Failure.SOFT_DECLINE);
        if (failed.failure() == Failure.AUTHENTICATION_REQUIRED) {
            mails.authenticationRequired(payment);
        } else {
            mails.declined(payment, retryAt);
        }
    }
}
