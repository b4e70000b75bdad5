package io.penstock.billing.subscription;

import io.penstock.billing.catalog.Catalog;
import io.penstock.billing.catalog.PlanVersion;
import io.penstock.billing.catalog.PlanView;
import io.penstock.billing.catalog.PriceBook;
import io.penstock.billing.catalog.PricedMeter;
import io.penstock.billing.customer.Customer;
import io.penstock.billing.invoice.Draft;
import io.penstock.billing.invoice.InvoiceView;
import io.penstock.billing.invoice.Invoices;
import io.penstock.billing.invoice.Issuer;
import io.penstock.billing.money.BillingPeriod;
import io.penstock.billing.rating.Charge;
import io.penstock.billing.rating.Fees;
import io.penstock.billing.rating.Interval;
import io.penstock.billing.rating.RatedUsage;
import io.penstock.billing.rating.Timeline;
import io.penstock.billing.subscription.Quote.Action;
import io.penstock.billing.tax.Tax;
import io.penstock.billing.tax.TaxRates;
import io.penstock.billing.usage.Usage;
import io.penstock.billing.usage.UsageTotals;
import io.penstock.support.problem.ErrorCode;
import io.penstock.support.problem.ProblemException;
import jakarta.inject.Singleton;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.stream.Collectors;

/** Works out what a tenant's choice of plan means, without changing anything. */
@Singleton
class Quotes {
    private static final Draft NO_CHARGE = new Draft(List.of(), Tax.NONE, 0);

    private final Catalog catalog;
    private final Subscriptions subscriptions;
    private final PlanSchedule schedule;
    private final Issuer issuer;
    private final Invoices invoices;
    private final TaxRates taxRates;
    private final FirstPurchase firstPurchase;
    private final UsageTotals usage;

    record Allowance(String meter, String included) {}

    Quotes(
            Catalog catalog,
            Subscriptions subscriptions,
            PlanSchedule schedule,
            Issuer issuer,
            Invoices invoices,
            TaxRates taxRates,
            FirstPurchase firstPurchase,
            UsageTotals usage) {
        this.catalog = catalog;
        this.subscriptions = subscriptions;
        this.schedule = schedule;
        this.issuer = issuer;
        this.invoices = invoices;
        this.taxRates = taxRates;
        this.firstPurchase = firstPurchase;
        this.usage = usage;
    }

    Quote quote(Customer customer, SubscriptionRow row, String planKey, Instant now) {
        PlanVersion present = subscriptions.plan(row);
        String defaultPlan = catalog.current().defaultPlan();
        PlanVersion target = clean(planKey).equals(present.key())
                ? present
                : newest(
                        customer, planKey, plan -> plan.isPublic() || plan.key().equals(defaultPlan));
        List<ProblemException> refusals = new ArrayList<>();
        if (customer.closed) {
            refusals.add(ProblemException.conflict("The organisation is closed."));
        }
        boolean keep = target.key().equals(present.key());
        if (target.priced() && !customer.hasCompleteProfile() && (!keep || row.trialEndsAt != null)) {
            refusals.add(ProblemException.of(
                    ErrorCode.VALIDATION_FAILED,
                    "A paid plan needs a complete billing profile: legal name, address, city and country."));
        }
        boolean upgrade = target.price(customer.currency) > present.price(customer.currency)
                || (target.priced() && !present.priced());
        if (upgrade || (target.priced() && row.trialEndsAt != null)) {
            firstPurchase.refusal(customer, target).ifPresent(refusals::add);
        }
        if (keep) {
            return new Quote(Action.KEEP, target, now, NO_CHARGE, List.of(), refusals);
        }
        if (upgrade) {
            invoices.unpaid(customer.orgId).stream()
                    .filter(invoice -> !invoice.dueAt().isAfter(now))
                    .findFirst()
                    .ifPresent(invoice -> refusals.add(overdue(invoice)));
        }
        List<Excess> excess = schedule.excess(customer, row, target);
        // Giving up a trial must stay possible, or a trial that was confirmed could not be cancelled.
        if (!excess.isEmpty() && (row.trialEndsAt == null || target.priced())) {
            refusals.add(infeasible(target, excess));
        }
        if (!upgrade) {
            return new Quote(
                    Action.DOWNGRADE, target, PlanSchedule.effectiveAt(row, target, now), NO_CHARGE, excess, refusals);
        }
        if (target.trialDays() > 0 && !row.trialUsed && !present.priced()) {
            return new Quote(Action.START_TRIAL, target, now, NO_CHARGE, excess, refusals);
        }
        BillingPeriod month = BillingPeriod.of(now);
        List<Charge> charges = new ArrayList<>(prorations(customer, target, now, month));
        if (!chargeable(customer, charges) && firstPurchase.paysFirst(customer)) {
            charges.addAll(prorations(customer, target, now, month.next()));
        }
        return chargeable(customer, charges)
                ? new Quote(Action.UPGRADE, target, now, issuer.draft(customer, charges, now), excess, refusals)
                : new Quote(Action.UPGRADE_BILLED_LATER, target, now, plain(customer, charges), excess, refusals);
    }

