package io.penstock.billing.entitlement;

import io.penstock.billing.budget.BudgetRestriction;
import io.penstock.billing.dunning.DunningCase;
import io.penstock.billing.dunning.Suspension;
import java.time.Instant;
import java.util.Comparator;
import java.util.List;
import java.util.Locale;

/** Whether an organisation is restricted, and why. {@code reason} belongs to the strictest restriction. */
public record Standing(
        State state,
        Restriction restriction,
        String reason,
        String message,
        Instant since,
        State nextState,
        Instant nextStateAt) {
    /** Budgets do not change the state; they only add a restriction. */
    public enum State {
        /** Nothing is overdue. */
        ACTIVE,
        /** As active, during a trial. */
        TRIALING,
        /** An invoice is overdue, or the card was declined for it. */
        PAST_DUE,
        /** An overdue invoice stops growth. */
        RESTRICTED,
        /** An overdue invoice or a staff member has stopped all clients. */
        SUSPENDED,
        /** As suspended, and nothing more is charged. */
        PENDING_DELETION
    }

    /** {@code overdue} and {@code suspension} may be null. On a tie, staff come before dunning and dunning before budgets. */
    static Standing of(boolean trialing, DunningCase overdue, Suspension suspension, List<BudgetRestriction> budgets) {
        if (suspension != null) {
            return new Standing(
                    State.SUSPENDED,
                    Restriction.STOP_ALL,
                    suspension.reason().name().toLowerCase(Locale.ROOT),
                    suspension.reason().message(),
                    suspension.since(),
                    null,
                    null);
        }
        Standing standing = overdue != null
                ? of(overdue)
                : new Standing(
                        trialing ? State.TRIALING : State.ACTIVE, Restriction.NONE, null, null, null, null, null);
        return budgets.stream()
                .filter(budget -> budget.projectId() == null)
                .max(Comparator.comparing(BudgetRestriction::action))
                .filter(budget -> Restriction.of(budget.action()).compareTo(standing.restriction) > 0
                        || (standing.reason == null && budget.awaitsFirstPayment()))
                .map(standing::with)
                .orElse(standing);
    }

    private static Standing of(DunningCase overdue) {
        Restriction restriction = switch (overdue.step()) {
            case PAST_DUE -> Restriction.NONE;
            case RESTRICTED -> Restriction.BLOCK_GROWTH;
            case SUSPENDED, PENDING_DELETION -> Restriction.STOP_ALL;
        };
        return new Standing(
                State.valueOf(overdue.step().name()),
                restriction,
                "payment_overdue",
                overdue.step().effect(),
                overdue.since(),
                overdue.next() == null ? null : State.valueOf(overdue.next().name()),
                overdue.nextAt());
    }

    private Standing with(BudgetRestriction budget) {
        Restriction stricter = Restriction.of(budget.action());
        String effect = switch (stricter) {
            case NONE -> "REST transfers are stopped";
            case BLOCK_GROWTH -> "Streams accept no messages";
            case STOP_PUBLISH -> "Clients cannot publish";
            case STOP_ALL -> "Clients cannot connect";
        };
        String text = switch (budget.reason()) {
            case "allowance_used" -> "The plan's allowance is used up. " + effect + " until next month or an upgrade.";
            case BudgetRestriction.FIRST_PAYMENT_DUE ->
                "The traffic that the plan allows before its fee is paid is used up. " + effect
                        + " until you pay. See Billing.";
            default -> "A budget is spent. " + effect + " until next month, or until the budget is raised or lifted.";
        };
        return new Standing(
                state,
                stricter,
                budget.reason(),
                message == null ? text : text + " An invoice is also unpaid.",
                since,
                nextState,
                nextStateAt);
    }
}
