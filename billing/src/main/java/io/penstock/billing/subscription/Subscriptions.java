package io.penstock.billing.subscription;

import io.penstock.billing.catalog.Catalog;
import io.penstock.billing.catalog.PlanVersion;
import io.penstock.billing.catalog.PriceBook;
import io.penstock.billing.catalog.SoldVersions;
import io.penstock.billing.clock.BillingClock;
import io.penstock.billing.customer.Customer;
import io.penstock.billing.customer.CustomerCreated;
import io.penstock.billing.money.BillingPeriod;
import io.penstock.billing.rating.Accrual;
import io.penstock.billing.rating.Phase;
import io.penstock.billing.rating.Timeline;
import io.penstock.billing.usage.Divisions;
import io.penstock.support.problem.ErrorCode;
import io.penstock.support.problem.ProblemException;
import io.penstock.support.sql.Sql;
import jakarta.annotation.Priority;
import jakarta.enterprise.context.ApplicationScoped;
import jakarta.enterprise.event.Event;
import jakarta.enterprise.event.Observes;
import jakarta.persistence.EntityManager;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.List;

/** Each organisation's plan, now and over time. Methods run in the caller's transaction. */
@ApplicationScoped
public class Subscriptions {
    private final EntityManager entities;
    private final Sql sql;
    private final Catalog catalog;
    private final SoldVersions sold;
    private final BillingClock clock;
    private final Divisions divisions;
    private final Event<SubscriptionChanged> changes;

    Subscriptions(
            EntityManager entities,
            Sql sql,
            Catalog catalog,
            SoldVersions sold,
            BillingClock clock,
            Divisions divisions,
            Event<SubscriptionChanged> changes) {
        this.entities = entities;
        this.sql = sql;
        this.catalog = catalog;
        this.sold = sold;
        this.clock = clock;
        this.divisions = divisions;
        this.changes = changes;
    }

    /** Runs before other observers, which may ask for the plan. */
    void subscribe(@Observes @Priority(1) CustomerCreated event) {
        Customer customer = event.customer();
        PriceBook book = catalog.current();
        PlanVersion plan = customer.initialPlan == null
                ? book.defaultVersion()
                : book.newest(customer.initialPlan)
                        .orElseThrow(() -> ProblemException.invalid("initial_plan", "the catalogue has no such plan"));
        Instant now = clock.now();
        SubscriptionRow row = new SubscriptionRow();
        row.orgId = customer.orgId;
        row.planKey = plan.key();
        row.selfServed = customer.initialPlan == null;
        row.openMonth = BillingPeriod.of(now).start();
        entities.persist(row);
        // Usage is kept by the hour and may be older than billing's knowledge of the organisation.
        start(customer, row, plan, plan.priced() ? now.truncatedTo(ChronoUnit.HOURS) : row.openMonth, null);
    }

    /** Fails with 404 for an unknown organisation. */
    public Subscription current(String orgId) {
        SubscriptionRow row = row(orgId);
        return new Subscription(plan(row), row.trialEndsAt);
    }

    /** The plan after a scheduled change or an announced move. A downgrade that was found infeasible does not count. */
    public PlanVersion upcoming(String orgId) {
        SubscriptionRow row = row(orgId);
        if (row.scheduledPlan != null && row.retryAt == null) {
            return catalog.current().version(row.scheduledPlan, row.scheduledVersion);
        }
        return row.moveVersion == null ? plan(row) : catalog.current().version(row.planKey, row.moveVersion);
    }

    SubscriptionRow row(String orgId) {
        SubscriptionRow row = entities.find(SubscriptionRow.class, orgId);
        if (row == null) {
            throw ProblemException.of(ErrorCode.NOT_FOUND, "There is no such organisation.");
        }
        return row;
    }

    PlanVersion plan(SubscriptionRow row) {
        return catalog.current().version(row.planKey, row.planVersion);
    }

    Timeline timeline(String orgId) {
        PriceBook book = catalog.current();
        List<Phase> phases = sql.list(
                "select *, lead(starts_at) over (order by number) as ends_at from subscription_phase"
                        + " where org_id = ? order by number",
                row -> new Phase(
                        row.getInt("number"),
                        book.version(row.getString("plan_key"), row.getInt("plan_version")),
                        row.getBoolean("trial"),
                        Sql.instant(row, "starts_at"),
                        Sql.instant(row, "ends_at")),
                orgId);
        List<Timeline.Change> accruals = sql.list(
                "select starts_at, accrual from accrual_change where org_id = ? order by position",
                row -> new Timeline.Change(Sql.instant(row, "starts_at"), Accrual.valueOf(row.getString("accrual"))),
                orgId);
        return new Timeline(phases, accruals);
    }

    /** Plans change at whole seconds. */
    Instant now() {
        return clock.now().truncatedTo(ChronoUnit.SECONDS);
    }

    /** Puts the organisation on a plan from {@code at} on, and drops whatever was scheduled for the previous one. */
    void start(Customer customer, SubscriptionRow row, PlanVersion plan, Instant at, Instant trialEndsAt) {
        promise(customer, plan);
        Instant start = sql.first(
                        """
                insert into subscription_phase (org_id, number, plan_key, plan_version, trial, starts_at)
                select ?, coalesce(max(number), 0) + 1, ?, ?, ?, greatest(?, max(starts_at))
                from subscription_phase where org_id = ? returning starts_at
                """,
                        phase -> Sql.instant(phase, "starts_at"),
                        row.orgId,
                        plan.key(),
                        plan.version(),
                        trialEndsAt != null,
                        at,
                        row.orgId)
                .orElseThrow();
        divisions.add(row.orgId, start);
        if (trialEndsAt != null) {
            divisions.add(row.orgId, trialEndsAt);
        }
        row.revision++;
        row.planKey = plan.key();
        row.planVersion = plan.version();
        row.trialEndsAt = trialEndsAt;
        row.trialUsed |= trialEndsAt != null;
        row.moveVersion = null;
        row.moveAt = null;
        row.dueAt = null;
        row.unschedule();
        changes.fire(new SubscriptionChanged(row.orgId));
    }

    /** From now on neither the version's terms nor, if it has prices, the customer's currency can change. */
    void promise(Customer customer, PlanVersion plan) {
        sold.record(plan, customer.currency);
        customer.currencyFixed |= plan.priced();
    }
}
