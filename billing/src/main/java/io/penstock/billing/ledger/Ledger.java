package io.penstock.billing.ledger;

import io.penstock.billing.clock.BillingClock;
import io.penstock.billing.customer.Customer;
import io.penstock.billing.store.Ids;
import io.penstock.support.sql.Sql;
import jakarta.enterprise.context.ApplicationScoped;
import jakarta.enterprise.event.Event;
import java.time.Instant;
import java.util.List;
import java.util.Map;

/** Double-entry books. The database refuses a posting that does not add up to zero, and any change of an entry. */
@ApplicationScoped
public class Ledger {
    private final Sql sql;
    private final BillingClock clock;
    private final Event<MoneyMoved> moved;

    Ledger(Sql sql, BillingClock clock, Event<MoneyMoved> moved) {
        this.sql = sql;
        this.clock = clock;
        this.moved = moved;
    }

    /**
     * @param source the id of the invoice or credit that the posting belongs to
     * @param amounts debits positive, credits negative
     */
    public void post(Customer customer, String source, String memo, Map<LedgerAccount, Long> amounts) {
        post(customer, source, memo, amounts, clock.now());
    }

    /** Posts with the date of a document, so that both fall into the same period. */
    public void post(Customer customer, String source, String memo, Map<LedgerAccount, Long> amounts, Instant at) {
        post(customer.orgId, customer.currency, source, memo, amounts, at);
    }

    /** Posts in a currency that need not be the organisation's. */
    public void post(String orgId, String currency, String source, String memo, Map<LedgerAccount, Long> amounts) {
        post(orgId, currency, source, memo, amounts, clock.now());
    }

    private void post(
            String orgId, String currency, String source, String memo, Map<LedgerAccount, Long> amounts, Instant at) {
        List<LedgerAccount> accounts = List.copyOf(amounts.keySet());
        sql.update(
                """
                insert into ledger_entry (posting_id, org_id, currency, source, memo, posted_at, account, amount)
                select ?, ?, ?, ?, ?, ?, account, amount from unnest(?::text[], ?::bigint[]) as e (account, amount)
                where amount <> 0
                """,
                Ids.next("post"),
                orgId,
                currency,
                source,
                memo,
                at,
                accounts.stream().map(LedgerAccount::name).toArray(String[]::new),
                accounts.stream().mapToLong(amounts::get).toArray());
        if (amounts.getOrDefault(LedgerAccount.CASH, 0L) != 0) {
            moved.fire(new MoneyMoved(orgId));
        }
    }

    public void transfer(
            Customer customer, String source, String memo, LedgerAccount debit, LedgerAccount credit, long amount) {
        post(customer, source, memo, Map.of(debit, amount, credit, -amount));
    }

    /** Debits less credits, in the organisation's currency. */
    public long balance(String orgId, LedgerAccount account) {
        return sql.first(
                        "select coalesce(sum(amount), 0) from ledger_entry join customer using (org_id, currency)"
                                + " where org_id = ? and account = ?",
                        row -> row.getLong(1),
                        orgId,
                        account)
                .orElseThrow();
    }
}
