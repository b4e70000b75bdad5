package io.penstock.billing.credit;

import io.penstock.billing.clock.BillingClock;
import io.penstock.billing.customer.Customer;
import io.penstock.billing.ledger.Ledger;
import io.penstock.billing.ledger.LedgerAccount;
import io.penstock.billing.money.Money;
import io.penstock.support.problem.ProblemException;
import io.penstock.support.sql.Sql;
import jakarta.enterprise.context.ApplicationScoped;
import jakarta.persistence.EntityManager;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.function.ToLongFunction;

/** Spends credits on invoices and takes that back. Methods run in the caller's transaction, under the organisation's lock. */
@ApplicationScoped
public class CreditUses {
    private final EntityManager entities;
    private final Sql sql;
    private final Credits credits;
    private final Ledger ledger;
    private final BillingClock clock;

    /** How much one credit can pay of an invoice. */
    public record Share(String creditId, long amount) {}

    /** What a credit paid of an invoice. {@code atIssue} means that it lowered the invoice's total. */
    public record Use(String invoiceId, long amount, boolean atIssue) {}

    /**
     * Where an amount that was taken out of a credit had been.
     *
     * @param unapproved it was waiting for approval, so the ledger does not have it
     * @param unspent it was in the credit balance
     * @param uses it had paid these invoices, which the caller must correct
     */
    public record Withdrawal(long unapproved, long unspent, List<Use> uses) {
        public long total() {
            return unapproved + unspent + uses.stream().mapToLong(Use::amount).sum();
        }
    }

    CreditUses(EntityManager entities, Sql sql, Credits credits, Ledger ledger, BillingClock clock) {
        this.entities = entities;
        this.sql = sql;
        this.credits = credits;
        this.ledger = ledger;
        this.clock = clock;
    }

    /** The credits that have not expired, the soonest to expire first. */
    public List<Share> available(String orgId, Instant at) {
        return credits.usable(orgId, at).stream()
                .map(credit -> new Share(credit.id, credit.remaining))
                .toList();
    }

    /** The ids of the unspent credits that the organisation paid for, oldest first. */
    public List<String> ownMoney(String orgId) {
        return credits.usable(orgId, clock.now()).stream()
                .filter(credit -> credit.origin() == CreditView.Origin.PREPAYMENT
                        || credit.origin() == CreditView.Origin.OVERPAYMENT)
                .map(credit -> credit.id)
                .toList();
    }

    /**
     * As {@link #available(String, Instant)}, after the expired credits that can pay a part of the invoice.
     *
     * @param chargedBefore what the invoice charges, with tax, for the time before an instant
     */
    public List<Share> available(String orgId, Instant at, ToLongFunction<Instant> chargedBefore) {
        List<Share> shares = new ArrayList<>();
        long covered = 0;
        for (Credit credit : credits.usable(orgId, Instant.EPOCH)) {
            long amount = credit.expiredAt(at)
                    ? Math.clamp(chargedBefore.applyAsLong(credit.expiresAt) - covered, 0, credit.remaining)
                    : credit.remaining;
            covered += amount;
            shares.add(new Share(credit.id, amount));
        }
        return shares;
    }

    /** Takes the credit that a new invoice applies. The invoice's posting covers the ledger. */
    public void useAtIssue(String orgId, String invoiceId, long amount, List<Share> shares) {
        long left = amount;
        for (Share share : shares) {
            long taken = Math.min(left, share.amount());
            if (taken > 0) {
                credits.find(orgId, share.creditId()).remaining -= taken;
                left -= taken;
                sql.update("insert into credit_use values (?, ?, ?, ?)", invoiceId, share.creditId(), orgId, taken);
            }
        }
        if (left != 0) {
            throw new IllegalStateException("The credit of " + orgId + " is " + left + " short for " + invoiceId);
        }
    }

    /** Pays up to {@code due} of an issued invoice from one credit, and returns how much. The caller updates the invoice. */
    public long pay(Customer customer, String invoiceId, String creditId, long due) {
        Credit credit = credits.find(customer.orgId, creditId);
        long taken = Math.min(due, credit.remaining);
        if (taken > 0) {
            credit.remaining -= taken;
            sql.update("""
                    insert into credit_payment as p values (?, ?, ?, ?)
                    on conflict (invoice_id, credit_id) do update set amount = p.amount + excluded.amount
                    """, invoiceId, creditId, customer.orgId, taken);
            ledger.transfer(
                    customer,
                    invoiceId,
                    "Paid from credit " + creditId,
                    LedgerAccount.CUSTOMER_CREDIT,
                    LedgerAccount.RECEIVABLE,
                    taken);
        }
        return taken;
    }

    /** The part of an invoice's {@code amountPaid} that came from credit. */
    public long paidAfterIssue(String invoiceId) {
        return sql.one("select coalesce(sum(amount), 0) from credit_payment where invoice_id = ?", Sql.LONG, invoiceId);
    }

