package io.penstock.billing.invoice;

import io.penstock.billing.clock.BillingClock;
import io.penstock.billing.credit.CreditUses;
import io.penstock.billing.credit.CreditView;
import io.penstock.billing.credit.Credits;
import io.penstock.billing.customer.Customer;
import io.penstock.billing.customer.Customers;
import io.penstock.billing.invoice.InvoiceView.Status;
import io.penstock.billing.ledger.Ledger;
import io.penstock.billing.ledger.LedgerAccount;
import io.penstock.billing.mail.Notices;
import io.penstock.billing.money.BillingPeriod;
import io.penstock.billing.money.Money;
import io.penstock.billing.rating.Interval;
import io.penstock.billing.store.Ids;
import io.penstock.support.problem.ProblemException;
import jakarta.enterprise.context.ApplicationScoped;
import jakarta.enterprise.event.Event;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.EnumMap;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;

/**
 * Takes back what staff recorded by mistake and what a card's bank took back, each with one posting. An invoice that the
 * amount paid is open again. Where its total or a credit note rules that out, a new invoice bills the amount. Methods
 * run in the caller's transaction, under the organisation's lock, and a refusal relies on its rollback.
 */
@ApplicationScoped
public class Reversals {
    private final InvoiceStore store;
    private final Customers customers;
    private final Credits credits;
    private final CreditUses uses;
    private final CreditPayments fromCredit;
    private final Issuer issuer;
    private final Ledger ledger;
    private final Notices notices;
    private final BillingClock clock;
    private final Event<InvoiceReopened> reopened;

    /** Why money is taken out of the books. */
    public enum Cause {
        MISTAKE("was recorded by mistake, and we have reversed it"),
        DISPUTE("was taken back by the card's bank after a dispute"),
        REFUND("was returned to your card");

        private final String sentence;

        Cause(String sentence) {
            this.sentence = sentence;
        }
    }

    /** A card payment that got no invoice. {@code creditIds} hold what did not reach the card when it was returned. */
    public record Returned(String orgId, String paymentId, String description, List<String> creditIds) {}

    /** What one reversal has changed so far. */
    private static final class Effects {
        final Map<LedgerAccount, Long> debits = new EnumMap<>(LedgerAccount.class);
        final Set<Invoice> dueAgain = new LinkedHashSet<>();
        final List<Invoice> reopened = new ArrayList<>();
        final Map<Invoice, Long> rebilled = new LinkedHashMap<>();
        final List<Draft.Line> returnedTwice = new ArrayList<>();

        void debit(LedgerAccount account, long amount) {
            debits.merge(account, amount, Long::sum);
        }

        long booked() {
            return debits.values().stream().mapToLong(Long::longValue).sum();
        }
    }

    Reversals(
            InvoiceStore store,
            Customers customers,
            Credits credits,
            CreditUses uses,
            CreditPayments fromCredit,
            Issuer issuer,
            Ledger ledger,
            Notices notices,
            BillingClock clock,
            Event<InvoiceReopened> reopened) {
        this.store = store;
        this.customers = customers;
        this.credits = credits;
        this.uses = uses;
        this.fromCredit = fromCredit;
        this.issuer = issuer;
        this.ledger = ledger;
        this.notices = notices;
        this.clock = clock;
        this.reopened = reopened;
    }

    /**
     * Takes back a payment of an invoice. The invoice's excess goes first, whichever payment caused it, so an invoice
     * that another payment covers stays paid. A refund stands, so the part that was refunded is billed again.
     *
     * @param id of the payment, or of the dispute or refund that took the money
     * @return the ids of the invoices on which more is due now
     */
    public List<String> payment(String orgId, String invoiceId, String id, long amount, Cause cause, String memo) {
        Invoice invoice = store.get(orgId, invoiceId);
        Effects effects = new Effects();
        long left = amount;
        for (String creditId : uses.paidFor(orgId, invoiceId)) {
            left -= withdraw(orgId, creditId, left, effects);
        }
        if (left > 0) {
            boolean isVoid = invoice.status == Status.VOID;
            if (isVoid && cause == Cause.MISTAKE) {
                throw refunded();
            }
            long held = isVoid
                    ? 0
                    : Math.clamp(invoice.amountPaid - uses.paidAfterIssue(invoiceId) - invoice.amountRefunded, 0, left);
            if (held > 0) {
                unpay(invoice, held, effects);
            }
            if (left > held) {
                rebill(invoice, left - held, effects);
            }
        }
        Customer customer = customers.get(orgId);
        post(customer, invoiceId, memo, LedgerAccount.CASH, effects);
        String what = "A payment of " + Money.format(amount, invoice.currency) + " for " + invoice.number;
        finish(customer, id, "Payment reversed", what + " " + cause.sentence, effects);
        return effects.dueAgain.stream().map(due -> due.id).toList();
    }

