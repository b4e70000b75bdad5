package io.penstock.billing.credit;

import static io.penstock.billing.ledger.LedgerAccount.CUSTOMER_CREDIT;
import static io.penstock.billing.ledger.LedgerAccount.GOODWILL;

import io.penstock.billing.catalog.Catalog;
import io.penstock.billing.clock.BillingClock;
import io.penstock.billing.credit.CreditView.State;
import io.penstock.billing.customer.Customer;
import io.penstock.billing.customer.Customers;
import io.penstock.billing.ledger.Ledger;
import io.penstock.billing.ledger.LedgerAccount;
import io.penstock.billing.mail.Notices;
import io.penstock.billing.money.Money;
import io.penstock.billing.store.Ids;
import io.penstock.billing.store.Transactions;
import io.penstock.billing.web.Page;
import io.penstock.billing.web.Texts;
import io.penstock.support.problem.ErrorCode;
import io.penstock.support.problem.ProblemException;
import io.penstock.support.sql.Sql;
import io.quarkus.scheduler.Scheduled;
import jakarta.enterprise.context.ApplicationScoped;
import jakarta.enterprise.event.Event;
import jakarta.persistence.EntityManager;
import java.time.Instant;
import java.util.List;
import java.util.Map;

/**
 * An organisation's credit balance. {@link CreditUses} spends it. Methods run
 * in the caller's transaction unless they say otherwise.
 */
@ApplicationScoped
public class Credits {
    /** The largest credit or payment, in minor units. */
    public static final long MAX_AMOUNT = 1_000_000_000_000L;

    private static final int MAX_REASON_LENGTH = 200;
    private static final int MAX_EXPIRIES_PER_ROUND = 1_000;
    private static final Instant LATEST_EXPIRY = Instant.parse("9999-01-01T00:00:00Z");

    private final Transactions transactions;
    private final EntityManager entities;
    private final Sql sql;
    private final Customers customers;
    private final Catalog catalog;
    private final Ledger ledger;
    private final BillingClock clock;
    private final Notices notices;
    private final Event<MoneyCredited> credited;
    private final BankReferences references;

    Credits(
            Transactions transactions,
            EntityManager entities,
            Sql sql,
            Customers customers,
            Catalog catalog,
            Ledger ledger,
            BillingClock clock,
            Notices notices,
            Event<MoneyCredited> credited,
            BankReferences references) {
        this.transactions = transactions;
        this.entities = entities;
        this.sql = sql;
        this.customers = customers;
        this.catalog = catalog;
        this.ledger = ledger;
        this.clock = clock;
        this.notices = notices;
        this.credited = credited;
        this.references = references;
    }

    /** Gives credit away. Above the catalogue's threshold it waits for {@link #approve}. {@code expiresAt} may be null. */
    public CreditView grant(String orgId, long amount, String reason, Instant expiresAt, String grantedBy) {
        return add(orgId, amount, reason, expiresAt, grantedBy, false);
    }

    /** Records a bank transfer that has no invoice yet. It needs approval as a grant does. */
    public CreditView prepay(String orgId, long amount, String reason, String recordedBy) {
        return add(orgId, amount, reason, null, recordedBy, true);
    }

    private CreditView add(
            String orgId, long amount, String reason, Instant expiresAt, String grantedBy, boolean prepaid) {
        requireAmount(amount);
        if (expiresAt != null && (!expiresAt.isAfter(clock.now()) || expiresAt.isAfter(LATEST_EXPIRY))) {
            throw ProblemException.invalid(
                    "expires_at", "a time in the future, or null for a credit that does not expire");
        }
        transactions.lock(orgId);
        Customer customer = customers.get(orgId);
        Credit credit = create(customer, amount, Texts.requiredLine("reason", reason, MAX_REASON_LENGTH));
        if (prepaid) {
            references.requireNew(orgId, amount, credit.reason);
        }
        credit.expiresAt = expiresAt;
        credit.grantedBy = grantedBy;
        credit.prepaid = prepaid;
        credit.state = needsApproval(amount, customer.currency) ? State.PENDING_APPROVAL : State.GRANTED;
        entities.persist(credit);
        if (credit.state == State.GRANTED) {
            book(customer, credit);
        }
        return credit.view(clock.now());
    }

