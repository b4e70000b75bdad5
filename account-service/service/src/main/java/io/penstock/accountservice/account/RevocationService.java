package io.penstock.accountservice.account;

import io.penstock.accountservice.audit.AuditLog;
import io.penstock.accountservice.store.AccountEntity;
import io.penstock.accountservice.store.Accounts;
import io.penstock.accountservice.store.Groups;
import io.penstock.accountservice.store.Issuances;
import io.penstock.accountservice.store.RevocationEvent;
import io.penstock.accountservice.store.Revocations;
import io.penstock.claims.KeyType;
import io.penstock.claims.NKeys;
import io.penstock.claims.TenantKeys;
import io.penstock.statement.Statement;
import io.penstock.support.problem.ErrorCode;
import io.penstock.support.problem.ProblemException;
import io.penstock.support.sql.Transaction;
import jakarta.enterprise.context.ApplicationScoped;
import java.time.Clock;
import java.time.temporal.ChronoUnit;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.OptionalLong;

/** Revocations: an append-only log, of which the claims show what is in force. */
@ApplicationScoped
public class RevocationService {
    /** Nodes whose clocks run late still see a token as valid for this long after it expired. */
    private static final long PRUNE_MARGIN_SECONDS = 3600;

    private final Accounts accounts;
    private final Revocations revocations;
    private final Issuances issuances;
    private final RevocationJournal journal;
    private final AuditLog audit;
    private final Clock clock;
    private final Groups groups;
    private final CalloutService callouts;

    RevocationService(
            Accounts accounts,
            Revocations revocations,
            Issuances issuances,
            RevocationJournal journal,
            AuditLog audit,
            Clock clock,
            Groups groups,
            CalloutService callouts) {
        this.accounts = accounts;
        this.revocations = revocations;
        this.issuances = issuances;
        this.journal = journal;
        this.audit = audit;
        this.clock = clock;
        this.groups = groups;
        this.callouts = callouts;
    }

    /**
     * Voids every token of a user (or of all, `*`) issued until a unix second, or until now without one; returns that second. One
     * that an earlier revocation already voids stays void: the later second counts.
     */
    public long revoke(Statement statement, String accountId, String userPublicKey, String reason, Long before) {
        checkKey(userPublicKey);
        RevocationEvent revoked = Transaction.call(() -> {
            AccountEntity account = AccountLocks.alive(accounts, accountId);
            long now = clock.instant().getEpochSecond();
            long latest = latestIat(accountId, userPublicKey, now);
            if (before != null && (before < 1 || before > Math.max(now + 1, latest))) {
                throw ProblemException.invalid("before must be a unix second that is not in the future");
            }
            Map<String, RevocationEvent> inForce = revocations.inForce(accountId);
            if (!userPublicKey.equals("*")
                    && issuances.lastExpiry(accountId, userPublicKey).isEmpty()) {
                RevocationLimit.requireRoomFor(userPublicKey, inForce);
            }
            RevocationEvent earlier = inForce.get(userPublicKey);
            long second = before == null ? latest : Math.max(before, earlier == null ? 0 : earlier.revokedAt);
            RevocationEvent event =
                    append(statement, account, userPublicKey, RevocationEvent.Kind.REVOKED, second, reason);
            audit.append(
                    statement,
                    "revocation.added",
                    accountId,
                    Map.of("user_public_key", userPublicKey, "revoked_at", second, "reason", reason));
            return event;
        });
        journal.append(revoked);
        return revoked.revokedAt;
    }

    /** The latest time of issue that a token of this key can have and be admitted now. It may be ahead of the clock. */
    private long latestIat(String accountId, String userPublicKey, long now) {
        boolean tenantSigns =
                userPublicKey.equals("*") && !groups.tenantKeys(accountId).isEmpty();
        // A token issued just after an earlier revocation carries that second plus one.
        long issued = Math.max(
                issuances.lastIssuedSecond(accountId, userPublicKey),
                revocations.lastRevokedSecond(accountId, userPublicKey) + 1);
        return Math.max(issued, tenantSigns ? now + TenantKeys.MAX_CLOCK_LEAD.toSeconds() : now);
    }

