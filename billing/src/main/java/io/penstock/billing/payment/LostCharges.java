package io.penstock.billing.payment;

import io.penstock.billing.clock.BillingClock;
import io.penstock.billing.invoice.InvoiceIssued;
import io.penstock.billing.invoice.InvoiceView;
import io.penstock.billing.invoice.Invoices;
import io.penstock.billing.payment.provider.CardProvider.Charged;
import io.penstock.billing.payment.provider.Charge;
import io.penstock.billing.payment.provider.ChargeResult;
import io.penstock.billing.payment.provider.ProviderException;
import io.penstock.billing.store.Ids;
import io.penstock.billing.store.Transactions;
import io.penstock.support.sql.Sql;
import jakarta.annotation.Priority;
import jakarta.enterprise.context.ApplicationScoped;
import jakarta.enterprise.event.Observes;
import jakarta.persistence.EntityManager;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/**
 * Books the card charges that were made after the backup from which the database was restored. A charge for an invoice
 * that the backup lacks waits for that invoice to be issued again, and goes back to the card if none comes.
 */
@ApplicationScoped
public class LostCharges {
    private static final Duration WAIT_FOR_INVOICE = Duration.ofDays(7);

    private final Transactions transactions;
    private final EntityManager entities;
    private final Sql sql;
    private final BillingClock clock;
    private final Providers providers;
    private final Attempts attempts;
    private final Invoices invoices;
    private final ChargeWitness witness;

    LostCharges(
            Transactions transactions,
            EntityManager entities,
            Sql sql,
            BillingClock clock,
            Providers providers,
            Attempts attempts,
            Invoices invoices,
            ChargeWitness witness) {
        this.transactions = transactions;
        this.entities = entities;
        this.sql = sql;
        this.clock = clock;
        this.providers = providers;
        this.attempts = attempts;
        this.invoices = invoices;
        this.witness = witness;
    }

    /**
     * Call this outside any transaction; it may be repeated. Returns a line for each charge of an organisation that
     * billing does not have, or empty if there is no provider to ask.
     *
     * @throws ProviderException if the provider does not answer, or a charge has no outcome yet
     */
    public Optional<List<String>> recover(Instant since) {
        if (!providers.hasCards()) {
            return Optional.empty();
        }
        List<String> unplaced = new ArrayList<>();
        for (Charged found : providers.cards().chargesSince(since)) {
            Charge charge = found.charge();
            if (transactions.worker(() -> isKnown(charge))) {
                continue;
            }
            Optional<String> orgId = witness.organisationOf(charge);
            if (orgId.isPresent() && (found.succeeded() || succeedsBeforeItIsCancelled(charge))) {
                transactions.change(orgId.get(), () -> book(orgId.get(), found));
            } else if (orgId.isEmpty() && found.succeeded()) {
                unplaced.add(ChargeWitness.describe(charge));
            }
        }
        return Optional.of(unplaced);
    }

    private boolean isKnown(Charge charge) {
        return sql.exists("select from payment where reference = ? and kind <> 'BANK_TRANSFER'", charge.reference());
    }

    private boolean succeedsBeforeItIsCancelled(Charge charge) {
        ChargeResult result = providers.cards().advance(charge);
        if (result instanceof ChargeResult.Unknown unknown) {
            throw new ProviderException(charge.reference() + " has no outcome yet: " + unknown.cause());
        }
        return result instanceof ChargeResult.Succeeded;
    }

    /** Returns false if another process has booked it. */
    private boolean book(String orgId, Charged found) {
        Charge charge = found.charge();
        if (isKnown(charge)) {
            return false;
        }
        Payment payment = entities.find(Payment.class, charge.id());
        if (payment == null || !payment.isUnresolved()) {
            payment = store(orgId, found);
        }
        payment.reference = charge.reference();
        attempts.record(payment, new ChargeResult.Succeeded());
        if (payment.invoiceId == null) {
            payment.nextAt = clock.now().plus(WAIT_FOR_INVOICE);
        }
        return true;
    }

    private Payment store(String orgId, Charged found) {
        Charge charge = found.charge();
        String invoiceId = sql.first(
                        "select id from invoice where org_id = ? and ? || number = ? and currency = ?",
                        Sql.TEXT,
                        orgId,
                        Payments.FOR_INVOICE,
                        charge.description(),
                        charge.currency())
                .or(() -> reissued(orgId, found))
                .orElse(null);
        Payment payment = new Payment();
        payment.id = Ids.next("pay");
        payment.orgId = orgId;
        payment.kind =
                charge.description().startsWith(Payments.FOR_INVOICE) ? Payment.Kind.AUTOMATIC : Payment.Kind.UPFRONT;
        payment.state = Payment.State.SUCCEEDED;
        payment.invoiceId = invoiceId;
        payment.amount = charge.amount();
        payment.currency = charge.currency();
        payment.description = charge.description();
        payment.providerCustomer = charge.customer();
        payment.cardId = charge.card();
        payment.createdAt = found.createdAt();
        payment.cancelAt = found.createdAt();
        entities.persist(payment);
        return payment;
    }

    /** Billing may have issued the lost invoice again before it learnt of the restore. */
    private Optional<String> reissued(String orgId, Charged found) {
        Charge charge = found.charge();
        if (!charge.description().startsWith(Payments.FOR_INVOICE)) {
            return Optional.empty();
        }
        return sql.first("""
                select id from invoice where org_id = ? and status = 'OPEN' and currency = ? and issued_at >= ?
                order by amount_due = ? desc, position limit 1
                """, Sql.TEXT, orgId, charge.currency(), found.createdAt(), charge.amount());
    }

    /** Runs after the other observers, because it may settle the invoice that they are told about. */
    void issued(@Observes @Priority(Integer.MAX_VALUE) InvoiceIssued event) {
        for (Payment payment : attempts.of(event.orgId(), null)) {
            if (payment.awaitsReissue()) {
                InvoiceView invoice = invoices.view(event.orgId(), event.invoiceId());
                if (invoice.amountDue() > 0 && invoice.currency().equals(payment.currency)) {
                    payment.invoiceId = invoice.id();
                    attempts.book(payment);
                }
            }
        }
    }
}
