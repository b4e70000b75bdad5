package io.penstock.billing.subscription;

import io.penstock.billing.customer.Customer;
import io.penstock.billing.customer.Customers;
import io.penstock.billing.invoice.Issuer;
import io.penstock.billing.money.BillingPeriod;
import io.penstock.billing.rating.Billed;
import io.penstock.billing.rating.Charge;
import io.penstock.billing.rating.Fees;
import io.penstock.billing.rating.Interval;
import io.penstock.billing.rating.Item;
import io.penstock.billing.rating.LateUsage;
import io.penstock.billing.rating.LineKind;
import io.penstock.billing.rating.Phase;
import io.penstock.billing.rating.RatedUsage;
import io.penstock.billing.rating.Timeline;
import io.penstock.billing.usage.UsageTotals;
import jakarta.enterprise.context.ApplicationScoped;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;

/** Closes one month of one organisation. */
@ApplicationScoped
public class MonthClose {
    /** Usage that arrives this long after the month's end is still on the month's own invoice. */
    public static final Duration COLLECTION_WINDOW = Duration.ofDays(3);

    private final Customers customers;
    private final Subscriptions subscriptions;
    private final PlanSchedule schedule;
    private final UsageTotals usage;
    private final Issuer issuer;

    MonthClose(
            Customers customers, Subscriptions subscriptions, PlanSchedule schedule, UsageTotals usage, Issuer issuer) {
        this.customers = customers;
        this.subscriptions = subscriptions;
        this.schedule = schedule;
        this.usage = usage;
        this.issuer = issuer;
    }

    public static Instant dueAt(BillingPeriod period) {
        return period.end().plus(COLLECTION_WINDOW);
    }

    /**
     * Closes the organisation's oldest open month unless it is later than {@code last}. The caller's transaction holds
     * the organisation's lock, so the invoice and the mark that the month is closed commit together.
     *
     * @return whether a further month up to {@code last} is open
     */
    public boolean closeOldest(String orgId, BillingPeriod last) {
        Customer customer = customers.get(orgId);
        Instant now = subscriptions.now();
        SubscriptionRow row = schedule.advance(customer, now);
        BillingPeriod period = BillingPeriod.of(row.openMonth);
        if (period.compareTo(last) > 0) {
            return false;
        }
        Timeline timeline = subscriptions.timeline(orgId);
        if (timeline.phases().stream().anyMatch(Phase::chargeable)) {
            Instant cutOff = usage.cutOff(orgId);
            List<Charge> charges = charges(customer, timeline, period, row.usageCutOff, cutOff);
            if (charges.stream().anyMatch(charge -> charge.amount() != 0)) {
                Issuer.Occasion occasion = new Issuer.Occasion(Interval.of(period), now, true, cutOff, null);
                issuer.issueInArrears(
                        customer,
                        charges,
                        occasion,
                        (charge, expiry) -> charge.kind() == LineKind.USAGE
                                ? usageBefore(customer, timeline, charge, expiry, cutOff)
                                : Issuer.evenPartBefore(charge, expiry));
            }
            row.usageCutOff = cutOff;
        }
        row.openMonth = period.end();
        return period.compareTo(last) < 0;
    }

    /** What is left of this month's fees, its usage, corrections of earlier months, and next month's fee. */
    List<Charge> charges(
            Customer customer, Timeline timeline, BillingPeriod period, Instant previousCutOff, Instant cutOff) {
        List<BillingPeriod> changed = previousCutOff == null
                ? List.of()
                : usage.monthsWithUsageAfter(customer.orgId, previousCutOff).stream()
                        .map(BillingPeriod::of)
                        .filter(month -> month.compareTo(period) < 0)
                        .toList();
        Map<Item, Billed> billed = issuer.billed(customer.orgId, changed.isEmpty() ? period : changed.getFirst());
        List<Charge> charges = new ArrayList<>(Fees.due(timeline, period, customer.currency, billed));
        rate(customer, timeline, period, period.end(), cutOff)
                .forEach(use -> use.charge().ifPresent(charges::add));
        for (BillingPeriod month : changed) {
            charges.addAll(LateUsage.corrections(
                    rate(customer, timeline, month, month.end(), previousCutOff),
                    rate(customer, timeline, month, month.end(), cutOff),
                    billed));
        }
        charges.addAll(Fees.due(timeline, period.next(), customer.currency, billed));
        return charges;
    }

    /** What a usage line would charge if nothing had been used from {@code until} on. */
    private long usageBefore(Customer customer, Timeline timeline, Charge charge, Instant until, Instant cutOff) {
        Item item = charge.basis().item();
        long rated = rate(customer, timeline, item.period(), until, cutOff).stream()
                .filter(use -> use.item().equals(item))
                .mapToLong(RatedUsage::amount)
                .sum();
        return Math.min(rated, charge.amount());
    }

    private List<RatedUsage> rate(
            Customer customer, Timeline timeline, BillingPeriod period, Instant until, Instant cutOff) {
        return RatedUsage.of(
                timeline,
                period,
                customer.currency,
                window -> usage.between(
                        customer.orgId, window.from(), until.isBefore(window.to()) ? until : window.to(), cutOff));
    }
}
