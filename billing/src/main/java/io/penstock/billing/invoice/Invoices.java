package io.penstock.billing.invoice;

import static io.penstock.billing.ledger.LedgerAccount.CASH;
import static io.penstock.billing.ledger.LedgerAccount.RECEIVABLE;

import io.penstock.billing.clock.BillingClock;
import io.penstock.billing.credit.CreditUses;
import io.penstock.billing.credit.Credits;
import io.penstock.billing.customer.Customer;
import io.penstock.billing.customer.Customers;
import io.penstock.billing.invoice.InvoiceView.Kind;
import io.penstock.billing.invoice.InvoiceView.Status;
import io.penstock.billing.ledger.Ledger;
import io.penstock.billing.money.Money;
import io.penstock.billing.store.Transactions;
import io.penstock.billing.web.Page;
import io.penstock.support.problem.ProblemException;
import jakarta.enterprise.context.ApplicationScoped;
import jakarta.enterprise.event.Event;
import java.util.List;
import java.util.Map;

/** Issued invoices. Methods run in the caller's transaction, and those that write take the organisation's lock. */
@ApplicationScoped
public class Invoices {
    private final Transactions transactions;
    private final InvoiceStore store;
    private final Customers customers;
    private final Corrections corrections;
    private final Credits credits;
    private final CreditUses uses;
    private final CreditPayments fromCredit;
    private final Ledger ledger;
    private final BillingClock clock;
    private final Event<InvoiceSettled> settled;

    Invoices(
            Transactions transactions,
            InvoiceStore store,
            Customers customers,
            Corrections corrections,
            Credits credits,
            CreditUses uses,
            CreditPayments fromCredit,
            Ledger ledger,
            BillingClock clock,
            Event<InvoiceSettled> settled) {
        this.transactions = transactions;
        this.store = store;
        this.customers = customers;
        this.corrections = corrections;
        this.credits = credits;
        this.uses = uses;
        this.fromCredit = fromCredit;
        this.ledger = ledger;
        this.clock = clock;
        this.settled = settled;
    }

    /** With its lines. Fails with 404 unless it is the organisation's. */
    public InvoiceView view(String orgId, String invoiceId) {
        return view(store.get(orgId, invoiceId));
    }

    private InvoiceView view(Invoice invoice) {
        return InvoiceView.of(invoice, store.lines(invoice));
    }

    /** Newest first, without lines. {@code cursor} is null for the first page. */
    public Page<InvoiceView> list(String orgId, String cursor, int limit) {
        return Page.of(withoutLines(store.page(orgId, cursor, limit + 1)), limit, InvoiceView::id);
    }

    /** The open invoices, oldest first, without lines. */
    public List<InvoiceView> unpaid(String orgId) {
        return withoutLines(store.withStatus(orgId, Status.OPEN));
    }

    public long balanceDue(String orgId) {
        return unpaid(orgId).stream().mapToLong(InvoiceView::amountDue).sum();
    }

    private static List<InvoiceView> withoutLines(List<Invoice> invoices) {
        return invoices.stream().map(invoice -> InvoiceView.of(invoice, null)).toList();
    }

    /** Books money that a provider has confirmed. */
    public InvoiceView recordPayment(String orgId, String invoiceId, long amount, String reference) {
        return recordPayment(orgId, invoiceId, amount, reference, null);
    }

    /**
     * Books money that has arrived. What the invoice does not need, because it is paid, void or for less, becomes
     * credit and pays other open invoices. Each call is another payment.
     *
     * @param recordedBy the staff member who typed the amount, or null. A large excess then waits for approval.
     */
    public InvoiceView recordPayment(String orgId, String invoiceId, long amount, String reference, String recordedBy) {
        Credits.requireAmount(amount);
        transactions.lock(orgId);
        Customer customer = customers.get(orgId);
        Invoice invoice = store.get(orgId, invoiceId);
        if (invoice.kind == Kind.CREDIT_NOTE) {
            throw ProblemException.conflict(invoice.number + " is a credit note and cannot be paid.");
        }
        long needed = Math.min(amount, invoice.amountDue());
        long excess = amount - needed;
        boolean held = recordedBy != null && credits.needsApproval(excess, invoice.currency);
        ledger.transfer(customer, invoice.id, "Payment " + reference, CASH, RECEIVABLE, held ? needed : amount);
        boolean paid = invoice.pay(needed, clock.now());
        String reason = "Overpayment of " + invoice.number;
        if (held) {
            credits.holdOverpayment(customer, excess, reason, invoice.id, recordedBy);
        } else if (excess > 0) {
            fromCredit.payOpenInvoices(customer, credits.deposit(customer, excess, reason, invoice.id));
        }
        if (paid) {
            settled.fire(new InvoiceSettled(orgId, invoice.id));
        }
        return view(invoice);
    }

