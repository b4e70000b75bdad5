package io.penstock.billing.subscription;

import io.penstock.billing.catalog.Catalog;
import io.penstock.billing.catalog.PlanVersion;
import io.penstock.billing.customer.Customer;
import io.penstock.billing.customer.CustomerChanged;
import io.penstock.billing.customer.Customers;
import io.penstock.billing.money.BillingPeriod;
import io.penstock.billing.store.Transactions;
import io.penstock.support.sql.Sql;
import io.quarkus.scheduler.Scheduled;
import jakarta.enterprise.context.ApplicationScoped;
import jakarta.enterprise.event.Observes;
import java.time.Duration;
import java.time.Instant;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Stream;
import org.jboss.logging.Logger;

/** Carries out what was planned for later: downgrades, the end of trials, and moves to another version. */
@ApplicationScoped
public class PlanSchedule {
    static final Duration MOVE_NOTICE = Duration.ofDays(30);

    private static final Logger LOG = Logger.getLogger(PlanSchedule.class);
    private static final Duration RETRY = Duration.ofDays(1);
    private static final List<Integer> TRIAL_REMINDER_DAYS = List.of(1, 3, 7);
    private static final int MAX_PER_QUERY = 1_000;

    private final Transactions transactions;
    private final Sql sql;
    private final Catalog catalog;
    private final Customers customers;
    private final Subscriptions subscriptions;
    private final Entitled entitled;
    private final PlanMail mail;

    PlanSchedule(
            Transactions transactions,
            Sql sql,
            Catalog catalog,
            Customers customers,
            Subscriptions subscriptions,
            Entitled entitled,
            PlanMail mail) {
        this.transactions = transactions;
        this.sql = sql;
        this.catalog = catalog;
        this.customers = customers;
        this.subscriptions = subscriptions;
        this.entitled = entitled;
        this.mail = mail;
    }

    @Scheduled(every = "5s", delayed = "3s", concurrentExecution = Scheduled.ConcurrentExecution.SKIP)
    public void round() {
        for (String orgId : transactions.worker(this::due)) {
            try {
                transactions.change(orgId, () -> advance(customers.get(orgId), subscriptions.now()));
            } catch (RuntimeException failed) {
                LOG.errorf(failed, "The planned change of %s failed and will be tried again", orgId);
            }
        }
    }

    private Set<String> due() {
        Set<String> orgs = new TreeSet<>(sql.list(
                "select org_id from subscription where due_at <= ? order by due_at limit ?",
                row -> row.getString(1),
                subscriptions.now(),
                MAX_PER_QUERY));
        catalog.current().plans().values().stream()
                .flatMap(List::stream)
                .filter(plan -> plan.moveTo() != null)
                .forEach(plan -> orgs.addAll(sql.list(
                        "select org_id from subscription where plan_key = ? and plan_version = ?"
                                + " and move_version is distinct from ? and trial_ends_at is null limit ?",
                        row -> row.getString(1),
                        plan.key(),
                        plan.version(),
                        plan.moveTo(),
                        MAX_PER_QUERY)));
        return orgs;
    }

    /** Closing cancels the plan. What has been paid for the month is not given back. */
    void closed(@Observes CustomerChanged event) {
        Customer customer = event.customer();
        if (!customer.closed) {
            return;
        }
        Instant now = subscriptions.now();
        SubscriptionRow row = advance(customer, now);
        if (subscriptions.plan(row).priced()) {
            schedule(customer, row, catalog.current().defaultVersion(), now);
        }
    }

    /**
     * Applies what is due. A change that is applied late still counts from the time it was planned for. The caller
     * holds the organisation's lock.
     */
    SubscriptionRow advance(Customer customer, Instant now) {
        SubscriptionRow row = subscriptions.row(customer.orgId);
        if (row.scheduledPlan != null && !now.isBefore(Objects.requireNonNullElse(row.retryAt, row.scheduledAt))) {
            applyScheduled(customer, row, now);
        }
        if (row.trialEndsAt != null && !now.isBefore(row.trialEndsAt)) {
            subscriptions.start(customer, row, subscriptions.plan(row), row.trialEndsAt, null);
        }
        if (row.trialEndsAt == null) {
            move(customer, row, now);
        } else {
            TRIAL_REMINDER_DAYS.stream()
                    .filter(days -> !now.isBefore(reminderAt(row, days)))
                    .findFirst()
                    .ifPresent(days -> mail.trialEnds(customer, row, subscriptions.plan(row), days));
        }
        setDue(row, now);
        return row;
    }

