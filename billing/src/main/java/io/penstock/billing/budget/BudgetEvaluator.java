package io.penstock.billing.budget;

import io.penstock.billing.clock.BillingClock;
import io.penstock.billing.store.Transactions;
import io.penstock.support.sql.Sql;
import io.quarkus.scheduler.Scheduled;
import jakarta.enterprise.context.ApplicationScoped;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import org.jboss.logging.Logger;

/** Evaluates the organisations that have new usage or a deadline. All others cost one row of one query. */
@ApplicationScoped
public class BudgetEvaluator {
    private static final Logger LOG = Logger.getLogger(BudgetEvaluator.class);
    private static final Duration PAUSE_AFTER_FAILURE = Duration.ofSeconds(30);

    /** A round ends after this time, so that a long queue of alerts does not delay an enforcing budget. */
    private static final Duration ROUND_LIMIT = Duration.ofSeconds(10);

    private final Transactions transactions;
    private final Sql sql;
    private final Evaluation evaluation;
    private final BillingClock clock;

    BudgetEvaluator(Transactions transactions, Sql sql, Evaluation evaluation, BillingClock clock) {
        this.transactions = transactions;
        this.sql = sql;
        this.evaluation = evaluation;
        this.clock = clock;
    }

    @Scheduled(every = "2s", delayed = "2s", concurrentExecution = Scheduled.ConcurrentExecution.SKIP)
    public void round() {
        long start = System.nanoTime();
        for (String orgId : due()) {
            if (System.nanoTime() - start > ROUND_LIMIT.toNanos()) {
                return;
            }
            try {
                evaluate(orgId);
            } catch (RuntimeException failure) {
                LOG.errorf(failure, "Evaluating the budgets of %s failed and will be tried again", orgId);
                Instant retry = clock.now().plus(PAUSE_AFTER_FAILURE);
                transactions.worker(() -> sql.update(
                        "update budget_watch set due_at = ?, quiet_until = ? where org_id = ?", retry, retry, orgId));
            }
        }
    }

    /** Evaluates one organisation, due or not. */
    public void evaluate(String orgId) {
        transactions.change(orgId, () -> evaluation.run(orgId));
    }

    List<String> due() {
        Instant now = clock.now();
        return transactions.worker(() -> sql.list("""
                select org_id from budget_watch w left join usage_org u using (org_id)
                where due_at <= ? or (quiet_until <= ? and revision > seen_revision and egress_bytes >= egress_mark)
                order by enforcing desc, quiet_until
                """, row -> row.getString(1), now, now));
    }
}
