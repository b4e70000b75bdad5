package io.penstock.billing.store;

import io.penstock.support.sql.Sql;
import io.penstock.support.sql.Transaction;
import jakarta.enterprise.context.ApplicationScoped;
import java.util.function.Supplier;

/**
 * Starts every transaction and sets what row-level security lets it see. A call inside another one is a separate
 * transaction on a second connection.
 */
@ApplicationScoped
public class Transactions {
    private final Sql sql;

    Transactions(Sql sql) {
        this.sql = sql;
    }

    /** Sees the rows of one organisation. */
    public <T> T tenant(String orgId, Supplier<T> work) {
        return Transaction.call(sql, work, "app.org_id", orgId);
    }

    /** As {@link #tenant}, holding the organisation's lock. */
    public <T> T change(String orgId, Supplier<T> work) {
        return tenant(orgId, () -> {
            lock(orgId);
            return work.get();
        });
    }

    /** Sees all rows: for background work and staff. */
    public <T> T worker(Supplier<T> work) {
        return Transaction.call(sql, work, "app.worker", "on");
    }

    /** Lets one query of the current transaction see all rows. The query must reveal only what the tenant may know. */
    public <T> T acrossTenants(Supplier<T> query) {
        String before = sql.first("select current_setting('app.worker', true)", row -> row.getString(1))
                .orElse("");
        sql.set("app.worker", "on");
        // A failed query aborts the transaction, which ends the setting too.
        T result = query.get();
        sql.set("app.worker", before);
        return result;
    }

    /** Serialises an organisation's changes until the current transaction ends. Take it before reading their basis. */
    public void lock(String orgId) {
        sql.lock(orgId);
    }
}