    /** Approving a granted credit again changes nothing. */
    public CreditView approve(String orgId, String creditId, String approvedBy) {
        transactions.lock(orgId);
        Credit credit = find(orgId, creditId);
        if (credit.state.isTakenBack()) {
            throw ProblemException.conflict("The credit was taken back and cannot be approved.");
        }
        if (credit.state == State.PENDING_APPROVAL) {
            if (approvedBy.equals(credit.grantedBy)) {
                throw ProblemException.conflict("You granted this credit, so another staff member must approve it.");
            }
            if (credit.expiredAt(clock.now())) {
                throw ProblemException.conflict("The credit has expired. Grant a new one.");
            }
            credit.state = State.GRANTED;
            credit.approvedBy = approvedBy;
            book(customers.get(orgId), credit);
        }
        return credit.view(clock.now());
    }

    private void book(Customer customer, Credit credit) {
        LedgerAccount from = credit.prepaid ? LedgerAccount.CASH : GOODWILL;
        ledger.transfer(customer, credit.id, credit.reason, from, CUSTOMER_CREDIT, credit.amount);
        if (credit.origin() == CreditView.Origin.PREPAYMENT) {
            String use = customer.closed
                    ? "It pays your open invoices."
                    : "It pays your open invoices first, and then the next ones. If it is for a new plan, choose that"
                            + " plan now:\n\n" + notices.link("/orgs/" + credit.orgId + "/billing/plan");
            notices.send(
                    credit.orgId,
                    "payment-received:" + credit.id,
                    "Payment received in advance",
                    "We received " + Money.format(credit.amount, credit.currency) + ". " + use + "\n");
        }
        if (credit.prepaid) {
            credited.fire(new MoneyCredited(credit.orgId, credit.id));
        }
    }

    /** Whether a second staff member must approve a credit of this amount. */
    public boolean needsApproval(long amount, String currency) {
        return amount > catalog.current().terms(currency).creditApprovalThreshold();
    }

    public static void requireAmount(long amount) {
        if (amount < 1 || amount > MAX_AMOUNT) {
            throw ProblemException.invalid("amount", "1 to " + MAX_AMOUNT + ", in the currency's minor unit");
        }
    }

    /**
     * Moves an amount from the receivable into credit that never expires, and returns the credit's id. The caller holds
     * the organisation's lock.
     *
     * @param paidFor the id of the invoice that the money was paid for; null for the amount of a credit note
     */
    public String deposit(Customer customer, long amount, String reason, String paidFor) {
        Credit credit = create(customer, amount, reason);
        credit.invoiceId = paidFor;
        entities.persist(credit);
        ledger.transfer(customer, credit.id, reason, LedgerAccount.RECEIVABLE, CUSTOMER_CREDIT, amount);
        return credit.id;
    }

    /** Keeps an overpayment out of the ledger until a second staff member approves it. */
    public void holdOverpayment(Customer customer, long amount, String reason, String paidFor, String recordedBy) {
        Credit credit = create(customer, amount, reason);
        credit.state = State.PENDING_APPROVAL;
        credit.invoiceId = paidFor;
        credit.prepaid = true;
        credit.grantedBy = recordedBy;
        entities.persist(credit);
    }

    Credit create(Customer customer, long amount, String reason) {
        customer.currencyFixed = true;
        Credit credit = new Credit();
        credit.id = Ids.next("cred");
        credit.orgId = customer.orgId;
        credit.state = State.GRANTED;
        credit.currency = customer.currency;
        credit.amount = amount;
        credit.remaining = amount;
        credit.reason = reason;
        credit.createdAt = clock.now();
        return credit;
    }

