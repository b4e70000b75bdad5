package io.penstock.billing.budget;

import io.penstock.billing.credit.Credits;
import io.penstock.billing.metering.IntakeProgress;
import io.penstock.billing.subscription.FirstPayment;
import io.penstock.billing.subscription.Subscription;
import io.penstock.billing.subscription.Subscriptions;
import io.penstock.billing.usage.UsageTotals;
import jakarta.enterprise.context.ApplicationScoped;
import jakarta.enterprise.event.Event;
import java.math.BigInteger;
import java.time.Duration;
import java.time.Instant;
import java.util.Comparator;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.stream.Stream;

/** Brings one organisation's budgets and allowance up to date, in the caller's transaction and under its lock. */
@ApplicationScoped
class Evaluation {
    /** The time for a restriction to reach the nodes and for their last reports to be stored. */
    static final Duration SETTLING = Duration.ofMinutes(1);

    static final Duration PAUSE_IF_ENFORCING = Duration.ofSeconds(10);
    static final Duration PAUSE_IF_ALERTING = Duration.ofMinutes(1);

    private final BudgetStore store;
    private final Spendings spendings;
    private final Subscriptions subscriptions;
    private final UsageTotals totals;
    private final IntakeProgress intake;
    private final Allowances allowances;
    private final BudgetMail mail;
    private final Credits credits;
    private final BudgetRestrictions restrictions;
    private final Event<BudgetRestrictionChanged> changes;
    private final FeeWarnings feeWarnings;
    private final FirstPayment firstPayment;

    Evaluation(
            BudgetStore store,
            Spendings spendings,
            Subscriptions subscriptions,
            UsageTotals totals,
            IntakeProgress intake,
            Allowances allowances,
            BudgetMail mail,
            Credits credits,
            BudgetRestrictions restrictions,
            Event<BudgetRestrictionChanged> changes,
            FeeWarnings feeWarnings,
            FirstPayment firstPayment) {
        this.store = store;
        this.spendings = spendings;
        this.subscriptions = subscriptions;
        this.totals = totals;
        this.intake = intake;
        this.allowances = allowances;
        this.mail = mail;
        this.credits = credits;
        this.restrictions = restrictions;
        this.changes = changes;
        this.feeWarnings = feeWarnings;
        this.firstPayment = firstPayment;
    }

    Spending run(String orgId) {
        return after(orgId, _ -> {});
    }

    /** Applies a change to the budgets and evaluates them with the same figures. */
    Spending after(String orgId, Consumer<Spending> change) {
        Spending spending = restrict(orgId, change);
        if (Allowances.needFirstPayment(spending)) {
            firstPayment.invoiceUnasked(orgId);
        }
        return spending;
    }

    /** For the middle of a change of plan, whose own invoice is still to come. It issues none. */
    void review(String orgId) {
        restrict(orgId, _ -> {});
    }

    private Spending restrict(String orgId, Consumer<Spending> change) {
        List<BudgetRestriction> before = restrictions.of(orgId);
        boolean transfersWereStopped = restrictions.stopTransfers(orgId);
        // Read first, so that usage which arrives during this evaluation causes another.
        UsageTotals.Mark mark = totals.mark(orgId);
        Spending spending = spendings.of(orgId);
        change.accept(spending);

        List<Budget> budgets = store.all(orgId);
        budgets.forEach(budget -> evaluate(budget, spending));
        Watch watch = store.watch(orgId);
        Subscription subscription = subscriptions.current(orgId);
        Optional<BigInteger> bytesLeft = allowances.evaluate(watch, spending);

        boolean canSpend = !budgets.isEmpty() && subscription.plan().priced();
        watch.seenRevision = mark.revision();
        watch.egressMark = canSpend
                ? BigInteger.ZERO
                : bytesLeft.map(mark.trafficBytes()::add).orElse(null);
        watch.enforcing = watch.allowanceUsed
                || bytesLeft.isPresent()
                || budgets.stream().anyMatch(budget -> budget.action != Action.ALERT);
        watch.quietUntil = spending.now().plus(watch.enforcing ? PAUSE_IF_ENFORCING : PAUSE_IF_ALERTING);
        watch.dueAt = budgets.isEmpty() && !watch.allowanceUsed && !watch.transfersStopped
                ? null
                : nextDeadline(budgets, spending);
        if (!restrictions.of(orgId).equals(before) || watch.transfersStopped != transfersWereStopped) {
            changes.fire(new BudgetRestrictionChanged(orgId));
        }
        return spending;
    }

