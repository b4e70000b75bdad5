package io.penstock.controlplane.tenants.plan;

import io.penstock.claims.RateLimits;
import io.penstock.support.problem.ErrorCode;
import io.penstock.support.problem.ProblemException;
import java.util.Arrays;
import java.util.Optional;

/** What an organisation's plan leaves room for at one moment. Pure. */
public final class Room {
    /** Deleted accounts take no slot of the plan, so their number has a bound of its own. */
    static final int DELETED_PER_ACCOUNT = 10;

    private static final String UPGRADE = "move to a larger plan.";

    private final Entitlement entitlement;
    private final Amounts allowed;
    private final PoolUse use;

    Room(Entitlement entitlement, PoolUse use) {
        this.entitlement = entitlement;
        this.allowed = entitlement.allowed();
        this.use = use;
    }

    public Entitlement entitlement() {
        return entitlement;
    }

    public boolean limits(Limit limit) {
        return allowed.get(limit) != Amounts.UNLIMITED;
    }

    /**
     * The default for one limit of an account: {@code usual} if that fits, else the account's part of what the others have left.
     * A ceiling is the plan's or its override, if the plan has one.
     *
     * @param weight how many times the value counts against the pool
     */
    public long fit(String accountId, Limit limit, long usual, int weight) {
        if (!limit.pooled()) {
            long ofPlan = entitlement.planLimits().get(limit.code());
            return ofPlan >= 0 && limits(limit)
                    ? allowed.get(limit)
                    : Math.min(ofPlan < 0 ? usual : ofPlan, allowed.get(limit));
        }
        Amounts others = others(accountId);
        long left = Amounts.left(allowed.get(limit), others.get(limit));
        if (Amounts.product(usual, weight) <= left) {
            return usual;
        }
        long slots = limits(Limit.ACCOUNTS) ? allowed.get(Limit.ACCOUNTS) - others.get(Limit.ACCOUNTS) : 2;
        return left / Math.max(1, slots) / weight;
    }

    /** What the other accounts leave of a pooled limit. */
    public long left(String accountId, Limit limit) {
        return Amounts.left(allowed.get(limit), others(accountId).get(limit));
    }

    /** Refuses one more of something that the plan limits for each account, of which the account has {@code used}. */
    public void requireOneMoreInAccount(Limit limit, long used) {
        requireGrowthAllowed();
        if (used >= allowed.get(limit)) {
            throw exceeded(
                    limit,
                    used,
                    1,
                    " for each account, and this one has " + limit.quantity(used) + ". Delete one, or " + UPGRADE);
        }
    }

    /** Refuses to restore an account whose {@code count} objects no longer fit into the pool. */
    public void requireRestorable(Limit limit, long count) {
        long used = use.total().get(limit);
        if (count > Amounts.left(allowed.get(limit), used)) {
            throw exceeded(
                    limit,
                    used,
                    count,
                    ". This account has " + count + " and the others have " + used + ". Delete some of theirs, or "
                            + UPGRADE);
        }
    }

    /** Refuses one more project, member or connector. */
    public void requireOneMore(Limit limit) {
        requireGrowthAllowed();
        long used = use.total().get(limit);
        if (used >= allowed.get(limit)) {
            throw countExceeded(limit, used);
        }
    }

    /** Refuses a share that is raised beyond the plan. What is not raised passes, even where it is over. */
    public void requireShare(String accountId, Amounts before, Amounts after) {
        if (!after.exceeds(before)) {
            return;
        }
        requireGrowthAllowed();
        Amounts others = others(accountId);
        firstExceeded(others, before, after).ifPresent(limit -> {
            long asked = after.get(limit);
            if (limit == Limit.ACCOUNTS) {
                throw countExceeded(limit, others.get(limit));
            }
            if (limit.pooled()) {
                throw poolExceeded(limit, accountId, asked);
            }
            throw exceeded(
                    limit,
                    before.get(limit),
                    asked,
                    " for each account, and this one would have " + limit.quantity(asked) + ". Ask for less, or "
                            + UPGRADE);
        });
    }

    /**
     * Checks a change of an account's own rates. One that is unlimited follows the plan, and one that stays as it is or is lowered passes
     * even where the plan has since become smaller.
     */
    public void requireRates(RateLimits before, RateLimits after) {
        RateLimits plan = entitlement.allowedRates();
        for (Rate rate : Rate.values()) {
            long most = Amounts.fromWire(rate.of(plan));
            long old = Amounts.fromWire(rate.of(before));
            long asked = rate.of(after);
            if (Amounts.fromWire(rate.of(after.min(plan))) > Math.min(old, most)) {
                requireGrowthAllowed();
            }
            if (asked > most && (asked > old || old == Amounts.UNLIMITED)) {
                throw exceeded(
                        rate.code(),
                        rate.describe(most) + " for each account on each node, and this one would have "
                                + rate.describe(asked) + ". Ask for less, use -1 to follow the plan, or " + UPGRADE,
                        most,
                        old,
                        asked);
            }
        }
    }