    /**
     * Voids a connector's tokens up to a unix second. Call it with the account locked. The journal gets these
     * revocations only at the next start, which is enough for tokens that last a day.
     */
    public void revokeConnectorUser(AccountEntity account, String userPublicKey, long second) {
        RevocationEvent _ = append(
                new Statement(ConnectorGroup.ID, "connector.lease", "-"),
                account,
                userPublicKey,
                RevocationEvent.Kind.REVOKED,
                Math.max(second, revocations.lastRevokedSecond(account.accountId, userPublicKey)),
                "the connector left its worker");
    }

    /** Takes a revocation back; a problem when none is in force. */
    public void lift(Statement statement, String accountId, String userPublicKey) {
        checkKey(userPublicKey);
        RevocationEvent lifted = Transaction.call(() -> {
            AccountEntity account = AccountLocks.alive(accounts, accountId);
            RevocationEvent inForce = revocations.inForce(accountId).get(userPublicKey);
            if (inForce == null) {
                throw ProblemException.of(ErrorCode.NOT_FOUND, "no revocation of " + userPublicKey + " is in force");
            }
            if (userPublicKey.equals("*")) {
                RevocationLimit.requireRoomWithoutWildcard(revocations.inForce(accountId));
            }
            audit.append(statement, "revocation.lifted", accountId, Map.of("user_public_key", userPublicKey));
            return append(statement, account, userPublicKey, RevocationEvent.Kind.LIFTED, inForce.revokedAt, "lifted");
        });
        journal.append(lifted);
    }

    /**
     * Drops revocations from the claims when every token they could concern has expired. Keys the ledger does not know
     * stay: nobody can say when their tokens expire. A tenant-held key can sign for any user key, so with one only
     * connectors' revocations are dropped. True when the claims changed.
     */
    public boolean prune(String accountId) {
        List<RevocationEvent> pruned = Transaction.call(() -> {
            AccountEntity account = accounts.lock(accountId).orElseThrow();
            long now = clock.instant().getEpochSecond();
            List<RevocationEvent> entries = new ArrayList<>();
            boolean tenantSigns = !groups.tenantKeys(accountId).isEmpty();
            for (RevocationEvent event : revocations.inForce(accountId).values()) {
                boolean ofConnector = ConnectorGroup.ID.equals(event.actor);
                if (tenantSigns && !ofConnector) {
                    continue;
                }
                OptionalLong last = ofConnector
                        ? OptionalLong.of(event.revokedAt + ConnectorGroup.TOKEN_LIFETIME.toSeconds())
                        : issuances.lastExpiry(accountId, event.userPublicKey);
                boolean allKeys = event.userPublicKey.equals("*");
                if (!allKeys && last.isPresent() && last.getAsLong() + PRUNE_MARGIN_SECONDS < now) {
                    entries.add(append(
                            Statement.SELF,
                            account,
                            event.userPublicKey,
                            RevocationEvent.Kind.PRUNED,
                            event.revokedAt,
                            "every token of the key has expired"));
                }
            }
            return entries;
        });
        pruned.forEach(journal::append);
        return !pruned.isEmpty();
    }

    /** Call it with the account locked, and give the result to the journal after the commit. */
    RevocationEvent append(
            Statement statement,
            AccountEntity account,
            String userPublicKey,
            RevocationEvent.Kind kind,
            long second,
            String reason) {
        RevocationEvent event = new RevocationEvent();
        event.accountId = account.accountId;
        event.userPublicKey = userPublicKey;
        event.kind = kind;
        event.revokedAt = second;
        event.reason = reason;
        event.actor = statement.subject();
        // PostgreSQL keeps microseconds, and the journal's copy must compare equal.
        event.createdAt = clock.instant().truncatedTo(ChronoUnit.MICROS);
        revocations.persist(event);
        callouts.afterRevocation(account, event);
        account.revision++;
        return event;
    }

    private static void checkKey(String userPublicKey) {
        if (userPublicKey == null || (!userPublicKey.equals("*") && !NKeys.isPublicKey(KeyType.USER, userPublicKey))) {
            throw ProblemException.invalid("user_public_key must be a user's public nkey (U…) or *");
        }
    }
}