    /**
     * Returns to the credits what they paid of a void invoice. They keep their expiry. Credit that was reversed and
     * billed again has no credit to return to, so it becomes a new one.
     *
     * @param applied the invoice's {@code creditsApplied}, which the credit note's posting covers
     */
    public void giveBack(Customer customer, String invoiceId, String number, long applied) {
        String memo = "Credit for void invoice " + number;
        long rebilled = applied - restore("select credit_id, amount from credit_use where invoice_id = ?", invoiceId);
        if (rebilled > 0) {
            entities.persist(credits.create(customer, rebilled, memo));
        }
        long later = restore("delete from credit_payment where invoice_id = ? returning credit_id, amount", invoiceId);
        ledger.transfer(customer, invoiceId, memo, LedgerAccount.RECEIVABLE, LedgerAccount.CUSTOMER_CREDIT, later);
    }

    private long restore(String query, String invoiceId) {
        long total = 0;
        for (Share share : sql.list(query, row -> new Share(row.getString(1), row.getLong(2)), invoiceId)) {
            entities.find(Credit.class, share.creditId()).remaining += share.amount();
            total += share.amount();
        }
        return total;
    }

    /** The ids of the credits that hold money which was paid for this invoice, newest first. */
    public List<String> paidFor(String orgId, String invoiceId) {
        return sql.list(
                "select id from credit where org_id = ? and invoice_id = ? "
                        + "and state in ('GRANTED', 'PENDING_APPROVAL') order by position desc",
                Sql.TEXT,
                orgId,
                invoiceId);
    }

    /**
     * Takes up to {@code most} out of a credit: first what is unspent, then what it paid, newest invoice first. What was
     * refunded or written off stays. A credit that has nothing else left is reversed, and another one gets smaller. The
     * caller posts to the ledger.
     */
    public Withdrawal withdraw(String orgId, String creditId, long most) {
        Credit credit = credits.find(orgId, creditId);
        long unspent = Math.min(most, credit.remaining);
        credit.remaining -= unspent;
        long left = most - unspent;
        long stays = credit.remaining;
        List<Use> taken = new ArrayList<>();
        for (Use use : usesOf(creditId)) {
            long part = Math.min(left, use.amount());
            if (part > 0) {
                lower(creditId, use, part);
                taken.add(new Use(use.invoiceId(), part, use.atIssue()));
            }
            left -= part;
            stays += use.amount() - part;
        }
        boolean waiting = credit.state == CreditView.State.PENDING_APPROVAL;
        Withdrawal withdrawal = waiting ? new Withdrawal(unspent, 0, taken) : new Withdrawal(0, unspent, taken);
        if (stays == 0 && withdrawal.total() > 0) {
            credit.state = waiting ? CreditView.State.REJECTED : CreditView.State.REVERSED;
        } else {
            credit.amount -= withdrawal.total();
        }
        return withdrawal;
    }

    private List<Use> usesOf(String creditId) {
        return sql.list("""
                select invoice_id, u.amount, at_issue from (
                  select invoice_id, amount, true at_issue from credit_use where credit_id = ?1
                  union all
                  select invoice_id, amount, false from credit_payment where credit_id = ?1) u
                join invoice i on i.id = invoice_id where i.status <> 'VOID' order by i.position desc, at_issue
                """, row -> new Use(row.getString(1), row.getLong(2), row.getBoolean(3)), creditId);
    }

    private void lower(String creditId, Use use, long part) {
        String table = use.atIssue() ? "credit_use" : "credit_payment";
        String row = " where invoice_id = ? and credit_id = ?";
        if (part == use.amount()) {
            sql.update("delete from " + table + row, use.invoiceId(), creditId);
        } else {
            sql.update("update " + table + " set amount = amount - ?" + row, part, use.invoiceId(), creditId);
        }
    }

    /** Books the return of unspent money to the organisation. */
    public CreditView refund(Customer customer, String creditId, long amount, String note) {
        Credits.requireAmount(amount);
        Credit credit = credits.find(customer.orgId, creditId);
        if (credit.state != CreditView.State.GRANTED) {
            throw ProblemException.conflict("The credit is reversed or not approved, so it cannot be refunded.");
        }
        if (credit.origin() == CreditView.Origin.GOODWILL) {
            throw ProblemException.conflict(
                    "This credit was given away, so it cannot be refunded. Reverse it instead.");
        }
        long most = Math.clamp(ledger.balance(customer.orgId, LedgerAccount.CASH), 0, credit.remaining);
        if (amount > most) {
            throw ProblemException.invalid(
                    "amount", "at most " + Money.format(most, credit.currency) + ", which was paid and not spent");
        }
        credit.remaining -= amount;
        ledger.transfer(
                customer, credit.id, "Refund: " + note, LedgerAccount.CUSTOMER_CREDIT, LedgerAccount.CASH, amount);
        return credit.view(clock.now());
    }

    /** Books that the card provider has returned up to {@code most} of a credit's unspent money. Returns how much. */
    public long refundedByCard(Customer customer, String creditId, long most, String memo) {
        Credit credit = credits.find(customer.orgId, creditId);
        long taken = credit.state == CreditView.State.GRANTED ? Math.min(most, credit.remaining) : 0;
        credit.remaining -= taken;
        ledger.transfer(customer, credit.id, memo, LedgerAccount.CUSTOMER_CREDIT, LedgerAccount.CASH, taken);
        return taken;
    }
}