    /** Whether the pool has room for the account to go from one share to the other. */
    public boolean fits(String accountId, Amounts before, Amounts after) {
        return firstExceeded(others(accountId), before, after).isEmpty();
    }

    private Optional<Limit> firstExceeded(Amounts others, Amounts before, Amounts after) {
        return Arrays.stream(Limit.values())
                .filter(limit -> after.get(limit) > before.get(limit))
                .filter(limit ->
                        Amounts.sum(limit.pooled() ? others.get(limit) : 0, after.get(limit)) > allowed.get(limit))
                .findFirst();
    }

    /** Refuses a new account while too many deleted ones wait to be purged. */
    public void requireFewDeleted() {
        long deleted =
                use.accounts().stream().filter(PooledAccounts.Entry::deleted).count();
        long most = Amounts.product(Math.max(1, allowed.get(Limit.ACCOUNTS)), DELETED_PER_ACCOUNT);
        if (deleted >= most) {
            throw exceeded(
                    Limit.ACCOUNTS,
                    use.total().get(Limit.ACCOUNTS),
                    1,
                    " and " + most + " deleted ones that can still be restored, and the organisation has " + deleted
                            + " of those. Restore one and use it, wait until one is purged, or " + UPGRADE);
        }
    }

    private void requireGrowthAllowed() {
        if (entitlement.standing().refusesGrowth()) {
            throw entitlement.standing().refusal();
        }
    }

    private Amounts others(String accountId) {
        return use.sum(PooledAccounts.Entry::share, account -> !account.id().equals(accountId));
    }

    private ProblemException countExceeded(Limit limit, long used) {
        String rest = limit == Limit.MEMBERS
                ? ", open invitations included. Remove a member, revoke an invitation, or "
                : ". Delete one, or ";
        return exceeded(limit, used, 1, ", and the organisation has " + limit.quantity(used) + rest + UPGRADE);
    }

    private ProblemException poolExceeded(Limit limit, String accountId, long asked) {
        long others = others(accountId).get(limit);
        StringBuilder text = new StringBuilder(" for all accounts together");
        if (limit == Limit.STORAGE_BYTES || limit == Limit.MEMORY_BYTES) {
            text.append(", counting every replica");
        }
        text.append(". This account would take ").append(limit.quantity(asked));
        if (others > 0) {
            text.append(", but the others take ")
                    .append(limit.quantity(others))
                    .append(", which leaves ")
                    .append(limit.quantity(Amounts.left(allowed.get(limit), others)))
                    .append(". Ask for less, lower another account's limit, or ");
        } else {
            text.append(". Ask for less, or ");
        }
        text.append(UPGRADE);
        long deleted = held(limit, accountId, true);
        if (deleted > 0) {
            text.append(" Deleted accounts still hold ")
                    .append(limit.describe(deleted))
                    .append(" until they are purged. To free that now, restore them and delete their streams")
                    .append(" and buckets with permanent=true.");
        }
        long lowered = held(limit, accountId, false);
        if (lowered > 0) {
            text.append(" Accounts whose limits were lowered still hold ")
                    .append(limit.describe(lowered))
                    .append(" until the broker has the new limits and their streams fit into them.");
        }
        return exceeded(limit, use.total().get(limit), asked, text.toString());
    }

    private long held(Limit limit, String except, boolean deleted) {
        return use.sum(
                        PooledAccounts.Entry::held,
                        account -> account.deleted() == deleted && !account.id().equals(except))
                .get(limit);
    }

    private ProblemException exceeded(Limit limit, long used, long requested, String rest) {
        return exceeded(limit.code(), limit.describe(allowed.get(limit)) + rest, allowed.get(limit), used, requested);
    }

    private ProblemException exceeded(String limit, String text, long most, long used, long requested) {
        // An override holds on every plan, so a larger one would not help.
        boolean overridden = Amounts.toWire(most) != entitlement.planLimits().getOrDefault(limit, -1L);
        return ProblemException.of(
                        ErrorCode.PLAN_LIMIT_EXCEEDED,
                        overridden
                                ? "The service's staff allow " + text.replace(UPGRADE, "contact support.")
                                : "The " + entitlement.plan().name() + " plan allows " + text)
                .param("limit", limit)
                .param("allowed", Amounts.toWire(most))
                .param("used", Amounts.toWire(used))
                .param("requested", Amounts.toWire(requested))
                .param("plan", entitlement.plan().key());
    }
}