    /**
     * Cancels an open invoice with a credit note. Its charges are not billed again. Credit that it used returns, and a
     * part payment becomes credit. Voiding a void invoice changes nothing.
     */
    public InvoiceView voidInvoice(String orgId, String invoiceId, String note) {
        transactions.lock(orgId);
        Invoice invoice = store.get(orgId, invoiceId);
        if (invoice.status == Status.PAID) {
            throw ProblemException.conflict(
                    invoice.number + " is not open and cannot be voided. Refund a paid invoice instead.");
        }
        if (invoice.status == Status.OPEN) {
            corrections.cancel(customers.get(orgId), invoice, note);
        }
        return view(invoice);
    }

    /** Settles an open invoice with a credit note that moves what is due to the next invoice. */
    public void carryForward(String orgId, String invoiceId) {
        transactions.lock(orgId);
        Invoice invoice = store.get(orgId, invoiceId);
        if (invoice.amountDue() > 0) {
            corrections.carryForward(customers.get(orgId), invoice);
        }
    }

    /** Issues a credit note for money that goes back to the customer. The caller sends the money. */
    public InvoiceView refund(String orgId, String invoiceId, long amount, String note) {
        Credits.requireAmount(amount);
        transactions.lock(orgId);
        Invoice invoice = store.get(orgId, invoiceId);
        long refundable = refundable(invoice);
        if (amount > refundable) {
            throw ProblemException.invalid(
                    "amount",
                    invoice.status == Status.PAID
                            ? "at most " + Money.format(refundable, invoice.currency)
                                    + ", which was paid and not yet refunded"
                            : "only a paid invoice can be refunded");
        }
        corrections.refund(customers.get(orgId), invoice, amount, note);
        return view(invoice);
    }

    private long refundable(Invoice invoice) {
        return invoice.status == Status.PAID
                ? invoice.amountPaid - uses.paidAfterIssue(invoice.id) - invoice.amountRefunded
                : 0;
    }

    /**
     * Books money that has already gone back to the card. It comes out of the invoice's unspent excess first, and then
     * gets a credit note. Returns the rest, which the caller must reverse. The caller holds the organisation's lock.
     */
    public long recordRefund(String orgId, String invoiceId, long amount, String note) {
        Customer customer = customers.get(orgId);
        Invoice invoice = store.get(orgId, invoiceId);
        long left = amount;
        for (String creditId : uses.paidFor(orgId, invoiceId)) {
            left -= uses.refundedByCard(customer, creditId, left, "Refund: " + note);
        }
        long credited = Math.clamp(refundable(invoice), 0, left);
        if (credited > 0) {
            corrections.refund(customer, invoice, credited, note);
        }
        return left - credited;
    }

    /**
     * Keeps the money of a failed refund as credit, which pays open invoices. Returns the credit's id. The caller holds
     * the organisation's lock.
     *
     * @param invoiceId null for a payment that never had an invoice
     */
    public String recordFailedRefund(String orgId, String invoiceId, long amount, String refundId) {
        String source = invoiceId == null ? refundId : invoiceId;
        return keep(
                orgId,
                source,
                amount,
                "Refund " + refundId + " failed",
                "A refund that did not reach the card",
                invoiceId);
    }

    /** As {@link #recordFailedRefund}, for money that a card's bank has given back after a lost dispute. */
    public String recordWithoutInvoice(String orgId, String paymentId, long amount, String reference) {
        return keep(orgId, paymentId, amount, "Payment " + reference, "A card payment without an invoice", null);
    }

    private String keep(String orgId, String source, long amount, String memo, String reason, String invoiceId) {
        Customer customer = customers.get(orgId);
        ledger.transfer(customer, source, memo, CASH, RECEIVABLE, amount);
        String creditId = credits.deposit(customer, amount, reason, invoiceId);
        fromCredit.payOpenInvoices(customer, creditId);
        return creditId;
    }

    /** Books a card payment that got no invoice, and its return. The caller holds the organisation's lock. */
    public void recordReturned(String orgId, String paymentId, long amount, String currency) {
        String memo = "Payment " + paymentId;
        ledger.post(orgId, currency, paymentId, memo, Map.of(CASH, amount, RECEIVABLE, -amount));
        ledger.post(orgId, currency, paymentId, memo + " returned", Map.of(RECEIVABLE, amount, CASH, -amount));
    }
}
