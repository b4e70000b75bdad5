package io.penstock.billing.budget;

import io.penstock.billing.clock.BillingClock;
import io.penstock.billing.customer.CustomerChanged;
import io.penstock.billing.customer.Customers;
import io.penstock.billing.ledger.MoneyMoved;
import io.penstock.billing.subscription.SubscriptionChanged;
import io.penstock.billing.subscription.Subscriptions;
import io.penstock.support.problem.ProblemException;
import jakarta.enterprise.context.ApplicationScoped;
import jakarta.enterprise.event.Observes;
import java.util.List;

/** What a change of plan or currency, or a payment, means for budgets. Runs in that change's transaction. */
@ApplicationScoped
class BudgetTriggers {
    private static final int DEFAULT_TIMES_FEE = 2;

    /** The fee alone is half of the default budget, so 50 % would mail at the start of every month. */
    private static final List<Integer> DEFAULT_THRESHOLDS = List.of(80, 100);

    private final BudgetStore store;
    private final Evaluation evaluation;
    private final BudgetRestrictions restrictions;
    private final Subscriptions subscriptions;
    private final Customers customers;
    private final BillingClock clock;

    BudgetTriggers(
            BudgetStore store,
            Evaluation evaluation,
            BudgetRestrictions restrictions,
            Subscriptions subscriptions,
            Customers customers,
            BillingClock clock) {
        this.store = store;
        this.evaluation = evaluation;
        this.restrictions = restrictions;
        this.subscriptions = subscriptions;
        this.customers = customers;
        this.clock = clock;
    }

    /** A restriction is reviewed at once, so that an upgrade has ended it by the time its answer arrives. */
    void planChanged(@Observes SubscriptionChanged event) {
        Watch watch = store.watch(event.orgId());
        keepDefaultBudget(watch);
        if (!restrictions.of(event.orgId()).isEmpty() || watch.transfersStopped) {
            evaluation.review(event.orgId());
        }
        watch.dueAt = clock.now();
    }

    /** The next round ends the caps after a first payment, or brings them back. */
    void moneyMoved(@Observes MoneyMoved event) {
        store.watch(event.orgId()).dueAt = clock.now();
    }

    /** The default budget follows the plan's fee until the tenant changes or deletes it. */
    private void keepDefaultBudget(Watch watch) {
        String currency = customers.get(watch.orgId).currency;
        long amount =
                DEFAULT_TIMES_FEE * subscriptions.current(watch.orgId).plan().price(currency);
        if (amount == 0) {
            return;
        }
        List<Budget> budgets = store.all(watch.orgId);
        if (watch.defaultBudget == null && budgets.isEmpty()) {
            Budget budget = Budget.create(watch.orgId, currency, clock.now());
            budget.name = "Default alert";
            budget.amount = amount;
            budget.thresholds = DEFAULT_THRESHOLDS;
            budget.action = Action.ALERT;
            budget.recipients = List.of();
            store.add(budget);
            watch.defaultBudget = budget.id;
        }
        for (Budget budget : budgets) {
            if (budget.id.equals(watch.defaultBudget) && budget.version == 0 && budget.amount != amount) {
                budget.amount = amount;
                budget.fired = List.of();
                budget.forecastFired = false;
            }
        }
    }

    /** Billing converts no currencies, and 5000 cents are not 5000 yen. */
    void currencyChanged(@Observes CustomerChanged event) {
        if (event.change() == CustomerChanged.Change.CURRENCY) {
            List<Budget> budgets = store.all(event.customer().orgId);
            if (!budgets.isEmpty()) {
                throw ProblemException.invalid(
                        "currency",
                        "your budgets are in " + budgets.getFirst().currency
                                + "; delete them, change the currency and create them again");
            }
        }
    }
}
