package io.penstock.billing.subscription;

import io.penstock.billing.catalog.Catalog;
import io.penstock.billing.customer.Customer;
import io.penstock.billing.customer.CustomerChanged;
import io.penstock.billing.customer.Customers;
import io.penstock.billing.customer.Liabilities;
import io.penstock.billing.invoice.InvoiceIssued;
import io.penstock.billing.invoice.InvoiceReopened;
import io.penstock.billing.invoice.InvoiceSettled;
import io.penstock.billing.ledger.MoneyMoved;
import io.penstock.billing.store.Transactions;
import io.penstock.support.mail.Mailboxes;
import io.penstock.support.sql.Sql;
import jakarta.enterprise.context.ApplicationScoped;
import jakarta.enterprise.event.Observes;
import java.time.Instant;
import java.util.Arrays;
import java.util.List;

/**
 * Remembers the owners of an organisation from its first paid plan to its first payment, also after they leave.
 * Unless they say otherwise, methods run in the caller's transaction, under the organisation's lock.
 */
@ApplicationScoped
class UnpaidOwners implements Liabilities {
    static final int MAX_PER_ORGANIZATION = 200;

    private final Transactions transactions;
    private final Sql sql;
    private final Customers customers;
    private final Subscriptions subscriptions;
    private final Catalog catalog;
    private final FirstPayment firstPayment;

    UnpaidOwners(
            Transactions transactions,
            Sql sql,
            Customers customers,
            Subscriptions subscriptions,
            Catalog catalog,
            FirstPayment firstPayment) {
        this.transactions = transactions;
        this.sql = sql;
        this.customers = customers;
        this.subscriptions = subscriptions;
        this.catalog = catalog;
        this.firstPayment = firstPayment;
    }

    /**
     * Whether money or credit has settled an invoice, and a plan is paid for. An amount that was carried
     * forward or reversed does not count.
     */
    boolean hasPaid(String orgId) {
        return sql.first("""
                        select from invoice
                        where org_id = ? and status = 'PAID' and amount_paid + credits_applied > amount_rebilled limit 1
                        """, row -> true, orgId).isPresent() && firstPayment.hasPaidForAPlan(orgId);
    }

    /**
     * Whether an owner is listed for another organisation that has an open invoice, or a fee that is not invoiced yet.
     * Locks the owners' mailboxes until the transaction ends, so one owner cannot upgrade two organisations at once.
     */
    boolean oweElsewhere(Customer customer) {
        String[] mailboxes = mailboxes(customer);
        Arrays.stream(mailboxes).sorted().forEach(mailbox -> transactions.lock("mailbox:" + mailbox));
        String[] withFee = catalog.current().plans().values().stream()
                .flatMap(List::stream)
                .filter(plan -> plan.prices().values().stream().anyMatch(fee -> fee > 0))
                .map(plan -> plan.key() + " " + plan.version())
                .toArray(String[]::new);
        return transactions.acrossTenants(() ->
                sql.first("""
                select from unnest(?::text[]) address
                join unpaid_owner o on o.mailbox = sha256(convert_to(address, 'UTF8')) and o.org_id <> ?
                join subscription s on s.org_id = o.org_id
                where exists (select from invoice i where i.org_id = o.org_id and i.status = 'OPEN')
                      or (s.trial_ends_at is null and (s.plan_key || ' ' || s.plan_version) = any (?::text[]))
                limit 1
                """, row -> true, mailboxes, customer.orgId, withFee).isPresent());
    }

    void planChanged(@Observes SubscriptionChanged event) {
        remember(event.orgId());
    }

    void ownersChanged(@Observes CustomerChanged event) {
        if (event.change() == CustomerChanged.Change.DIRECTORY) {
            remember(event.customer().orgId);
        }
    }

    void issued(@Observes InvoiceIssued event) {
        review(event.orgId());
    }

    void settled(@Observes InvoiceSettled event) {
        if (hasPaid(event.orgId()) || !owes(event.orgId())) {
            forget(event.orgId());
        }
    }

    void moneyMoved(@Observes MoneyMoved event) {
        review(event.orgId());
    }

    void reopened(@Observes InvoiceReopened event) {
        remember(event.orgId());
    }

    private void review(String orgId) {
        if (hasPaid(orgId)) {
            forget(orgId);
        } else {
            remember(orgId);
        }
    }

    private void remember(String orgId) {
        Customer customer = customers.get(orgId);
        // The currency is fixed by the first paid plan or invoice, so most free organisations need no query.
        if (customer.currencyFixed && !hasPaid(orgId) && owes(orgId)) {
            add(orgId, mailboxes(customer));
        }
    }

    /** Follows a person's change of address, in transactions of its own. The old mailbox stays listed. */
    void move(String from, String to) {
        List<String> orgs = transactions.worker(() -> sql.list(
                "select org_id from unpaid_owner where mailbox = sha256(convert_to(?, 'UTF8'))",
                row -> row.getString(1),
                Mailboxes.canonical(from)));
        for (String orgId : orgs) {
            transactions.change(orgId, () -> hasPaid(orgId) ? 0 : add(orgId, Mailboxes.canonical(to)));
        }
    }

    private int add(String orgId, String... mailboxes) {
        return sql.update("""
                insert into unpaid_owner
                select ?::text, sha256(convert_to(address, 'UTF8')) from unnest(?::text[]) address
                except select org_id, mailbox from unpaid_owner where org_id = ?
                limit (select ? - count(*) from unpaid_owner where org_id = ?)
                """, orgId, mailboxes, orgId, MAX_PER_ORGANIZATION, orgId);
    }

    private void forget(String orgId) {
        sql.update("delete from unpaid_owner where org_id = ?", orgId);
    }

    @Override
    public boolean owes(String orgId) {
        Instant openMonth = subscriptions.row(orgId).openMonth;
        return subscriptions.timeline(orgId).phases().stream()
                        .anyMatch(phase -> phase.plan().priced()
                                && (phase.end() == null || phase.end().isAfter(openMonth)))
                || sql.first("select from invoice where org_id = ? and status = 'OPEN' limit 1", row -> true, orgId)
                        .isPresent();
    }

    private static String[] mailboxes(Customer customer) {
        return customer.ownerEmails.stream()
                .limit(MAX_PER_ORGANIZATION)
                .map(Mailboxes::canonical)
                .toArray(String[]::new);
    }
}