    private void evaluate(Budget budget, Spending spending) {
        Instant now = spending.now();
        if (!budget.period.equals(spending.period().toString())) {
            budget.startPeriod(spending.period());
        }
        if (!budget.isLifted(now)) {
            budget.liftedUntil = null;
        }
        if (budget.settleAt != null && !now.isBefore(budget.settleAt) && intake.caughtUpTo(budget.settleAt)) {
            settle(budget, spending);
        }
        long spent = spending.spent(budget.projectId);
        boolean enforce = budget.action != Action.ALERT && spent >= budget.amount && budget.liftedUntil == null;
        List<Integer> reached = budget.thresholdsReachedBy(spent);
        if (enforce && !budget.enforced) {
            budget.settleAt = now.plus(SETTLING);
            mail.enforced(budget, spent, feeWarnings.of(budget).orElse(null));
        } else if (!budget.fired.containsAll(reached)) {
            mail.thresholdReached(budget, reached.getLast(), spent);
        }
        budget.enforced = enforce;
        budget.fired = Stream.concat(budget.fired.stream(), reached.stream())
                .distinct()
                .sorted()
                .toList();
        if (!enforce) {
            arm(budget, spending);
            feeWarnings.of(budget).ifPresent(warning -> mail.usedUpByFee(budget, warning));
        }
        if (!budget.forecastFired
                && spent < budget.amount
                && spending.forecast().reliable()) {
            long expected = spending.expected(budget.projectId);
            if (expected > budget.amount) {
                budget.forecastFired = true;
                mail.forecastExceeds(budget, spent, expected);
            }
        }
    }

    /** Credits a pending overshoot. Call it before the tenant changes, lifts or deletes the budget. */
    void settleNow(Budget budget, Spending spending) {
        if (budget.settleAt != null && budget.period.equals(spending.period().toString())) {
            settle(budget, spending);
        }
    }

    /** Starts measuring the overshoot from the present figures. */
    static void arm(Budget budget, Spending spending) {
        if (!budget.period.equals(spending.period().toString())) {
            budget.startPeriod(spending.period());
        }
        budget.armedSpent = spending.spent(budget.projectId);
        budget.armedTraffic = spending.traffic(budget.projectId);
        budget.settleAt = null;
    }

    /**
     * An organisation gets the largest overshoot of the month, not their sum. Otherwise overlapping budgets, or one that
     * is raised a little each time, would make traffic free.
     */
    private void settle(Budget budget, Spending spending) {
        budget.settleAt = null;
        Watch watch = store.watch(budget.orgId);
        long already = budget.period.equals(watch.creditedPeriod) ? watch.credited : 0;
        long overshoot = Math.min(
                Credits.MAX_AMOUNT,
                budget.overshoot(spending.spent(budget.projectId), spending.traffic(budget.projectId)));
        if (overshoot > already) {
            credits.grant(
                    budget.orgId,
                    overshoot - already,
                    "Usage in " + budget.period + " before a budget was enforced",
                    null,
                    "billing");
            watch.creditedPeriod = budget.period;
            watch.credited = overshoot;
        }
    }

    /** A settlement that waits for intake is tried again after a pause. */
    private static Instant nextDeadline(List<Budget> budgets, Spending spending) {
        Instant end = spending.period().end();
        return budgets.stream()
                .flatMap(budget -> Stream.of(budget.liftedUntil, budget.settleAt))
                .filter(Objects::nonNull)
                .map(time ->
                        time.isAfter(spending.now()) ? time : spending.now().plus(PAUSE_IF_ENFORCING))
                .filter(end::isAfter)
                .min(Comparator.naturalOrder())
                .orElse(end);
    }
}
