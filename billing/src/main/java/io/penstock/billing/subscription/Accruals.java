package io.penstock.billing.subscription;

import io.penstock.billing.rating.Accrual;
import io.penstock.billing.store.Transactions;
import io.penstock.billing.usage.Divisions;
import io.penstock.support.sql.Sql;
import jakarta.enterprise.context.ApplicationScoped;
import java.time.Instant;

/** Records what an organisation's standing means for its charges. Rating reads the history. */
@ApplicationScoped
public class Accruals {
    private final Transactions transactions;
    private final Sql sql;
    private final Subscriptions subscriptions;
    private final Divisions divisions;

    Accruals(Transactions transactions, Sql sql, Subscriptions subscriptions, Divisions divisions) {
        this.transactions = transactions;
        this.sql = sql;
        this.subscriptions = subscriptions;
        this.divisions = divisions;
    }

    /** Holds from now on. Call it in the transaction that changes the standing; the present value changes nothing. */
    public void set(String orgId, Accrual accrual) {
        transactions.lock(orgId);
        Accrual present = sql.first(
                        "select accrual from accrual_change where org_id = ? order by position desc limit 1",
                        row -> Accrual.valueOf(row.getString(1)),
                        orgId)
                .orElse(Accrual.FULL);
        if (present != accrual) {
            Instant start = sql.first(
                            "insert into accrual_change (org_id, accrual, starts_at)"
                                    + " select ?, ?, greatest(?, max(starts_at)) from accrual_change where org_id = ? returning starts_at",
                            row -> Sql.instant(row, "starts_at"),
                            orgId,
                            accrual,
                            subscriptions.now(),
                            orgId)
                    .orElseThrow();
            divisions.add(orgId, start);
        }
    }
}
