package io.penstock.billing.entitlement;

import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.databind.ObjectMapper;
import io.penstock.billing.budget.BudgetRestriction;
import io.penstock.billing.budget.BudgetRestrictions;
import io.penstock.billing.catalog.Catalog;
import io.penstock.billing.clock.BillingClock;
import io.penstock.billing.customer.Customers;
import io.penstock.billing.dunning.Dunning;
import io.penstock.billing.store.DueRows;
import io.penstock.billing.store.Transactions;
import io.penstock.billing.subscription.Entitled;
import io.penstock.billing.subscription.FirstPayment;
import io.penstock.billing.subscription.Subscription;
import io.penstock.billing.subscription.Subscriptions;
import io.penstock.support.sql.Sql;
import io.quarkus.scheduler.Scheduled;
import jakarta.enterprise.context.ApplicationScoped;
import java.io.UncheckedIOException;
import java.time.Instant;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;

/** Computes and stores entitlements. Each change gets a generation that is higher than all committed before it. */
@ApplicationScoped
public class Entitlements implements Entitled {
    private final Transactions transactions;
    private final Sql sql;
    private final DueRows due;
    private final BillingClock clock;
    private final ObjectMapper json;
    private final Customers customers;
    private final Subscriptions subscriptions;
    private final Overrides overrides;
    private final Dunning dunning;
    private final BudgetRestrictions budgets;
    private final Catalog catalog;
    private final FirstPayment firstPayment;

    private record Stored(long generation, String content) {}

    Entitlements(
            Transactions transactions,
            Sql sql,
            DueRows due,
            BillingClock clock,
            ObjectMapper json,
            Customers customers,
            Subscriptions subscriptions,
            Overrides overrides,
            Dunning dunning,
            BudgetRestrictions budgets,
            Catalog catalog,
            FirstPayment firstPayment) {
        this.transactions = transactions;
        this.sql = sql;
        this.due = due;
        this.clock = clock;
        this.json = json;
        this.customers = customers;
        this.subscriptions = subscriptions;
        this.overrides = overrides;
        this.dunning = dunning;
        this.budgets = budgets;
        this.catalog = catalog;
        this.firstPayment = firstPayment;
    }

    @Scheduled(
            every = "1s",
            concurrentExecution = Scheduled.ConcurrentExecution.SKIP,
            skipExecutionIf = Scheduled.ApplicationNotRunning.class)
    public void round() {
        due.each("entitlement", "org_id", clock::now, row -> row.getString("org_id"), this::refresh);
    }

    /** Brings the stored entitlement up to date and returns it. Call this outside any transaction. */
    public Entitlement refresh(String orgId) {
        return transactions.worker(() -> publish(orgId));
    }

    /** Computes the entitlement in the caller's transaction without storing it. Its generation is 0. */
    public Entitlement compute(String orgId) {
        return compute(orgId, subscriptions.current(orgId));
    }

    @Override
    public Map<String, Long> overrides(String orgId) {
        return overrides.list(orgId).stream().collect(Collectors.toMap(LimitOverride::limit, LimitOverride::value));
    }

    @Override
    public Standing standing(String orgId) {
        return compute(orgId).standing();
    }

    private Entitlement compute(String orgId, Subscription subscription) {
        List<BudgetRestriction> restrictions = budgets.of(orgId);
        Standing standing = Standing.of(
                subscription.trialing(),
                dunning.caseOf(orgId).orElse(null),
                dunning.suspensionOf(orgId).orElse(null),
                restrictions);
        return Entitlement.of(
                orgId,
                firstPayment.planInForce(orgId),
                overrides.list(orgId),
                standing,
                restrictions,
                subscription.trialing() || catalog.current().isFree(subscription.plan()),
                budgets.stopTransfers(orgId));
    }

    /** Must be the last work of a worker transaction, because it may hold up all other publications until the commit. */
    Entitlement publish(String orgId) {
        transactions.lock(orgId);
        customers.get(orgId);
        Subscription subscription = subscriptions.current(orgId);
        Entitlement entitlement = compute(orgId, subscription);
        Instant expiry = entitlement.overrideExpiresAt().values().stream()
                .min(Comparator.naturalOrder())
                .orElse(null);
        Stored stored = sql.first(
                        """
                        insert into entitlement (org_id, plan_digest, next_at) values (?, ?, ?)
                        on conflict (org_id) do update
                        set plan_digest = excluded.plan_digest, next_at = excluded.next_at, tries = 0
                        returning generation, content
                        """,
                        row -> new Stored(row.getLong(1), row.getString(2)),
                        orgId,
                        StaleMarks.digest(catalog.current(), subscription.plan()),
                        expiry)
                .orElseThrow();
        String content = write(entitlement);
        if (content.equals(stored.content())) {
            return entitlement.at(stored.generation());
        }
        long generation = nextGeneration();
        sql.update(
                "update entitlement set generation = ?, state = ?, content = ? where org_id = ?",
                generation,
                entitlement.standing().state(),
                content,
                orgId);
        return entitlement.at(generation);
    }

    /** It is at least the time in milliseconds, so generations keep rising after the database is restored from a backup. */
    private long nextGeneration() {
        return sql.first(
                        "update entitlement_generation set value = greatest(value + 1, ?) returning value",
                        row -> row.getLong(1),
                        System.currentTimeMillis())
                .orElseThrow();
    }

    /** Those with a generation above {@code after}, ascending. */
    List<Entitlement> after(long after, int limit) {
        return transactions.worker(() -> sql.list(
                "select generation, content from entitlement where generation > ? order by generation limit ?",
                row -> read(row.getString(2)).at(row.getLong(1)),
                after,
                limit));
    }

    private String write(Entitlement entitlement) {
        try {
            return json.writeValueAsString(entitlement);
        } catch (JsonProcessingException e) {
            throw new UncheckedIOException(e);
        }
    }

    private Entitlement read(String content) {
        try {
            return json.readValue(content, Entitlement.class);
        } catch (JsonProcessingException e) {
            throw new UncheckedIOException(e);
        }
    }
}
