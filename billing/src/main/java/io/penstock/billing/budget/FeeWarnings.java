package io.penstock.billing.budget;

import io.penstock.billing.catalog.Catalog;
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
    private final Catalog catalog;

    FeeWarnings(BudgetStore store, Subscriptions subscriptions, Catalog catalog) {
        this.store = store;
        this.subscriptions = subscriptions;
        this.catalog = catalog;
    }

    @Override
    public List<String> of(String orgId, PlanVersion target) {
        return store.all(orgId).stream()
                .flatMap(budget -> on(target, budget).stream())
                .toList();
    }

    /** Checks the present plan, and the version that its subscribers are being moved to. */
    Optional<String> of(Budget budget) {
        PlanVersion plan = subscriptions.current(budget.orgId).plan();
        return on(plan, budget).or(() -> Optional.ofNullable(plan.moveTo())
                .flatMap(version -> on(catalog.current().version(plan.key(), version), budget)));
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
