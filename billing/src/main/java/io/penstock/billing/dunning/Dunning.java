package io.penstock.billing.dunning;

import io.penstock.billing.catalog.CatalogChanged;
import io.penstock.billing.catalog.PlanVersion;
import io.penstock.billing.clock.BillingClock;
import io.penstock.billing.dunning.Ladder.Position;
import io.penstock.billing.dunning.Ladder.Step;
import io.penstock.billing.hold.Hold;
import io.penstock.billing.invoice.InvoiceIssued;
import io.penstock.billing.invoice.InvoiceReopened;
import io.penstock.billing.invoice.InvoiceSettled;
import io.penstock.billing.invoice.InvoiceView;
import io.penstock.billing.invoice.Invoices;
import io.penstock.billing.payment.CardCollections;
import io.penstock.billing.payment.CollectionChanged;
import io.penstock.billing.payment.ProviderFailed;
import io.penstock.billing.rating.Accrual;
import io.penstock.billing.store.DueRows;
import io.penstock.billing.store.Transactions;
import io.penstock.billing.subscription.Accruals;
import io.penstock.billing.subscription.SubscriptionChanged;
import io.penstock.billing.subscription.Subscriptions;
import io.penstock.support.problem.ProblemException;
import io.penstock.support.sql.Sql;
import io.quarkus.runtime.StartupEvent;
import io.quarkus.scheduler.Scheduled;
import jakarta.enterprise.context.ApplicationScoped;
import jakarta.enterprise.event.Event;
import jakarta.enterprise.event.Observes;
import java.time.Instant;
import java.util.Comparator;
import java.util.List;
import java.util.Objects;
import java.util.Optional;

/**
 * Moves organisations along the ladder and keeps suspensions by staff. Nothing here deletes a tenant's data. Apart from
 * {@link #round}, methods run in the caller's transaction, and those that write need the organisation's lock.
 */
@ApplicationScoped
public class Dunning {
    private final Transactions transactions;
    private final Sql sql;
    private final DueRows due;
    private final BillingClock clock;
    private final Invoices invoices;
    private final Subscriptions subscriptions;
    private final Accruals accruals;
    private final CardCollections collections;
    private final DunningMails mails;
    private final Event<StandingChanged> changes;
    private final Hold hold;

    Dunning(
            Transactions transactions,
            Sql sql,
            DueRows due,
            BillingClock clock,
            Invoices invoices,
            Subscriptions subscriptions,
            Accruals accruals,
            CardCollections collections,
            DunningMails mails,
            Event<StandingChanged> changes,
            Hold hold) {
        this.transactions = transactions;
        this.sql = sql;
        this.due = due;
        this.clock = clock;
        this.invoices = invoices;
        this.subscriptions = subscriptions;
        this.accruals = accruals;
        this.collections = collections;
        this.mails = mails;
        this.changes = changes;
        this.hold = hold;
    }

    /** Empty while nothing is overdue. */
    public Optional<DunningCase> caseOf(String orgId) {
        return sql.first(
                "select * from dunning_case where org_id = ? and step is not null",
                row -> new DunningCase(
                        Step.valueOf(row.getString("step")),
                        Sql.instant(row, "since"),
                        row.getString("next_step") == null ? null : Step.valueOf(row.getString("next_step")),
                        Sql.instant(row, "next_step_at")),
                orgId);
    }

    public Optional<Suspension> suspensionOf(String orgId) {
        return sql.first(
                "select reason, since from suspension where org_id = ?",
                row -> new Suspension(Suspension.Reason.valueOf(row.getString("reason")), Sql.instant(row, "since")),
                orgId);
    }

    /** Suspending again changes only the reason. */
    public void suspend(String orgId, Suspension.Reason reason) {
        int changed = sql.update("""
                insert into suspension values (?, ?, ?)
                on conflict (org_id) do update set reason = excluded.reason where suspension.reason <> excluded.reason
                """, orgId, reason, clock.now());
        if (changed > 0) {
            mails.suspendedByStaff(orgId, reason);
            announce(orgId);
        }
    }

    /** Lifts a suspension by staff. Restrictions for unpaid invoices stay. */
    public void restore(String orgId) {
        Step step = caseOf(orgId).map(DunningCase::step).orElse(null);
        if (sql.update("delete from suspension where org_id = ?", orgId) > 0) {
            mails.restoredByStaff(orgId, restricts(step));
            announce(orgId);
        } else if (restricts(step)) {
            throw ProblemException.conflict("The organisation is restricted for unpaid invoices, not by staff."
                    + " Mark them paid or void them to restore it.");
        }
    }

    @Scheduled(
            every = "2s",
            concurrentExecution = Scheduled.ConcurrentExecution.SKIP,
            skipExecutionIf = Scheduled.ApplicationNotRunning.class)
    public void round() {
        if (transactions.worker(hold::isHeld)) {
            return;
        }
        due.each(
                "dunning_case",
                "org_id",
                clock::now,
                row -> row.getString("org_id"),
                orgId -> transactions.change(orgId, () -> {
                    evaluate(orgId);
                    return null;
                }));
    }

    void issued(@Observes InvoiceIssued event) {
        InvoiceView invoice = invoices.view(event.orgId(), event.invoiceId());
        if (invoice.amountDue() > 0) {
            evaluateBy(event.orgId(), invoice.dueAt());
        }
    }

    /** The payment and the return to service commit together. */
    void settled(@Observes InvoiceSettled event) {
        evaluate(event.orgId());
    }

