package io.penstock.billing.entitlement;

import io.penstock.billing.budget.BudgetRestrictionChanged;
import io.penstock.billing.catalog.Catalog;
import io.penstock.billing.catalog.CatalogChanged;
import io.penstock.billing.catalog.PlanVersion;
import io.penstock.billing.catalog.PriceBook;
import io.penstock.billing.clock.BillingClock;
import io.penstock.billing.customer.CustomerCreated;
import io.penstock.billing.dunning.StandingChanged;
import io.penstock.billing.ledger.MoneyMoved;
import io.penstock.billing.store.Transactions;
import io.penstock.billing.subscription.SubscriptionChanged;
import io.penstock.support.sql.Sql;
import io.quarkus.runtime.StartupEvent;
import io.quarkus.scheduler.Scheduled;
import jakarta.enterprise.context.ApplicationScoped;
import jakarta.enterprise.event.Observes;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.List;
import java.util.UUID;

/**
 * Marks entitlements for recomputation, in the transaction of the change. The mark commits with the change, so a crash
 * cannot separate them.
 */
@ApplicationScoped
class StaleMarks {
    private final Transactions transactions;
    private final Sql sql;
    private final BillingClock clock;
    private final Catalog catalog;

    StaleMarks(Transactions transactions, Sql sql, BillingClock clock, Catalog catalog) {
        this.transactions = transactions;
        this.sql = sql;
        this.clock = clock;
        this.catalog = catalog;
    }

    /** The caller holds the organisation's lock. These marks go ahead of those from a catalogue change. */
    void mark(String orgId) {
        sql.update("""
                insert into entitlement (org_id, next_at) values (?, ?)
                on conflict (org_id) do update set next_at = excluded.next_at
                """, orgId, clock.now().minus(Duration.ofDays(1)));
    }

    void created(@Observes CustomerCreated event) {
        mark(event.customer().orgId);
    }

    void subscriptionChanged(@Observes SubscriptionChanged event) {
        mark(event.orgId());
    }

    void standingChanged(@Observes StandingChanged event) {
        mark(event.orgId());
    }

    void moneyMoved(@Observes MoneyMoved event) {
        mark(event.orgId());
    }

    void budgetChanged(@Observes BudgetRestrictionChanged event) {
        mark(event.orgId());
    }

    /** The catalogue may have changed while billing was down. */
    void started(@Observes StartupEvent start) {
        catalogChanged(new CatalogChanged());
    }

    /** During a rollout, a process with the previous catalogue may have taken the marks and then stopped. */
    @Scheduled(every = "1m", delayed = "1m", concurrentExecution = Scheduled.ConcurrentExecution.SKIP)
    void markOutdated() {
        catalogChanged(new CatalogChanged());
    }

    void catalogChanged(@Observes CatalogChanged event) {
        PriceBook book = catalog.current();
        String[] current = book.plans().values().stream()
                .flatMap(List::stream)
                .map(plan -> digest(book, plan))
                .toArray(String[]::new);
        transactions.worker(() -> sql.update(
                "update entitlement set next_at = least(next_at, ?) where plan_digest <> all (?::text[])",
                clock.now(),
                current));
    }

    /** Identifies all that an entitlement takes from its plan. */
    static String digest(PriceBook book, PlanVersion plan) {
        String content = Entitlement.PlanRef.of(plan) + " " + plan.limits() + (book.isFree(plan) ? " free" : "");
        return UUID.nameUUIDFromBytes(content.getBytes(StandardCharsets.UTF_8)).toString();
    }
}
