package io.penstock.controlplane.tenants.plan;

import io.penstock.controlplane.clients.billing.Billing;
import io.penstock.controlplane.platform.tenancy.Scope;
import io.penstock.controlplane.tenants.org.Closing;
import io.penstock.support.problem.ErrorCode;
import io.penstock.support.problem.ProblemException;
import io.penstock.support.sql.Sql;
import jakarta.enterprise.context.ApplicationScoped;
import java.time.Clock;
import java.util.Map;

/** An organisation's pool. Whatever adds to it or raises a share asks here, in the transaction of the change. */
@ApplicationScoped
public class Pool {
    private final Entitlements entitlements;
    private final PooledAccounts accounts;
    private final Billing billing;
    private final Closing closing;
    private final Sql sql;
    private final Clock clock;

    Pool(Entitlements entitlements, PooledAccounts accounts, Billing billing, Closing closing, Sql sql, Clock clock) {
        this.entitlements = entitlements;
        this.accounts = accounts;
        this.billing = billing;
        this.closing = closing;
        this.sql = sql;
        this.clock = clock;
    }

    /** False in an installation without billing, where nothing is limited. */
    public boolean exists() {
        return billing.configured();
    }

    /** Waits for other changes of the pool and of the entitlement. Take it before reading or locking the rows to change. */
    public void lock(String orgId) {
        entitlements.lock(orgId);
    }

    /** Takes the lock, so the answer stays true until the transaction ends. */
    public Room room(Scope scope) {
        lock(scope.orgId());
        Entitlement entitlement = entitlement(scope.orgId());
        return new Room(
                entitlement,
                entitlement.limitsNothing() ? PoolUse.NONE : new PoolUse(accounts.of(scope), pooledCounts(scope)));
    }

    /** Brings a hold of staff, or its end, into the claims of the organisation's accounts. */
    public void restrict(Scope scope) {
        lock(scope.orgId());
        accounts.restrict(scope, entitlements.of(scope.orgId()));
    }

    public long connectorsOf(Scope scope, String accountId) {
        return sql.one(
                "select count(*) from connector where org_id = ?1 and account_id = ?2",
                Sql.LONG,
                scope.orgId(),
                accountId);
    }

    /** Takes no lock. */
    public boolean limitsNothing(String orgId) {
        return entitlement(orgId).limitsNothing();
    }

    /** Refuses a change in a closed organisation. Under the lock, the answer stays true until the transaction ends. */
    public void requireOpen(String orgId) {
        if (closing.isClosed(orgId)) {
            throw ProblemException.of(
                            ErrorCode.STATE_CONFLICT,
                            "The organisation is closed. Its invoices can still be read and paid. Start a new one for anything else.")
                    .param("state", "closed");
        }
    }

    public Standing standing(String orgId) {
        return entitlements.of(orgId).standing();
    }

    /** Without billing the limits are gone, but a restriction stays: only billing lifts one. */
    public Entitlement entitlement(String orgId) {
        Entitlement copy = entitlements.of(orgId);
        Entitlement.InitialPlan unlimited = Entitlement.InitialPlan.UNLIMITED;
        return exists()
                ? copy
                : new Entitlement(
                        orgId,
                        copy.generation(),
                        unlimited.plan(),
                        unlimited.limits(),
                        null,
                        null,
                        copy.standing(),
                        copy.projectRestrictions(),
                        copy.throttles(),
                        false,
                        false);
    }

    /** Returns the use for reports. Unlike {@link #room}, it counts the schema versions of every account. */
    PoolUse use(Scope scope) {
        long versions = sql.one(
                "select coalesce(max((select count(*) from schema_version v where v.account_id = a.id)), 0)"
                        + " from account a where a.org_id = ?1 and a.deleted_at is null",
                Sql.LONG,
                scope.orgId());
        Amounts counts = pooledCounts(scope).plus(new Amounts(Map.of(Limit.SCHEMA_VERSIONS, versions)));
        return new PoolUse(accounts.of(scope), counts);
    }

    private Amounts pooledCounts(Scope scope) {
        return sql.one(
                "select (select count(*) from project where org_id = ?1 and deleted_at is null),"
                        + " (select count(*) from membership where org_id = ?1) + (select count(*) from invitation"
                        + " where org_id = ?1 and state = 'pending' and expires_at > ?2),"
                        + " (select count(*) from connector c join account a on a.id = c.account_id"
                        + " where c.org_id = ?1 and a.deleted_at is null)",
                row -> new Amounts(Map.of(
                        Limit.PROJECTS,
                        row.getLong(1),
                        Limit.MEMBERS,
                        row.getLong(2),
                        Limit.CONNECTORS,
                        row.getLong(3))),
                scope.orgId(),
                clock.instant());
    }
}
