package io.penstock.accountservice.account;

import io.penstock.accountservice.audit.AuditLog;
import io.penstock.accountservice.store.AccountEntity;
import io.penstock.accountservice.store.Accounts;
import io.penstock.accountservice.store.CalloutEntity;
import io.penstock.accountservice.store.Callouts;
import io.penstock.accountservice.store.RevocationEvent;
import io.penstock.accountservice.store.Revocations;
import io.penstock.accountservice.store.SyncState;
import io.penstock.claims.AccountClaims;
import io.penstock.claims.UserClaims;
import io.penstock.statement.Statement;
import io.penstock.support.problem.ErrorCode;
import io.penstock.support.problem.ProblemException;
import io.penstock.support.sql.Transaction;
import jakarta.enterprise.context.ApplicationScoped;
import java.security.SecureRandom;
import java.time.Clock;
import java.util.List;
import java.util.Map;

/** Turns an account's auth callout on and off, and keeps its sentinel valid. */
@ApplicationScoped
public class CalloutService {
    private final SecureRandom random = new SecureRandom();
    private final Accounts accounts;
    private final Callouts callouts;
    private final Revocations revocations;
    private final ClaimsBuilder claims;
    private final CalloutClaims calloutClaims;
    private final AuditLog audit;
    private final Clock clock;

    CalloutService(
            Accounts accounts,
            Callouts callouts,
            Revocations revocations,
            ClaimsBuilder claims,
            CalloutClaims calloutClaims,
            AuditLog audit,
            Clock clock) {
        this.accounts = accounts;
        this.callouts = callouts;
        this.revocations = revocations;
        this.claims = claims;
        this.calloutClaims = calloutClaims;
        this.audit = audit;
        this.clock = clock;
    }

    /** @param xkey null if requests are not encrypted */
    public record View(
            String accountId,
            String serviceUserId,
            String xkey,
            List<String> targetAccountIds,
            String sentinelJwt,
            String sentinelCreds,
            SyncState syncState) {}

    public boolean isEnabled(String accountId) {
        return Transaction.call(() -> callouts.findById(accountId) != null);
    }

    public View get(String accountId) {
        return Transaction.call(() -> {
            CalloutEntity callout = callouts.findByIdOptional(accountId)
                    .orElseThrow(() ->
                            ProblemException.of(ErrorCode.NOT_FOUND, "account " + accountId + " has no auth callout"));
            AccountEntity account = accounts.findById(accountId);
            AccountLocks.requireAlive(account);
            return new View(
                    accountId,
                    callout.serviceUserId,
                    callout.xkey.isEmpty() ? null : callout.xkey,
                    calloutClaims.targets(callout).stream()
                            .map(target -> target.accountId)
                            .toList(),
                    callout.sentinelJwt,
                    Sentinel.of(callout).credentials(),
                    account.syncState());
        });
    }

    /** Creates or changes the callout. True when the account's claims have to change. */
    public boolean put(Statement statement, String accountId, CalloutSpec spec) {
        CalloutSpec.check(spec);
        String targets = String.join(",", spec.targetAccountIds());
        return Transaction.call(() -> {
            AccountEntity account = AccountLocks.alive(accounts, accountId);
            if (spec.targetAccountIds().stream().anyMatch(id -> accounts.findById(id) == null)) {
                throw ProblemException.invalid("target_account_ids names an account that does not exist");
            }
            CalloutEntity callout = callouts.findById(accountId);
            if (callout == null) {
                callout = new CalloutEntity();
                callout.accountId = accountId;
                callout.sentinelJwt = newSentinel(account);
            } else if (callout.serviceUserId.equals(spec.serviceUserId())
                    && callout.xkey.equals(spec.xkey())
                    && callout.targetAccountIds.equals(targets)) {
                return false;
            }
            callout.serviceUserId = spec.serviceUserId();
            callout.xkey = spec.xkey();
            callout.targetAccountIds = targets;
            callouts.persist(callout);
            account.trackIdentities();
            account.revision++;
            AccountClaims _ = claims.build(account);
            audit.append(
                    statement,
                    "auth_callout.put",
                    accountId,
                    Map.of("service_user_id", spec.serviceUserId(), "xkey", spec.xkey(), "targets", targets));
            return true;
        });
    }

    /** False when the account had no callout. */
    public boolean remove(Statement statement, String accountId) {
        return Transaction.call(() -> {
            AccountEntity account = AccountLocks.alive(accounts, accountId);
            if (!callouts.deleteById(accountId)) {
                return false;
            }
            account.revision++;
            audit.append(statement, "auth_callout.removed", accountId, Map.of());
            return true;
        });
    }

    /** With a callout, only its service gets credentials, and each changes the claims. Call it with the account locked. */
    public void beforeIssue(AccountEntity account, String userId) {
        CalloutEntity callout = callouts.findById(account.accountId);
        if (callout == null) {
            return;
        }
        if (!callout.serviceUserId.equals(userId)) {
            throw ProblemException.of(
                    409, "auth_callout_enabled", "only the callout service's user gets credentials in this account");
        }
        if (claims.build(account).authorization().authUsers().size() >= CalloutClaims.MAX_AUTH_USERS) {
            throw ProblemException.of(
                    409,
                    "too_many_credentials",
                    "the callout service's user has " + CalloutClaims.MAX_AUTH_USERS
                            + " valid credentials; revoke one first");
        }
        account.revision++;
    }

    /** Replaces the sentinel if this stored entry voids it. Call it with the account locked, and raise its revision. */
    void afterRevocation(AccountEntity account, RevocationEvent event) {
        CalloutEntity callout = callouts.findById(account.accountId);
        if (callout == null || event.kind != RevocationEvent.Kind.REVOKED) {
            return;
        }
        UserClaims sentinel = Sentinel.of(callout).claims();
        if (List.of("*", sentinel.subject()).contains(event.userPublicKey)
                && event.revokedAt >= sentinel.registered().issuedAt()) {
            callout.sentinelJwt = newSentinel(account);
            callout.adoptedSentinelKeys = "";
        }
    }

    /** Voids a sentinel that newer claims have replaced. Theirs stays valid, but its token is lost, so the API gets another. */
    void adoptSentinel(AccountEntity account, CalloutEntity callout, AccountClaims newer) {
        List<String> keys = Sentinel.keysIn(newer);
        if (!keys.isEmpty() && !keys.contains(Sentinel.of(callout).claims().issuer())) {
            callout.sentinelJwt = newSentinel(account);
            callout.adoptedSentinelKeys = String.join(",", keys);
        }
    }

    private String newSentinel(AccountEntity account) {
        long earliest = revocations.lastRevokedSecond(account.accountId, "*") + 1;
        return Sentinel.sign(account.publicKey, Math.max(clock.instant().getEpochSecond(), earliest), random);
    }
}