    /** As {@link #payment}, for one that the books have already returned. What its credits do not hold is billed. */
    public List<String> returnedPayment(Returned payment, String id, long amount, Cause cause, String memo) {
        Effects effects = new Effects();
        long left = amount;
        for (String creditId : payment.creditIds()) {
            left -= withdraw(payment.orgId(), creditId, left, effects);
        }
        if (left > 0) {
            effects.debit(LedgerAccount.CARRIED, left);
            effects.returnedTwice.add(Draft.carried("Returned to you twice: " + payment.description(), left));
        }
        Customer customer = customers.get(payment.orgId());
        post(customer, payment.paymentId(), memo, LedgerAccount.CASH, effects);
        String what = "A payment of " + Money.format(amount, customer.currency) + " (" + payment.description() + ")";
        finish(customer, id, "Payment reversed", what + " " + cause.sentence, effects);
        return effects.dueAgain.stream().map(due -> due.id).toList();
    }

    /** Takes back a grant or a prepayment, approved or not. Reversing it again changes nothing. */
    public void credit(String orgId, String creditId, String note) {
        CreditView credit = credits.view(orgId, creditId);
        if (credit.state().isTakenBack()) {
            return;
        }
        boolean prepaid = switch (credit.origin()) {
            case PREPAYMENT -> true;
            case GOODWILL -> false;
            case OVERPAYMENT ->
                throw ProblemException.conflict("This credit comes from a payment. Reverse that payment instead.");
            case CREDIT_NOTE ->
                throw ProblemException.conflict("This credit comes from a credit note, which cannot be reversed.");
        };
        Effects effects = new Effects();
        long taken = withdraw(orgId, creditId, credit.amount(), effects);
        if (prepaid && taken < credit.amount()) {
            throw refunded();
        }
        if (taken == 0) {
            throw ProblemException.conflict("The credit expired unused, so there is nothing to reverse.");
        }
        if (credit.state() == CreditView.State.GRANTED) {
            Customer customer = customers.get(orgId);
            post(
                    customer,
                    creditId,
                    "Reversed: " + note,
                    prepaid ? LedgerAccount.CASH : LedgerAccount.GOODWILL,
                    effects);
            String kind = prepaid ? "Prepayment" : "Credit";
            String what =
                    "A " + kind.toLowerCase(Locale.ROOT) + " of " + Money.format(credit.amount(), credit.currency());
            finish(customer, creditId, kind + " reversed", what + " " + Cause.MISTAKE.sentence, effects);
        }
    }

    /** Books the return of unspent money, which the caller or staff send. {@code way} is for the mail, as in "to your card". */
    public void refundCredit(String orgId, String creditId, long amount, String note, String way) {
        Customer customer = customers.get(orgId);
        uses.refund(customer, creditId, amount, note);
        List<Invoice> open = store.withStatus(orgId, Status.OPEN);
        if (!open.isEmpty()) {
            throw ProblemException.conflict(open.getFirst().number + " is open. Apply the credit to it first.");
        }
        notices.send(
                orgId,
                Ids.next("refund"),
                "We are refunding your credit",
                "We are returning " + Money.format(amount, customer.currency) + " of unspent credit " + way + ".\n");
    }

