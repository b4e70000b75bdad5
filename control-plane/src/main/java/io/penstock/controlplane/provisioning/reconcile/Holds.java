package io.penstock.controlplane.provisioning.reconcile;

import io.penstock.controlplane.platform.task.DueHandler;
import io.penstock.controlplane.platform.task.DueTasks;
import io.penstock.controlplane.platform.tenancy.Principal;
import io.penstock.controlplane.platform.tenancy.Scope;
import io.penstock.controlplane.platform.tenancy.Tenancy;
import io.penstock.controlplane.tenants.account.AccountEntity;
import io.penstock.controlplane.tenants.account.AccountLimits;
import io.penstock.controlplane.tenants.account.AccountPool;
import io.penstock.controlplane.tenants.account.AccountRepository;
import io.penstock.controlplane.tenants.account.AccountShare;
import io.penstock.controlplane.tenants.account.AccountUse;
import io.penstock.controlplane.tenants.account.AccountViews;
import io.penstock.controlplane.tenants.account.Hold;
import io.penstock.controlplane.tenants.account.SyncQueue;
import io.penstock.controlplane.tenants.plan.Amounts;
import io.penstock.controlplane.tenants.plan.Pool;
import jakarta.enterprise.context.ApplicationScoped;
import java.time.Clock;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.concurrent.locks.LockSupport;
import org.jboss.logging.Logger;

/**
 * Gives back to the pool what a lowered or deleted account no longer takes. Until the broker has the change, clients can still use
 * the old limits; so the streams are measured only after that, and whatever they take beyond the new limits stays held.
 */
@ApplicationScoped
public class Holds implements DueHandler {

    private static final Logger LOG = Logger.getLogger(Holds.class);

    /** How many holds a call releases before it is checked, and how long it waits for the broker to confirm. */
    private static final int MOST_PER_CALL = 10;

    private static final Duration LONGEST_WAIT = Duration.ofSeconds(3);
    private static final Duration POLL = Duration.ofMillis(200);

    private final Tenancy tenancy;
    private final Pool pool;
    private final AccountPool shares;
    private final AccountRepository accounts;
    private final AccountViews views;
    private final AccountUse use;
    private final Reconciler reconciler;
    private final SyncQueue queue;
    private final DueTasks due;
    private final Clock clock;

    Holds(
            Tenancy tenancy,
            Pool pool,
            AccountPool shares,
            AccountRepository accounts,
            AccountViews views,
            AccountUse use,
            Reconciler reconciler,
            SyncQueue queue,
            DueTasks due,
            Clock clock) {
        this.tenancy = tenancy;
        this.pool = pool;
        this.shares = shares;
        this.accounts = accounts;
        this.views = views;
        this.use = use;
        this.reconciler = reconciler;
        this.queue = queue;
        this.due = due;
        this.clock = clock;
    }

    @Override
    public String kind() {
        return Hold.TASK;
    }

    @Override
    public void run(DueTasks.Task task) {
        settle(task.orgId(), task.ref());
        tenancy.runAs(task.orgId(), scope -> {
            pool.lock(scope.orgId());
            AccountEntity row = accounts.findById(task.ref());
            if (holds(row)) {
                due.add(scope, Hold.TASK, row.id, row.id, clock.instant().plus(nextLook(row)));
            }
            return null;
        });
    }

    private Duration nextLook(AccountEntity row) {
        if (!shares.hold(row).measured()) {
            return Duration.ofSeconds("failed".equals(row.syncState) ? 5 : 0);
        }
        return row.deletedAt == null ? Duration.ofSeconds(30) : Duration.ofHours(1);
    }

    /**
     * Settles the holds of the organisation that owns {@code object} now, so that one call can take what the call before it gave up.
     * Call it outside any transaction. A hold that cannot be settled stays.
     */
    public void release(Principal who, String object) {
        if (!pool.exists()) {
            return;
        }
        List<AccountEntity> rows = tenancy.onResource(
                who, object, scope -> pool.limitsNothing(scope.orgId()) ? List.of() : releasable(scope));
        Instant deadline = clock.instant().plus(LONGEST_WAIT);
        for (AccountEntity row : rows) {
            try {
                boolean synced = row.observedGeneration >= row.desiredGeneration;
                while (!synced
                        && !reconciler.now(row.orgId, row.id)
                        && clock.instant().isBefore(deadline)) {
                    LockSupport.parkNanos(POLL.toNanos());
                }
                settle(row.orgId, row.id);
            } catch (RuntimeException failed) {
                LOG.debugf("account %s keeps its hold for now: %s", row.id, failed.toString());
            }
            if (!clock.instant().isBefore(deadline)) {
                return;
            }
        }
    }

    private List<AccountEntity> releasable(Scope scope) {
        return accounts.list("orgId = ?1 and held is not null order by updatedAt desc", scope.orgId()).stream()
                .filter(row -> row.deletedAt == null || !shares.hold(row).measured())
                .limit(MOST_PER_CALL)
                .toList();
    }

    private void settle(String orgId, String accountId) {
        AccountEntity seen = tenancy.runAs(orgId, scope -> accounts.findById(accountId));
        if (!holds(seen) || seen.observedGeneration < seen.desiredGeneration) {
            return;
        }
        AccountLimits limits = views.limits(seen);
        AccountUse.Use now = use.ofStreams(accountId);
        Amounts excess = seen.deletedAt == null ? AccountShare.excess(limits, now) : AccountShare.inUse(now);
        boolean over = excess.exceeds(Amounts.NONE);
        boolean blocking = over && (seen.deletedAt != null || (seen.pooled && limits.tiers() != null));
        String held = over ? shares.write(shares.own(seen).plus(excess), true, blocking) : null;
        boolean claimsChange =
                blocking != shares.hold(seen).blocking() || (!over && !AccountShare.hasJetStream(limits));
        tenancy.runAs(orgId, scope -> {
            pool.lock(orgId);
            int changed = accounts.update(
                    "held = ?1 where id = ?2 and desiredGeneration = ?3 and held = ?4",
                    held,
                    accountId,
                    seen.desiredGeneration,
                    seen.held);
            if (changed == 1 && claimsChange) {
                queue.touch(orgId, accountId);
            }
            return null;
        });
    }

    private static boolean holds(AccountEntity row) {
        return row != null && row.held != null && !"deleting".equals(row.state);
    }
}
