package io.penstock.billing.budget;

import io.penstock.billing.catalog.MeterTerms;
import io.penstock.billing.catalog.PricedMeter;
import io.penstock.billing.mail.Notices;
import io.penstock.billing.money.BillingPeriod;
import io.penstock.billing.money.Money;
import io.penstock.billing.store.Ids;
import io.penstock.billing.subscription.Estimate;
import jakarta.enterprise.context.ApplicationScoped;
import java.util.Locale;
import java.util.Objects;

/** The mails about budgets and the capped allowance. */
@ApplicationScoped
class BudgetMail {
    private final Notices notices;

    BudgetMail(Notices notices) {
        this.notices = notices;
    }

    void thresholdReached(Budget budget, int percent, long spent) {
        send(budget, "has reached " + percent + " %", status(budget, spent) + outlook(budget));
    }

    void forecastExceeds(Budget budget, long spent, long expected) {
        send(
                budget,
                "is forecast to be exceeded",
                status(budget, spent) + " At the rate of the last days the month will cost "
                        + Money.format(expected, budget.currency) + "." + outlook(budget));
    }

    /** {@code feeWarning} is null unless the plan's fee alone uses the budget up. */
    void enforced(Budget budget, long spent, String feeWarning) {
        String end = Objects.requireNonNullElse(
                feeWarning, "This ends when you raise or delete the budget, or when the next month starts.");
        send(
                budget,
                "is spent and now enforced",
                status(budget, spent) + " From now on " + effect(budget) + ". No data is deleted.\n\n"
                        + end
                        + " You can also lift it for 24 hours.");
    }

    /** Sent once a month for each wording of the warning. */
    void usedUpByFee(Budget budget, String warning) {
        String key = "budget-fee:" + budget.id + ":" + budget.period + ":" + warning.hashCode();
        send(budget, key, "will be used up by the plan's fee", warning);
    }

    /** Sent once a month for each meter, allowance and step. */
    void allowanceReached(String orgId, BillingPeriod period, Estimate.Cap cap, int percent) {
        String size = cap.allowance().stripTrailingZeros().toPlainString();
        String name = name(cap.meter());
        // Egress keeps the key that earlier releases gave it.
        String meter =
                cap.meter() == PricedMeter.EGRESS ? "" : ":" + cap.meter().key();
        notices.send(
                orgId,
                "allowance:" + period + ":" + size + ":" + percent + meter,
                "You have used " + percent + " % of this month's " + name,
                "Your organisation has used " + percent + " % of the " + size + " GB of " + name
                        + " that its plan includes for " + period + ". "
                        + consequence(cap.meter(), percent, " until the next month or until you upgrade.")
                        + "\n\nPlans: " + notices.link("/orgs/" + orgId + "/billing/plan") + "\n");
    }

    /** Sent once a month for each meter, cap and step. */
    void unpaidCapReached(String orgId, Spending spending, Estimate.Cap cap, int percent) {
        String size = cap.allowance().stripTrailingZeros().toPlainString();
        String name = name(cap.meter());
        String missing = Money.format(
                spending.awaited().orElseThrow().missing(), spending.estimate().currency());
        notices.send(
                orgId,
                "unpaid:" + spending.period() + ":" + size + ":" + percent + ":"
                        + cap.meter().key(),
                "You have used " + percent + " % of the " + name + " allowed before your plan is paid for",
                "Your organisation has used " + percent + " % of the " + size + " GB of " + name
                        + " that its plan allows until your payments cover its monthly fee. "
                        + consequence(cap.meter(), percent, " until you pay.")
                        + "\n\nThe caps end as soon as " + missing + " has arrived. If your open invoices ask for less,"
                        + " we may invoice next month's fee now, and charge a card on file."
                        + "\n\nPay now: " + notices.link("/orgs/" + orgId + "/billing") + "\n");
    }

    private static String name(PricedMeter meter) {
        return meter == PricedMeter.REST ? meter.label() : meter.label().toLowerCase(Locale.ROOT);
    }

    private static String consequence(PricedMeter meter, int percent, String until) {
        if (meter == PricedMeter.REST) {
            return (percent < 100 ? "When all of it is used, the" : "The")
                    + " console and the REST API read and write no payloads" + until + " Clients are not affected.";
        }
        if (percent < 100) {
            return "When all of it is used, publishing stops" + until;
        }
        return percent == 100
                ? "Publishing is stopped" + until + " Stored messages are kept and can still be read. At "
                        + MeterTerms.DISCONNECT_PERCENT + " % clients are disconnected."
                : "Clients cannot connect" + until + " Stored messages are kept.";
    }

    /** The budget's own state keeps a mail from being repeated, so each gets a new key. */
    private void send(Budget budget, String what, String text) {
        send(budget, Ids.next("budget"), what, text);
    }

    private void send(Budget budget, String key, String what, String text) {
        notices.sendOptional(
                budget.orgId,
                key,
                "Budget \"" + budget.name + "\" " + what,
                text + "\n\nBudgets: " + notices.link("/orgs/" + budget.orgId + "/billing/budgets") + "\n",
                budget.recipients);
    }

    private static String status(Budget budget, long spent) {
        return "Of the budget of " + Money.format(budget.amount, budget.currency) + " for " + budget.period + ", "
                + Money.format(spent, budget.currency) + " is spent, before tax.";
    }

    private static String outlook(Budget budget) {
        if (budget.action == Action.ALERT) {
            return " This budget only sends mails.";
        }
        return " While it is spent and not lifted, " + effect(budget) + ".";
    }

    static String effect(Budget budget) {
        String where = budget.projectId == null ? " in any of your accounts" : " in the project's accounts";
        return switch (budget.action) {
            case ALERT -> "nothing is restricted" + where;
            case THROTTLE ->
                "publishing is slowed to " + Throttle.MESSAGES_PER_SECOND + " messages and " + Throttle.KIB_PER_SECOND
                        + " KiB a second on each node" + where;
            case BLOCK_GROWTH -> "streams accept no messages" + where;
            case STOP_PUBLISH -> "clients cannot publish" + where;
            case STOP_ALL -> "clients cannot connect" + where;
        };
    }
}
