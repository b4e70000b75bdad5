package io.penstock.billing.budget;

import io.penstock.support.sql.Sql;
import jakarta.enterprise.context.ApplicationScoped;
import java.util.List;

/** Reads what budgets and the capped allowance restrict, in the caller's transaction. */
@ApplicationScoped
public class BudgetRestrictions {
    private final Sql sql;

    BudgetRestrictions(Sql sql) {
        this.sql = sql;
    }

    /** Several may name the same project, or none. The strictest applies. */
    public List<BudgetRestriction> of(String orgId) {
        return sql.list(
                """
                select project_id, action, 'budget_exceeded' from budget where org_id = ? and enforced
                union
                select null, case when allowance_exceeded then 'STOP_ALL' when allowance_used then 'STOP_PUBLISH' else 'ALERT' end,
                       case when until_first_payment then 'first_payment_due' else 'allowance_used' end
                from budget_watch where org_id = ? and (allowance_used or until_first_payment)
                order by 1, 2, 3
                """,
                row -> new BudgetRestriction(row.getString(1), Action.valueOf(row.getString(2)), row.getString(3)),
                orgId,
                orgId);
    }

    /** Whether the allowance of REST transfers is used up. */
    public boolean stopTransfers(String orgId) {
        return sql.first("select transfers_stopped from budget_watch where org_id = ?", row -> row.getBoolean(1), orgId)
                .orElse(false);
    }
}
