package io.penstock.accountservice.issue;

import io.penstock.accountservice.account.AccountLocks;
import io.penstock.accountservice.account.ManagementGroup;
import io.penstock.accountservice.audit.AuditLog;
import io.penstock.accountservice.store.AccountEntity;
import io.penstock.accountservice.store.Accounts;
import io.penstock.accountservice.store.GroupEntity;
import io.penstock.accountservice.store.Groups;
import io.penstock.accountservice.store.RestoreState;
import io.penstock.accountservice.store.Revocations;
import io.penstock.claims.KeyType;
import io.penstock.claims.NKeyPair;
import io.penstock.statement.Statement;
import io.penstock.support.problem.ProblemException;
import io.penstock.support.sql.Transaction;
import jakarta.enterprise.context.ApplicationScoped;
import java.security.SecureRandom;
import java.time.Clock;
import java.time.Instant;
import java.util.List;
import java.util.Map;

/** Short-lived users with which the control plane works on a tenant's streams. Possible while suspended too. */
@ApplicationScoped
public class ManagementCredentials {
    private static final long LONGEST_SECONDS = 600;

    /** The snapshot of a large stream takes long. */
    private static final long LONGEST_FOR_OPERATOR_SECONDS = 86_400;

    private final Accounts accounts;
    private final Groups groups;
    private final Revocations revocations;
    private final UserSigner signer;
    private final IssueLimits limits;
    private final AuditLog audit;
    private final RestoreState restore;
    private final Clock clock;
    private final SecureRandom random = new SecureRandom();

    ManagementCredentials(
            Accounts accounts,
            Groups groups,
            Revocations revocations,
            UserSigner signer,
            IssueLimits limits,
            AuditLog audit,
            RestoreState restore,
            Clock clock) {
        this.accounts = accounts;
        this.groups = groups;
        this.revocations = revocations;
        this.signer = signer;
        this.limits = limits;
        this.audit = audit;
        this.restore = restore;
        this.clock = clock;
    }

    /** What is asked for. */
    public record Request(Long ttlSeconds, String purpose) {
        static void check(Request request, long longestSeconds) {
            if (request == null
                    || request.ttlSeconds() == null
                    || request.ttlSeconds() < 1
                    || request.ttlSeconds() > longestSeconds) {
                throw ProblemException.invalid("ttl_seconds must be 1 to " + longestSeconds);
            }
            if (request.purpose() == null
                    || request.purpose().isBlank()
                    || request.purpose().length() > 256) {
                throw ProblemException.invalid("purpose must have 1 to 256 characters");
            }
        }
    }

    /** A user of the account's JetStream API. */
    public record Credential(String jwt, SecretText seed, Instant expiresAt) {}

    /** Makes one for the control plane. */
    public Credential issue(Statement statement, String accountId, Request request) {
        Request.check(request, LONGEST_SECONDS);
        restore.refuseWhileInProgress();
        limits.checkOwn(accountId);
        return issue(statement, accountId, request, "penstock-control-plane");
    }

    /** Makes one with which the operator backs up or restores the account's streams. */
    public Credential issueToOperator(Statement statement, String accountId, Request request) {
        Request.check(request, LONGEST_FOR_OPERATOR_SECONDS);
        // A backup needs one for every account, and must not use up the tenants' rate.
        limits.requireEnabled();
        return issue(statement, accountId, request, "penstock-admin");
    }

    private Credential issue(Statement statement, String accountId, Request request, String name) {
        try (NKeyPair pair = NKeyPair.generate(KeyType.USER, random)) {
            long now = clock.instant().getEpochSecond();
            long expiresAt = now + request.ttlSeconds();
            String jwt = Transaction.call(() -> {
                AccountEntity account = AccountLocks.alive(accounts, accountId);
                GroupEntity group = groups.ofAccount(accountId, ManagementGroup.ID)
                        .orElseThrow(
                                () -> new IllegalStateException("account " + accountId + " has no management key"));
                long issuedAt = Math.max(now, revocations.lastRevokedSecond(accountId, "*") + 1);
                UserSigner.Signed signed =
                        signer.sign(account, group, pair.publicKey(), name, List.of(), issuedAt, expiresAt);
                audit.append(
                        statement,
                        "management_credential.issued",
                        accountId,
                        Map.of(
                                "purpose", request.purpose(),
                                "user_public_key", pair.publicKey(),
                                "expires_at", expiresAt));
                return signed.jwt();
            });
            return new Credential(jwt, new SecretText(pair.seed()), Instant.ofEpochSecond(expiresAt));
        }
    }
}
