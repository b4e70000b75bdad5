package io.penstock.billing.subscription;

import io.penstock.billing.catalog.Catalog;
import io.penstock.billing.customer.Customer;
import io.penstock.billing.customer.Customers;
import io.penstock.billing.money.BillingPeriod;
import io.penstock.billing.rating.Phase;
import io.penstock.billing.rating.Timeline;
import io.penstock.billing.usage.UsageTotals;
import jakarta.enterprise.context.ApplicationScoped;
import java.time.Instant;
import java.util.Optional;

/** Says when the monthly run will next issue an invoice, in the caller's transaction. */
@ApplicationScoped
public class NextInvoice {
    private final Catalog catalog;
    private final Customers customers;
    private final Subscriptions subscriptions;
    private final MonthClose close;

    NextInvoice(Catalog catalog, Customers customers, Subscriptions subscriptions, MonthClose close) {
        this.catalog = catalog;
        this.customers = customers;
        this.subscriptions = subscriptions;
        this.close = close;
    }

    /** When the organisation's oldest open month is closed, with or without an invoice. */
    public Instant nextRun(String orgId) {
        return MonthClose.dueAt(BillingPeriod.of(subscriptions.row(orgId).openMonth));
    }

    /** Empty if no paid plan goes on into the next month, and nothing is left to bill of this month or an earlier one. */
    public Optional<Instant> at(String orgId) {
        Timeline timeline = subscriptions.timeline(orgId);
        SubscriptionRow row = subscriptions.row(orgId);
        BillingPeriod open = BillingPeriod.of(row.openMonth);
        if (timeline.present().plan().priced()
                && !catalog.current().defaultPlan().equals(row.scheduledPlan)) {
            return Optional.of(MonthClose.dueAt(open));
        }
        if (timeline.phases().stream().noneMatch(Phase::chargeable)) {
            return Optional.empty();
        }
        Customer customer = customers.get(orgId);
        BillingPeriod now = BillingPeriod.of(subscriptions.now());
        for (BillingPeriod month = open; month.compareTo(now) <= 0; month = month.next()) {
            if (close.charges(customer, timeline, month, row.usageCutOff, UsageTotals.EVERYTHING).stream()
                    .anyMatch(charge ->
                            charge.amount() != 0 && charge.interval().from().isBefore(now.end()))) {
                return Optional.of(MonthClose.dueAt(month));
            }
        }
        return Optional.empty();
    }
}
