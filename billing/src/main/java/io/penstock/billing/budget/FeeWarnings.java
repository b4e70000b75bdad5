package io.penstock.billing.budget;

import io.penstock.billing.catalog.PlanVersion;
import io.penstock.billing.money.Money;
import io.penstock.billing.subscription.PlanWarnings;
import io.penstock.billing.subscription.Subscriptions;
import jakarta.enterprise.context.ApplicationScoped;
import java.util.List;
import java.util.Optional;

/** Finds restricting budgets that the monthly fee alone uses up. Methods run in the caller's transaction. */
@ApplicationScoped
class FeeWarnings implements PlanWarnings {
    private final BudgetStore store;
    private final Subscriptions subscriptions;

    FeeWarnings(BudgetStore store, Subscriptions subscriptions) {
        this.store = store;
        this.subscriptions = subscriptions;
    }

    @Override
    public List<String> of(String orgId, PlanVersion target) {
        return store.all(orgId).stream()
                .flatMap(budget -> on(target, budget).stream())
                .toList();
    }

    Optional<String> of(Budget budget) {
        return on(subscriptions.upcoming(budget.orgId), budget);
    }

    private static Optional<String> on(PlanVersion plan, Budget budget) {
        long fee = plan.price(budget.currency);
        if (budget.action == Action.ALERT || budget.projectId != null || budget.amount > fee) {
            return Optional.empty();
        }
        return Optional.of("The " + plan.name() + " plan's fee of " + Money.format(fee, budget.currency)
                + " alone uses up the budget \"" + budget.name + "\" of " + Money.format(budget.amount, budget.currency)
                + ". From the start of a full month at the latest, " + BudgetMail.effect(budget)
                + ", and the fee is still charged. Raise the budget above the fee, or let it only send mails.");
    }
}
