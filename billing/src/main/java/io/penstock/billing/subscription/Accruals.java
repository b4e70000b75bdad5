package io.penstock.billing.subscription;

import io.penstock.billing.rating.Accrual;
import io.penstock.billing.store.Transactions;
import io.penstock.support.sql.Sql;
import jakarta.enterprise.context.ApplicationScoped;

/** Records what an organisation's standing means for its charges. Rating reads the history. */
@ApplicationScoped
public class Accruals {
    private final Transactions transactions;
    private final Sql sql;
    private final Subscriptions subscriptions;

    Accruals(Transactions transactions, Sql sql, Subscriptions subscriptions) {
        this.transactions = transactions;
        this.sql = sql;
        this.subscriptions = subscriptions;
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
            sql.update(
                    "insert into accrual_change (org_id, accrual, starts_at)"
                            + " select ?, ?, greatest(?, max(starts_at)) from accrual_change where org_id = ?",
                    orgId,
                    accrual,
                    subscriptions.now(),
                    orgId);
        }
    }
}
