package io.penstock.controlplane.tenants.account;

import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.databind.ObjectMapper;
import io.penstock.claims.RateLimits;
import io.penstock.controlplane.platform.task.DueTasks;
import io.penstock.controlplane.platform.tenancy.Scope;
import io.penstock.controlplane.platform.tenancy.StaffHolds;
import io.penstock.controlplane.tenants.plan.Amounts;
import io.penstock.controlplane.tenants.plan.Entitlement;
import io.penstock.controlplane.tenants.plan.Limit;
import io.penstock.controlplane.tenants.plan.Pool;
import io.penstock.controlplane.tenants.plan.PooledAccounts;
import io.penstock.controlplane.tenants.plan.Room;
import jakarta.enterprise.context.ApplicationScoped;
import java.time.Clock;
import java.util.List;
import java.util.Objects;

/** Keeps accounts within their organisation's pool and standing. Every method runs in its caller's transaction. */
@ApplicationScoped
public class AccountPool implements PooledAccounts {
    private static final String LEGAL_HOLD_TAG = "penstock.legal_hold";

    private final Pool pool;
    private final StaffHolds staffHolds;
    private final AccountRepository accounts;
    private final AccountViews views;
    private final SyncQueue queue;
    private final DueTasks due;
    private final NodePayload nodes;
    private final ObjectMapper json;
    private final Clock clock;

    AccountPool(
            Pool pool,
            StaffHolds staffHolds,
            AccountRepository accounts,
            AccountViews views,
            SyncQueue queue,
            DueTasks due,
            NodePayload nodes,
            ObjectMapper json,
            Clock clock) {
        this.pool = pool;
        this.staffHolds = staffHolds;
        this.accounts = accounts;
        this.views = views;
        this.queue = queue;
        this.due = due;
        this.nodes = nodes;
        this.json = json;
        this.clock = clock;
    }

    public DefaultLimits defaults(Room room, String accountId) {
        return new DefaultLimits(room, accountId, nodes.maxBytes());
    }

    /** Checks an account before its row is written, and gives it the restriction of its project. */
    void admit(Room room, AccountEntity row) {
        room.requireShare(row.id, Amounts.NONE, share(row));
        nodes.require("limits.payload_bytes", views.limits(row).payloadBytes());
        room.requireFewDeleted();
        setRates(room, row, RateLimits.NONE, row.rateLimits);
        row.restriction = room.entitlement().restrictionOf(row.projectId);
        row.restrictionGeneration = row.restriction == null ? 0 : row.desiredGeneration;
        row.pooled = room.entitlement().boundsJetStream();
        row.planTags = room.entitlement().tags();
    }

    /** Checks and sets an account's own rates. */
    public void setRates(Room room, AccountEntity row, RateLimits before, RateLimits next) {
        room.requireRates(before, next);
        row.rateLimits = next;
        row.planRateLimits = room.entitlement().ratesOf(row.projectId);
    }

    /** Checks new limits. What they give up stays held until the broker has them. */
    public void change(Scope scope, Room room, AccountEntity row, AccountLimits next) {
        AccountLimits old = views.limits(row);
        Amounts before = share(row);
        Amounts wanted = AccountShare.of(next);
        Amounts after = wanted.max(before.pooled());
        room.requireShare(row.id, before, after);
        if (next.payloadBytes() != old.payloadBytes()) {
            nodes.require("limits.payload_bytes", next.payloadBytes());
        }
        if (row.held == null && !(pool.exists() && (after.exceeds(wanted) || AccountUse.lowersJetStream(old, next)))) {
            return;
        }
        // Clients can fill a lowered tier until the broker has the change, and a raised one afterwards. Either the pool
        // holds both,
        // or the streams wait until they have been measured.
        Amounts both = after.max(before.plus(AccountShare.tierRaises(old, next)).pooled());
        boolean fits = room.fits(row.id, before, both);
        Hold earlier = hold(row);
        boolean stillBlocked = earlier != null && earlier.blocking() && next.tiers() != null;
        putOnHold(scope, row, fits ? both : after, !fits || stillBlocked);
    }