    private long withdraw(String orgId, String creditId, long most, Effects effects) {
        CreditUses.Withdrawal withdrawal = uses.withdraw(orgId, creditId, most);
        effects.debit(LedgerAccount.CUSTOMER_CREDIT, withdrawal.unspent());
        for (CreditUses.Use use : withdrawal.uses()) {
            Invoice invoice = store.get(orgId, use.invoiceId());
            if (use.atIssue()) {
                rebill(invoice, use.amount(), effects);
            } else {
                unpay(invoice, use.amount(), effects);
            }
        }
        return withdrawal.total();
    }

    private void unpay(Invoice invoice, long amount, Effects effects) {
        boolean hasCreditNote =
                invoice.status == Status.PAID && (invoice.amountRefunded > 0 || invoice.amountPaid < invoice.total);
        invoice.amountPaid -= amount;
        invoice.amountReversed += amount;
        if (hasCreditNote) {
            rebill(invoice, amount, effects);
            return;
        }
        if (invoice.status == Status.PAID) {
            invoice.status = Status.OPEN;
            invoice.paidAt = null;
            effects.reopened.add(invoice);
        }
        effects.dueAgain.add(invoice);
        effects.debit(LedgerAccount.RECEIVABLE, amount);
    }

    private static void rebill(Invoice invoice, long amount, Effects effects) {
        invoice.amountRebilled += amount;
        effects.rebilled.merge(invoice, amount, Long::sum);
        effects.debit(LedgerAccount.CARRIED, amount);
    }

    private void post(Customer customer, String source, String memo, LedgerAccount from, Effects effects) {
        Map<LedgerAccount, Long> amounts = new EnumMap<>(effects.debits);
        amounts.put(from, -effects.booked());
        ledger.post(customer, source, memo, amounts);
    }

    private void finish(Customer customer, String id, String subject, String what, Effects effects) {
        if (!effects.rebilled.isEmpty() || !effects.returnedTwice.isEmpty()) {
            Invoice invoice = store.get(customer.orgId, billAgain(customer, effects));
            if (invoice.status == Status.OPEN) {
                effects.dueAgain.add(invoice);
                effects.reopened.add(invoice);
            }
        }
        effects.reopened.forEach(invoice -> reopened.fire(new InvoiceReopened(customer.orgId, invoice.id)));
        // This comes after the events, so that dunning knows the grace of every reopened invoice.
        uses.ownMoney(customer.orgId).forEach(creditId -> fromCredit.payOpenInvoices(customer, creditId));
        effects.dueAgain.removeIf(invoice -> invoice.amountDue() == 0);
        StringBuilder text = new StringBuilder(what + ".\n");
        if (!effects.dueAgain.isEmpty()) {
            text.append("\nThese invoices are open now:\n");
            effects.dueAgain.forEach(invoice -> text.append(
                    "  " + invoice.number + "  " + Money.format(invoice.amountDue(), invoice.currency) + "\n"));
            text.append(
                    "\nIf you have paid them, you need not pay again: we confirm each payment when we record it.\n");
        }
        notices.send(customer.orgId, "reversed:" + id, subject, text.toString());
    }

    private String billAgain(Customer customer, Effects effects) {
        List<Invoice> invoices = effects.rebilled.keySet().stream()
                .sorted(Comparator.comparing(invoice -> invoice.number))
                .toList();
        List<Draft.Line> lines = new ArrayList<>();
        for (Invoice invoice : invoices) {
            lines.add(Draft.carried(
                    "Due again for " + invoice.number + " after a reversal", effects.rebilled.get(invoice)));
        }
        lines.addAll(effects.returnedTwice);
        Interval period = invoices.isEmpty()
                ? Interval.of(BillingPeriod.of(clock.now()))
                : new Interval(
                        Collections.min(invoices.stream()
                                .map(invoice -> invoice.periodStart)
                                .toList()),
                        Collections.max(invoices.stream()
                                .map(invoice -> invoice.periodEnd)
                                .toList()));
        return issuer.issueCarried(customer, lines, new Issuer.Occasion(period, clock.now(), false, null, null));
    }

    private static ProblemException refunded() {
        return ProblemException.conflict("A part of this money was refunded, so it cannot be reversed.");
    }
}
