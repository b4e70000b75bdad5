package io.penstock.billing.budget;

import io.penstock.support.web.Etags;
import io.penstock.support.web.Tagged;
import java.time.Instant;
import java.util.List;

/** A budget as the API shows it. */
public record BudgetView(
        String id,
        String name,
        String projectId,
        long amount,
        String currency,
        List<Integer> thresholds,
        Action action,
        List<String> recipients,
        long spent,
        long forecast,
        List<Integer> fired,
        boolean enforced,
        String warning,
        Instant liftedUntil,
        Instant createdAt,
        String etag)
        implements Tagged {
    static BudgetView of(Budget budget, Spending spending, String warning) {
        return new BudgetView(
                budget.id,
                budget.name,
                budget.projectId,
                budget.amount,
                budget.currency,
                budget.thresholds,
                budget.action,
                budget.recipients,
                spending.spent(budget.projectId),
                spending.expected(budget.projectId),
                budget.period.equals(spending.period().toString()) ? budget.fired : List.of(),
                budget.enforced,
                warning,
                budget.isLifted(spending.now()) ? budget.liftedUntil : null,
                budget.createdAt,
                Etags.ofVersion(budget.version));
    }

    /** Sorts as the list does: by time of creation, then by id. */
    String cursor() {
        return "%015d:%s".formatted(createdAt.toEpochMilli(), id);
    }
}