    /** Holds the account's present share until the broker has its lower limits. */
    public void holdShare(Scope scope, AccountEntity row) {
        putOnHold(scope, row, share(row), row.held != null && hold(row).blocking());
    }

    /** Call before the row is marked as deleted. Imports could still fill the streams of a deleted account. */
    public void delete(Scope scope, AccountEntity row) {
        if (pool.exists()) {
            putOnHold(scope, row, share(row), true);
        }
    }

    /** Call while the row is still marked as deleted. */
    public void restore(Scope scope, Room room, AccountEntity row) {
        AccountLimits limits = views.limits(row);
        Amounts held = share(row);
        room.requireShare(row.id, held, AccountShare.of(limits).max(held));
        if (row.held != null) {
            putOnHold(scope, row, held, row.pooled && limits.tiers() != null);
        }
    }

    private void putOnHold(Scope scope, AccountEntity row, Amounts amounts, boolean blocking) {
        row.held = write(amounts, false, blocking);
        due.add(scope, Hold.TASK, row.id, row.id, clock.instant());
    }

    /** A hold has no account slot and no ceilings: a deleted account gives those up at once. */
    public String write(Amounts amounts, boolean measured, boolean blocking) {
        Amounts held = Amounts.of(limit -> limit.pooled() && limit != Limit.ACCOUNTS ? amounts.get(limit) : 0);
        return json.valueToTree(new Hold(held.toWire(), measured, blocking)).toString();
    }

    /** The account's hold, or null. */
    public Hold hold(AccountEntity row) {
        try {
            return row.held == null ? null : json.readValue(row.held, Hold.class);
        } catch (JsonProcessingException damaged) {
            throw new IllegalStateException("a stored hold cannot be read", damaged);
        }
    }

    /** What the account takes of the pool, its hold included. */
    public Amounts share(AccountEntity row) {
        return own(row).max(
                        row.held == null
                                ? Amounts.NONE
                                : Amounts.fromWire(hold(row).amounts()));
    }

    /** What the account's limits give it. */
    public Amounts own(AccountEntity row) {
        return row.deletedAt == null ? AccountShare.of(views.limits(row)) : Amounts.NONE;
    }

    @Override
    public List<Entry> of(Scope scope) {
        return accounts.list("orgId = ?1 order by id", scope.orgId()).stream()
                .map(row -> {
                    Amounts share = share(row);
                    return new Entry(
                            row.id,
                            row.name,
                            row.projectId,
                            row.publicKey,
                            row.deletedAt != null,
                            share,
                            share.above(row.held == null ? share : own(row)));
                })
                .toList();
    }

    /** These are stored with the account, because account-service takes only one content for each generation. */
    @Override
    public void restrict(Scope scope, Entitlement entitlement) {
        String tags = entitlement.tags();
        if (staffHolds.isHeld(scope.orgId())) {
            tags = tags.isEmpty() ? LEGAL_HOLD_TAG : tags + "," + LEGAL_HOLD_TAG;
        }
        for (AccountEntity row : accounts.list("orgId = ?1 and state <> 'deleting' order by id", scope.orgId())) {
            String restriction = entitlement.restrictionOf(row.projectId);
            boolean same = Objects.equals(restriction, row.restriction);
            RateLimits rates = entitlement.ratesOf(row.projectId);
            if (!same
                    || !tags.equals(row.planTags)
                    || row.pooled != entitlement.boundsJetStream()
                    || !rates.equals(row.planRateLimits)) {
                long generation = queue.touch(scope.orgId(), row.id);
                accounts.update(
                        "restriction = ?1, restrictionGeneration = ?2, pooled = ?3, planRateLimits = ?4,"
                                + " planTags = ?5 where id = ?6",
                        restriction,
                        same ? row.restrictionGeneration : generation,
                        entitlement.boundsJetStream(),
                        rates,
                        tags,
                        row.id);
            }
        }
    }

    @Override
    public boolean enforcing(Scope scope) {
        return accounts.count(
                        "orgId = ?1 and state <> 'deleting' and observedGeneration < restrictionGeneration",
                        scope.orgId())
                > 0;
    }
}
