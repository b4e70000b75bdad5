package io.penstock.billing.subscription;

import io.penstock.billing.catalog.MeterTerms;
import io.penstock.billing.catalog.PlanVersion;
import io.penstock.billing.catalog.PlanView;
import io.penstock.billing.catalog.PricedMeter;
import io.penstock.billing.customer.Customer;
import io.penstock.billing.mail.Notices;
import io.penstock.billing.money.Money;
import jakarta.inject.Singleton;
import java.time.Duration;
import java.time.Instant;
import java.time.LocalDate;
import java.time.ZoneOffset;
import java.util.List;
import java.util.stream.Collectors;

/** Mails about changes of plan. A closed organisation gets none. */
@Singleton
class PlanMail {
    private static final String PRORATED =
            "This month's fee is prorated, and both plans add their share to the month's allowances.";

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

    void assigned(Customer customer, SubscriptionRow row, PlanVersion plan) {
        send(
                customer,
                "plan-changed-" + row.revision,
                "Your plan is now " + plan.name(),
                "Our staff have put " + customer.name + " on the " + plan.name() + " plan." + fee(customer, plan));
    }

    /**
     * Confirms a tenant's choice. Tenants can repeat that at will, so the daily bound applies.
     *
     * @param missing what must still be paid to end the plan's caps
     */
    void chosen(Customer customer, SubscriptionRow row, Quote quote, long missing) {
        String plan = quote.target().name();
        String subject = switch (quote.action()) {
            case KEEP -> "You stay on " + plan;
            case START_TRIAL -> "Your " + plan + " trial has started";
            case UPGRADE, UPGRADE_BILLED_LATER -> "Your plan is now " + plan;
            case DOWNGRADE -> "Your plan changes to " + plan + " on " + day(quote.effectiveAt());
        };
        String detail = switch (quote.action()) {
            case KEEP -> "The scheduled change is withdrawn.";
            case START_TRIAL ->
                "The trial is free and ends on " + day(row.trialEndsAt)
                        + ". You pay only if you choose the plan again.";
            case UPGRADE -> PRORATED + " The invoice comes in a separate mail.";
            case UPGRADE_BILLED_LATER ->
                PRORATED + " No invoice comes now:"
                        + " the amount is below the minimum charge and goes on the next monthly invoice.";
            case DOWNGRADE ->
                "The present plan holds until " + day(quote.effectiveAt())
                        + ", and you can withdraw the change until then.";
        };
        String text =
                customer.name + " has chosen the " + plan + " plan." + fee(customer, quote.target()) + "\n" + detail;
        if (missing > 0
                && (quote.action() == Quote.Action.UPGRADE || quote.action() == Quote.Action.UPGRADE_BILLED_LATER)) {
            text += "\nUntil " + Money.format(missing, customer.currency)
                    + " has arrived, including any charge for this upgrade,"
                    + " traffic on this plan is capped at one month's allowance. To end the caps sooner, choose Pay now.";
        }
        notices.sendOptional(
                customer.orgId, "plan-chosen-" + row.revision, subject, withLink(customer, text), List.of());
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
                        + Money.format(to.price(currency), currency) + " then. Limits may differ too."
                        + changedMeters(from, to, currency) + "\nYou can choose another plan until then.");
    }

    /** A line for each meter whose allowance or prices differ. */
    static String changedMeters(PlanVersion from, PlanVersion to, String currency) {
        StringBuilder lines = new StringBuilder();
        for (PricedMeter meter : PricedMeter.values()) {
            String now = terms(meter, from.meters().get(meter), currency);
            String then = terms(meter, to.meters().get(meter), currency);
            if (!now.equals(then)) {
                lines.append("\n" + meter.label() + ": " + then + " (now: " + now + ").");
            }
        }
        return lines.toString();
    }

    private static String terms(PricedMeter meter, MeterTerms terms, String currency) {
        if (terms == null || !(terms.priced() || terms.capped())) {
            return "not charged";
        }
        String unit = " " + meter.unit();
        if (terms.capped()) {
            return "capped at " + PlanView.decimal(terms.included()) + unit;
        }
        String each = terms.packageSize() != null
                ? " for each started " + PlanView.decimal(terms.packageSize())
                : meter == PricedMeter.CONNECTIONS ? " each" : " per" + unit;
        return PlanView.decimal(terms.included()) + unit + " included"
                + terms.tiers().stream()
                        .map(tier -> ", then " + Money.price(tier.unitPrices().get(currency), currency) + " " + currency
                                + each
                                + (tier.upTo() == null ? "" : " up to " + PlanView.decimal(tier.upTo()) + " more"))
                        .collect(Collectors.joining())
                + (terms.pricing() == MeterTerms.Pricing.VOLUME ? ", all at the tier reached" : "");
    }

    private void send(Customer customer, String key, String subject, String text) {
        if (!customer.closed) {
            notices.send(customer.orgId, key, subject, withLink(customer, text));
        }
    }

    private String withLink(Customer customer, String text) {
        return text + "\n\n" + notices.link("/orgs/" + customer.orgId + "/billing/plan") + "\n";
    }

    private static String fee(Customer customer, PlanVersion plan) {
        return " Its monthly fee is " + Money.format(plan.price(customer.currency), customer.currency) + " before tax.";
    }

    private static LocalDate day(Instant time) {
        return LocalDate.ofInstant(time, ZoneOffset.UTC);
    }
}
