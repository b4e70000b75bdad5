package io.penstock.controlplane.provisioning.reconcile;

import io.penstock.controlplane.tenants.account.AccountEntity;
import io.penstock.controlplane.tenants.account.AccountLimits;
import io.penstock.controlplane.tenants.account.AccountShare;
import io.penstock.controlplane.tenants.account.Hold;
import io.penstock.controlplane.tenants.plan.Restriction;
import java.util.ArrayList;
import java.util.List;

/** What an account's restriction and hold change in its claims. Pure. */
final class PlanClaims {
    private static final String TAG = "penstock-restriction:";
    private static final String POOLED_TAG = "penstock.pooled_limits";
    private static final String ARCHIVE_TAG = "penstock.archive_bytes:";

    /** The smallest limits under which the broker still lists an account's streams. */
    private static final AccountLimits.JetStream VISIBLE = new AccountLimits.JetStream(0, 1, 1, 1, 1, -1, -1, false);

    private PlanClaims() {}

    /** {@code hold} may be null. */
    static List<String> tags(AccountEntity account, Hold hold, List<String> others) {
        String restriction = account.restriction;
        if (restriction == null && hold != null && hold.blocking()) {
            restriction = Restriction.BLOCK_GROWTH.because(null);
        }
        List<String> tags = new ArrayList<>(others);
        if (account.pooled) {
            tags.add(POOLED_TAG);
        }
        // A tag that says nothing would change the content of generations that account-service has already.
        if (account.archiveBytes != account.impliedArchiveLimit()) {
            tags.add(ARCHIVE_TAG + account.archiveBytes);
        }
        if (!account.planTags.isEmpty()) {
            tags.addAll(List.of(account.planTags.split(",")));
        }
        if (restriction != null) {
            tags.add(TAG + restriction);
        }
        return List.copyOf(tags);
    }

    /**
     * With no connections allowed, a node that does not know the tag refuses clients too. JetStream is turned off only after the
     * hold has ended, since it would hide the streams that must be measured.
     */
    static AccountLimits limits(AccountEntity account, AccountLimits limits) {
        boolean closed = Restriction.STOP_ALL.isNamedBy(account.restriction);
        boolean keptOn = account.held != null && !AccountShare.hasJetStream(limits);
        return new AccountLimits(
                closed ? 0 : limits.connections(),
                closed ? 0 : limits.leafNodes(),
                limits.subscriptions(),
                limits.payloadBytes(),
                limits.imports(),
                limits.exports(),
                limits.archiveBytes(),
                limits.wildcardExports(),
                limits.bearerTokensAllowed(),
                keptOn ? VISIBLE : limits.jetstream(),
                keptOn ? null : limits.tiers());
    }
}