    public CreditView view(String orgId, String creditId) {
        return find(orgId, creditId).view(clock.now());
    }

    Credit find(String orgId, String creditId) {
        Credit credit = entities.find(Credit.class, creditId);
        if (credit == null || !credit.orgId.equals(orgId)) {
            throw ProblemException.of(ErrorCode.NOT_FOUND, "There is no such credit.");
        }
        return credit;
    }

    public long balance(String orgId) {
        return balance(orgId, clock.now());
    }

    public long balance(String orgId, Instant at) {
        return usable(orgId, at).stream().mapToLong(credit -> credit.remaining).sum();
    }

    /** The soonest to expire first. */
    List<Credit> usable(String orgId, Instant at) {
        return entities.createQuery("""
                        from Credit c where c.orgId = ?1 and c.state = ?2 and c.remaining > 0
                        and (c.expiresAt is null or c.expiresAt > ?3) order by c.expiresAt nulls last, c.position
                        """, Credit.class)
                .setParameter(1, orgId)
                .setParameter(2, State.GRANTED)
                .setParameter(3, at)
                .getResultList();
    }

    /** Newest first. {@code cursor} is null for the first page. */
    public Page<CreditView> list(String orgId, boolean withPending, String cursor, int limit) {
        Instant now = clock.now();
        List<CreditView> rows = entities
                .createQuery("""
                        from Credit c where c.orgId = ?1 and c.state in ?2
                        and c.position < coalesce((select p.position from Credit p where p.id = ?3), ?4)
                        order by c.position desc
                        """, Credit.class)
                .setParameter(1, orgId)
                .setParameter(2, withPending ? List.of(State.values()) : List.of(State.GRANTED))
                .setParameter(3, cursor == null ? "" : cursor)
                .setParameter(4, Long.MAX_VALUE)
                .setMaxResults(limit + 1)
                .getResultList()
                .stream()
                .map(credit -> credit.view(now))
                .toList();
        return Page.of(rows, limit, CreditView::id);
    }

    /** A credit that waits for a second staff member. {@code recordedBy} is the id of the first. */
    public record Pending(String orgId, String tenantName, String recordedBy, CreditView credit) {}

    /** Those of all organisations that can still be approved, newest first. Needs a worker's transaction. */
    public Page<Pending> pending(String cursor, int limit) {
        Instant now = clock.now();
        List<Pending> rows = sql.list("""
                        select id from credit where state = 'PENDING_APPROVAL' and (expires_at is null or expires_at > ?1)
                        and (?2::text is null or position < (select position from credit where id = ?2))
                        order by position desc limit ?3
                        """, Sql.TEXT, now, cursor, limit + 1).stream()
                .map(id -> entities.find(Credit.class, id))
                .map(credit ->
                        new Pending(credit.orgId, customers.get(credit.orgId).name, credit.grantedBy, credit.view(now)))
                .toList();
        return Page.of(rows, limit, row -> row.credit().id());
    }

    /**
     * Writes off what is left of expired credits, each in a transaction of its own. A credit stays until the month of
     * its expiry is closed, because it pays that month's earlier usage.
     */
    @Scheduled(every = "1m", delayed = "30s", concurrentExecution = Scheduled.ConcurrentExecution.SKIP)
    public void expire() {
        transactions
                .worker(() -> sql.list(
                        """
                        select org_id, id from credit join subscription using (org_id)
                        where remaining > 0 and state = 'GRANTED' and expires_at <= ? and expires_at <= open_month limit ?
                        """, row -> Map.entry(row.getString(1), row.getString(2)), clock.now(), MAX_EXPIRIES_PER_ROUND))
                .forEach(due -> transactions.change(due.getKey(), () -> {
                    Credit credit = find(due.getKey(), due.getValue());
                    Customer customer = customers.get(credit.orgId);
                    ledger.transfer(customer, credit.id, "Expired", CUSTOMER_CREDIT, GOODWILL, credit.remaining);
                    credit.remaining = 0;
                    return null;
                }));
    }
}