    /** The next round evaluates it. By then every invoice of the reversal has its grace. */
    void reopened(@Observes InvoiceReopened event) {
        evaluateBy(event.orgId(), clock.now());
    }

    private void evaluateBy(String orgId, Instant time) {
        sql.update("""
                insert into dunning_case as c (org_id, next_at) values (?, ?)
                on conflict (org_id) do update set next_at = least(c.next_at, excluded.next_at)
                """, orgId, time);
    }

    void collectionChanged(@Observes CollectionChanged event) {
        evaluate(event.orgId());
    }

    void providerFailed(@Observes ProviderFailed event) {
        sql.update("""
                update dunning_case set postponed_step = next_step, postponed_until = ? where org_id = ? and next_step_at < ?
                """, event.graceUntil(), event.orgId(), event.graceUntil());
        evaluate(event.orgId());
    }

    /**
     * After a restore, an open invoice may have been paid by a transfer that staff have yet to record again. No step
     * of dunning therefore comes before {@code until}.
     */
    public void postpone(String orgId, Instant until) {
        if (caseOf(orgId).isPresent()) {
            providerFailed(new ProviderFailed(orgId, until));
        } else {
            collections.graceUntil(orgId, until);
        }
    }

    /** Another plan may have other days. */
    void planChanged(@Observes SubscriptionChanged event) {
        if (caseOf(event.orgId()).isPresent()) {
            evaluate(event.orgId());
        }
    }

    void started(@Observes StartupEvent start) {
        catalogChanged(new CatalogChanged());
    }

    void catalogChanged(@Observes CatalogChanged event) {
        transactions.worker(
                () -> sql.update("update dunning_case set next_at = ? where step is not null", clock.now()));
    }

    private void evaluate(String orgId) {
        DunningCase before = caseOf(orgId).orElse(null);
        List<InvoiceView> unpaid = invoices.unpaid(orgId);
        Instant dueAt = unpaid.stream()
                .map(collections::overdueAt)
                .min(Comparator.naturalOrder())
                .orElse(null);
        Position position = dueAt == null
                ? null
                : ladder(orgId).at(dueAt, collections.firstDecline(orgId).orElse(null), clock.now());
        DunningCase after = position == null
                ? null
                : new DunningCase(position.step(), position.since(), position.next(), position.nextAt());
        boolean worse = after != null && (before == null || after.step().compareTo(before.step()) > 0);
        boolean held = hold.isHeld();
        if (worse && held) {
            evaluateBy(orgId, clock.now());
            return;
        }
        if (dueAt == null) {
            sql.update("delete from dunning_case where org_id = ?", orgId);
        } else {
            store(orgId, after, position == null ? dueAt : position.changesAt());
        }
        if (position != null && position.reminderAt() != null && !held) {
            remind(orgId, position, unpaid, worse);
        }
        if (before != null
                && restricts(before.step())
                && (after == null || !restricts(after.step()))
                && suspensionOf(orgId).isEmpty()) {
            mails.restored(orgId);
        }
        if (!Objects.equals(before, after)) {
            announce(orgId);
        }
    }

    private void store(String orgId, DunningCase at, Instant nextAt) {
        DunningCase row = Objects.requireNonNullElse(at, new DunningCase(null, null, null, null));
        sql.update("""
                insert into dunning_case (org_id, step, since, next_step, next_step_at, next_at) values (?, ?, ?, ?, ?, ?)
                on conflict (org_id) do update
                set step = excluded.step, since = excluded.since, next_step = excluded.next_step,
                    next_step_at = excluded.next_step_at, next_at = excluded.next_at, tries = 0
                """, orgId, row.step(), row.since(), row.next(), row.nextAt(), nextAt);
    }

    /** Mails if a reminder has fallen due since the last mail, or if the step has become stricter. */
    private void remind(String orgId, Position position, List<InvoiceView> unpaid, boolean worse) {
        int isDue = sql.update("""
                update dunning_case set reminded_at = ? where org_id = ? and (? or reminded_at is null or reminded_at < ?)
                """, clock.now(), orgId, worse, position.reminderAt());
        if (isDue > 0) {
            mails.remind(orgId, position, unpaid);
        }
    }

    private void announce(String orgId) {
        Step step = caseOf(orgId).map(DunningCase::step).orElse(null);
        Accrual accrual = Accrual.FULL;
        if (step == Step.PENDING_DELETION) {
            accrual = Accrual.NONE;
        } else if (step == Step.SUSPENDED || suspensionOf(orgId).isPresent()) {
            accrual = Accrual.STORAGE_ONLY;
        }
        accruals.set(orgId, accrual);
        changes.fire(new StandingChanged(orgId));
    }

    private Ladder ladder(String orgId) {
        PlanVersion.Dunning days = subscriptions.current(orgId).plan().dunning();
        Ladder planned = days == null
                ? new Ladder(null, null, null)
                : new Ladder(days.restrictAfterDays(), days.suspendAfterDays(), days.pendingDeletionAfterDays());
        return sql.first(
                        "select postponed_step, postponed_until from dunning_case where org_id = ? and postponed_step is not null",
                        row -> planned.postponing(Step.valueOf(row.getString(1)), Sql.instant(row, "postponed_until")),
                        orgId)
                .orElse(planned);
    }

    private static boolean restricts(Step step) {
        return step != null && step != Step.PAST_DUE;
    }
}