    /** What is left of the month's allowances after an upgrade. Connections and caps stay whole, and are left out. */
    List<Allowance> allowances(Customer customer, Quote quote) {
        if (quote.action() != Quote.Action.UPGRADE && quote.action() != Quote.Action.UPGRADE_BILLED_LATER) {
            return List.of();
        }
        Timeline timeline =
                subscriptions.timeline(customer.orgId).changedTo(quote.target(), false, quote.effectiveAt());
        BillingPeriod month = BillingPeriod.of(quote.effectiveAt());
        // The running hour is not divided yet, and all of its usage is from before the upgrade.
        Function<Interval, Usage> soFar = window -> window.from().isBefore(quote.effectiveAt())
                ? usage.between(
                        customer.orgId,
                        window.from(),
                        window.to().equals(quote.effectiveAt()) ? month.end() : window.to(),
                        UsageTotals.EVERYTHING)
                : Usage.NONE;
        return RatedUsage.of(timeline, month, customer.currency, soFar).stream()
                .filter(use -> use.phase().equals(timeline.present()))
                .filter(use -> use.item().meter() != PricedMeter.CONNECTIONS
                        && use.terms().priced())
                .map(use -> new Allowance(use.item().meter().key(), PlanView.decimal(use.included())))
                .toList();
    }

    private Draft plain(Customer customer, List<Charge> charges) {
        return Draft.of(charges, taxRates.of(customer), 0, 0, 0);
    }

    private boolean chargeable(Customer customer, List<Charge> charges) {
        long total = plain(customer, charges).total();
        return total > 0 && total >= catalog.current().terms(customer.currency).minimumCharge();
    }

    /** The new plan for the rest of the month, less unused time that was billed. Other fees wait for the monthly run. */
    private List<Charge> prorations(Customer customer, PlanVersion target, Instant now, BillingPeriod period) {
        Timeline timeline = subscriptions.timeline(customer.orgId).changedTo(target, false, now);
        return Fees.due(timeline, period, customer.currency, issuer.billed(customer.orgId, period)).stream()
                .filter(fee -> fee.amount() < 0
                        || fee.basis().item().phase() == timeline.present().number())
                .toList();
    }

    /** The newest version of a plan among those that the caller may choose. */
    PlanVersion newest(Customer customer, String planKey, Predicate<PlanVersion> allowed) {
        PriceBook book = catalog.current();
        PlanVersion plan = book.newest(clean(planKey))
                .filter(allowed)
                .orElseThrow(() -> ProblemException.invalid(
                        "plan",
                        "one of "
                                + book.offers().stream()
                                        .filter(allowed)
                                        .map(PlanVersion::key)
                                        .collect(Collectors.joining(", "))));
        if (plan.priced() && !book.currencies().containsKey(customer.currency)) {
            throw ProblemException.invalid(
                    "plan",
                    "it is not sold in " + customer.currency + "; choose another currency in the billing profile");
        }
        return plan;
    }

    private static String clean(String planKey) {
        return planKey == null ? "" : planKey.strip().toLowerCase(Locale.ROOT);
    }

    private static ProblemException overdue(InvoiceView invoice) {
        return ProblemException.of(
                ErrorCode.PAYMENT_REQUIRED, "Invoice " + invoice.number() + " is overdue. Pay it before you upgrade.");
    }

    private static ProblemException infeasible(PlanVersion target, List<Excess> excess) {
        return ProblemException.of(
                        ErrorCode.PLAN_NOT_FEASIBLE,
                        "The organisation is over these limits of the " + target.name() + " plan: "
                                + Excess.describe(excess)
                                + ". Remove what you do not need (a stream counts with its max_bytes), then try again.")
                .param("excess", excess);
    }
}
