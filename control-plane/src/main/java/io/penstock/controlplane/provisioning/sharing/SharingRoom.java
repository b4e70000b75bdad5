package io.penstock.controlplane.provisioning.sharing;

import io.penstock.controlplane.tenants.account.AccountEntity;
import io.penstock.controlplane.tenants.account.AccountShare;
import io.penstock.controlplane.tenants.account.AccountViews;
import io.penstock.controlplane.tenants.plan.Allowance;
import io.penstock.controlplane.tenants.plan.Limit;
import io.penstock.controlplane.tenants.plan.Pool;
import io.penstock.support.problem.ErrorCode;
import io.penstock.support.problem.ProblemException;
import jakarta.inject.Singleton;

/** Says whether an account may have more exports or imports. Runs in its caller's transaction. */
@Singleton
class SharingRoom {
    /** Exports, or imports, of one account whatever its limits. Nodes hold each import against all exports. */
    static final int MAX_SHARES = 1_000;

    private final AccountViews views;
    private final Pool pool;

    SharingRoom(AccountViews views, Pool pool) {
        this.views = views;
        this.pool = pool;
    }

    void require(AccountEntity account, Limit what, int count, int added) {
        long limit = AccountShare.of(views.limits(account)).get(what);
        // An account's own limit cannot go below what it has, so it can be above an override.
        Allowance allowance = Allowance.of(pool.entitlement(account.orgId));
        if (allowance.lowers(what)) {
            limit = Math.min(limit, allowance.allowed().get(what));
        }
        refuseOverLimit(what, limit, count, added);
    }

    static void refuseOverLimit(Limit what, long allowed, int count, int added) {
        long limit = Math.min(allowed, MAX_SHARES);
        if (count + added > limit) {
            String has = added > 1
                    ? count + "; a stream share takes " + added
                    : count > limit ? Integer.toString(count) : "them";
            throw ProblemException.of(
                            ErrorCode.BROKER_REJECTED,
                            "The account may have " + limit + " " + what.code() + " and has " + has + ".")
                    .param("limit", what.code())
                    .param("maximum", limit);
        }
    }
}