    private void applyScheduled(Customer customer, SubscriptionRow row, Instant now) {
        PlanVersion target = catalog.current().version(row.scheduledPlan, row.scheduledVersion);
        List<Excess> excess =
                row.scheduledForced ? List.of() : excess(row, target, Excess.needed(customer.used, row.inUse));
        if (excess.isEmpty()) {
            subscriptions.start(customer, row, target, row.retryAt == null ? row.scheduledAt : now, null);
            mail.changed(customer, row, target);
        } else {
            row.retryAt = now.plus(RETRY);
            mail.infeasible(customer, row, target, excess, now);
        }
    }

    private void move(Customer customer, SubscriptionRow row, Instant now) {
        Integer wanted = subscriptions.plan(row).moveTo();
        if (!Objects.equals(wanted, row.moveVersion)) {
            row.revision++;
            row.moveVersion = wanted;
            row.moveAt = null;
            if (wanted != null) {
                PlanVersion target = catalog.current().version(row.planKey, wanted);
                subscriptions.promise(customer, target);
                row.moveAt =
                        BillingPeriod.of(now.plus(MOVE_NOTICE).minusSeconds(1)).end();
                mail.moves(customer, row, subscriptions.plan(row), target);
            }
        } else if (wanted != null && !now.isBefore(row.moveAt)) {
            // A downgrade that waits for the organisation to fit outlives the move.
            String plan = row.scheduledPlan;
            Integer version = row.scheduledVersion;
            Instant at = row.scheduledAt;
            Instant retryAt = row.retryAt;
            subscriptions.start(customer, row, catalog.current().version(row.planKey, wanted), row.moveAt, null);
            row.scheduledPlan = plan;
            row.scheduledVersion = version;
            row.scheduledAt = at;
            row.retryAt = retryAt;
        }
    }

    /** Use that could not be measured does not prevent scheduling a downgrade. It does prevent applying it. */
    List<Excess> excess(Customer customer, SubscriptionRow row, PlanVersion target) {
        Map<String, Long> needed = Excess.needed(customer.used, row.inUse);
        boolean unmeasured = row.inUse != null && row.inUse.isEmpty();
        if (unmeasured
                && target.price(customer.currency) < subscriptions.plan(row).price(customer.currency)) {
            needed.keySet().retainAll(Set.of("accounts", "projects", "members"));
        }
        return excess(row, target, needed);
    }

    private List<Excess> excess(SubscriptionRow row, PlanVersion target, Map<String, Long> needed) {
        return Excess.of(subscriptions.plan(row), target, entitled.overrides(row.orgId), needed);
    }

    /** When a downgrade to this plan, asked for now, takes effect. */
    static Instant effectiveAt(SubscriptionRow row, PlanVersion target, Instant now) {
        if (row.retryAt != null && target.key().equals(row.scheduledPlan)) {
            return now;
        }
        return Objects.requireNonNullElse(row.trialEndsAt, BillingPeriod.of(now).end());
    }

    /** The end of a trial and a closed organisation do not wait for feasibility, since waiting would cost money. */
    void schedule(Customer customer, SubscriptionRow row, PlanVersion target, Instant now) {
        subscriptions.promise(customer, target);
        Instant at = effectiveAt(row, target, now);
        if (!target.key().equals(row.scheduledPlan) || !at.equals(row.scheduledAt)) {
            row.revision++;
        }
        row.scheduledPlan = target.key();
        row.scheduledVersion = target.version();
        row.scheduledAt = at;
        row.scheduledForced = row.trialEndsAt != null || customer.closed;
        row.retryAt = null;
        advance(customer, now);
    }

    void withdraw(SubscriptionRow row, Instant now) {
        if (row.scheduledPlan != null) {
            row.revision++;
            row.unschedule();
            setDue(row, now);
        }
    }

    private static void setDue(SubscriptionRow row, Instant now) {
        Stream<Instant> reminders = row.trialEndsAt == null
                ? Stream.of()
                : TRIAL_REMINDER_DAYS.stream()
                        .map(days -> reminderAt(row, days))
                        .filter(now::isBefore);
        Instant scheduled = row.retryAt == null ? row.scheduledAt : row.retryAt;
        row.dueAt = Stream.concat(reminders, Stream.of(scheduled, row.trialEndsAt, row.moveAt))
                .filter(Objects::nonNull)
                .min(Comparator.naturalOrder())
                .orElse(null);
    }

    private static Instant reminderAt(SubscriptionRow row, int days) {
        return row.trialEndsAt.minus(Duration.ofDays(days));
    }
}
