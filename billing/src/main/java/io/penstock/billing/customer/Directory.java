package io.penstock.billing.customer;

import io.penstock.billing.clock.BillingClock;
import io.penstock.billing.customer.Customers.Account;
import io.penstock.billing.customer.Customers.Project;
import io.penstock.billing.store.Transactions;
import io.penstock.support.sql.Sql;
import jakarta.enterprise.context.ApplicationScoped;
import jakarta.enterprise.event.Event;
import jakarta.persistence.EntityManager;
import java.util.List;
import java.util.function.Function;

/** Keeps billing's copy of the control plane's organisations, projects and accounts. */
@ApplicationScoped
public class Directory {
    private final Transactions transactions;
    private final EntityManager entities;
    private final Sql sql;
    private final BillingClock clock;
    private final Currencies currencies;
    private final Event<CustomerCreated> created;
    private final Event<CustomerChanged> changed;
    private final Liabilities liabilities;

    Directory(
            Transactions transactions,
            EntityManager entities,
            Sql sql,
            BillingClock clock,
            Currencies currencies,
            Event<CustomerCreated> created,
            Event<CustomerChanged> changed,
            Liabilities liabilities) {
        this.transactions = transactions;
        this.entities = entities;
        this.sql = sql;
        this.clock = clock;
        this.currencies = currencies;
        this.created = created;
        this.changed = changed;
        this.liabilities = liabilities;
    }

    /** Stores the entry in a transaction of its own. Returns false, and changes nothing, if a newer one is stored. */
    public boolean put(String orgId, DirectoryEntry entry) {
        return transactions.change(orgId, () -> {
            Customer known = entities.find(Customer.class, orgId);
            if (known != null && entry.generation() < known.generation) {
                return false;
            }
            Customer customer = known == null ? newCustomer(orgId, entry) : known;
            customer.generation = entry.generation();
            customer.name = entry.name();
            customer.closed = entry.closed();
            // The last owners get the remaining invoices. The entry is sent again periodically, which then drops them.
            if (known == null || !entry.ownerEmails().isEmpty() || !liabilities.owes(orgId)) {
                customer.ownerEmails = entry.ownerEmails();
            }
            customer.used = entry.used();
            entities.persist(customer);
            storeProjects(orgId, entry.projects());
            storeAccounts(orgId, entry.accounts());
            if (known == null) {
                created.fire(new CustomerCreated(customer));
            } else {
                changed.fire(new CustomerChanged(customer, CustomerChanged.Change.DIRECTORY));
            }
            return true;
        });
    }

    private Customer newCustomer(String orgId, DirectoryEntry entry) {
        Customer customer = new Customer();
        customer.orgId = orgId;
        customer.initialPlan = entry.initialPlan();
        customer.createdAt = clock.at(entry.createdAt());
        customer.currency = currencies.offered().getFirst();
        return customer;
    }

    private void storeProjects(String orgId, List<Project> projects) {
        sql.update("""
                insert into project (project_id, org_id, name)
                select id, ?, name from unnest(?::text[], ?::text[]) as p (id, name)
                on conflict (project_id) do update set name = excluded.name where project.name <> excluded.name
                """, orgId, column(projects, Project::id), column(projects, Project::name));
    }

    private void storeAccounts(String orgId, List<Account> accounts) {
        String[] ids = column(accounts, Account::id);
        sql.update(
                """
                insert into account as a (account_id, org_id, project_id, name, public_key, deleted)
                select id, ?, project_id, name, public_key, deleted::boolean
                from unnest(?::text[], ?::text[], ?::text[], ?::text[], ?::text[])
                     as e (id, project_id, name, public_key, deleted)
                on conflict (account_id) do update
                set project_id = excluded.project_id, name = excluded.name, deleted = excluded.deleted,
                    public_key = coalesce(excluded.public_key, a.public_key)
                where a is distinct from excluded
                """,
                orgId,
                ids,
                column(accounts, Account::projectId),
                column(accounts, Account::name),
                column(accounts, Account::publicKey),
                column(accounts, account -> Boolean.toString(account.deleted())));
        sql.update(
                "update account set deleted = true where org_id = ? and not deleted and account_id <> all (?::text[])",
                orgId,
                ids);
    }

    private static <T> String[] column(List<T> rows, Function<T, String> value) {
        return rows.stream().map(value).toArray(String[]::new);
    }
}
