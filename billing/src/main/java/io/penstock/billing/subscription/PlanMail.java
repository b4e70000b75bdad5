package io.penstock.billing.subscription;

import io.penstock.billing.catalog.PlanVersion;
import io.penstock.billing.customer.Customer;
import io.penstock.billing.mail.Notices;
import io.penstock.billing.money.Money;
import jakarta.inject.Singleton;
import java.time.Duration;
import java.time.Instant;
import java.time.LocalDate;
import java.time.ZoneOffset;
import java.util.List;

/** Mails about changes of plan that happen while nobody is watching. A closed organisation gets none. */
@Singleton
class PlanMail {
    private final Notices notices;

    PlanMail(Notices notices) {
        this.notices = notices;
    }

    void changed(Customer customer, SubscriptionRow row, PlanVersion plan) {
        send(
                customer,
                "plan-changed-" + row.revision,
                "Your plan is now " + plan.name(),
                customer.name + " has changed to the " + plan.name() + " plan, as scheduled. Nothing was deleted."
                        + " Account limits above the plan's are lowered to fit it.");
    }

    /** At most one a week. */
    void infeasible(Customer customer, SubscriptionRow row, PlanVersion target, List<Excess> excess, Instant now) {
        long week = Duration.between(row.scheduledAt, now).toDays() / 7;
        send(
                customer,
                "plan-infeasible-" + row.scheduledAt.getEpochSecond() + "-" + week,
                "Your change to " + target.name() + " is waiting",
                customer.name + " is over these limits of the " + target.name() + " plan: " + Excess.describe(excess)
                        + ".\nIt stays on its present plan, at that plan's prices. We try again every day.");
    }

    void trialEnds(Customer customer, SubscriptionRow row, PlanVersion plan, int days) {
        String then = row.scheduledPlan == null
                ? "You chose to keep the plan, so it is charged from then on."
                : "It then changes to the plan " + row.scheduledPlan + ". To keep " + plan.name()
                        + ", choose it again.";
        send(
                customer,
                "trial-ends-" + days,
                "Your " + plan.name() + " trial ends on " + day(row.trialEndsAt),
                "The trial of " + customer.name + " ends on " + day(row.trialEndsAt) + ".\n" + then);
    }

    void moves(Customer customer, SubscriptionRow row, PlanVersion from, PlanVersion to) {
        String currency = customer.currency;
        send(
                customer,
                "plan-moves-" + row.revision,
                "The " + to.name() + " plan changes on " + day(row.moveAt),
                "On " + day(row.moveAt) + ", " + customer.name + " moves from version " + from.version()
                        + " to version "
                        + to.version() + " of the " + to.name() + " plan.\nThe monthly fee is "
                        + Money.format(from.price(currency), currency) + " now and "
                        + Money.format(to.price(currency), currency) + " then. Limits and usage prices may differ too."
                        + "\nYou can choose another plan until then.");
    }

    private void send(Customer customer, String key, String subject, String text) {
        if (!customer.closed) {
            String link = notices.link("/orgs/" + customer.orgId + "/billing/plan");
            notices.send(customer.orgId, key, subject, text + "\n\n" + link + "\n");
        }
    }

    private static LocalDate day(Instant time) {
        return LocalDate.ofInstant(time, ZoneOffset.UTC);
    }
}
