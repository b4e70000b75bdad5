package io.penstock.accountservice.account;

import io.penstock.accountservice.audit.AuditLog;
import io.penstock.accountservice.operator.OperatorKeys;
import io.penstock.accountservice.store.AccountEntity;
import io.penstock.accountservice.store.Accounts;
import io.penstock.accountservice.store.CalloutEntity;
import io.penstock.accountservice.store.Callouts;
import io.penstock.accountservice.store.GroupEntity;
import io.penstock.accountservice.store.Groups;
import io.penstock.accountservice.store.Issuances;
import io.penstock.accountservice.store.KeyState;
import io.penstock.accountservice.store.KeyVersionEntity;
import io.penstock.accountservice.store.RevocationEvent;
import io.penstock.accountservice.store.Revocations;
import io.penstock.accountservice.store.StoredTokens;
import io.penstock.claims.AccountClaims;
import io.penstock.claims.ExternalAuthorization;
import io.penstock.claims.InvalidTokenException;
import io.penstock.claims.JwtDecoder;
import io.penstock.claims.SigningKey;
import io.penstock.claims.TenantKeys;
import io.penstock.statement.Statement;
import io.penstock.support.sql.Transaction;
import jakarta.enterprise.context.ApplicationScoped;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jboss.logging.Logger;

/**
 * Takes from the nodes what an older database has forgotten. A token is stored before it is pushed, so a node has a newer
 * one only after the database has gone back in time. Without this, the next push would let revoked users back in.
 */
@ApplicationScoped
public class NewerClaims {
    private static final Logger LOG = Logger.getLogger(NewerClaims.class);
    private static final String REASON = "restored from the claims on the nodes";

    private final Accounts accounts;
    private final Groups groups;
    private final Callouts callouts;
    private final CalloutService calloutService;
    private final Issuances issuances;
    private final Revocations revocations;
    private final RevocationService revocationService;
    private final RevocationJournal journal;
    private final OperatorKeys operatorKeys;
    private final AuditLog audit;

    NewerClaims(
            Accounts accounts,
            Groups groups,
            Callouts callouts,
            CalloutService calloutService,
            Issuances issuances,
            Revocations revocations,
            RevocationService revocationService,
            RevocationJournal journal,
            OperatorKeys operatorKeys,
            AuditLog audit) {
        this.accounts = accounts;
        this.groups = groups;
        this.callouts = callouts;
        this.calloutService = calloutService;
        this.issuances = issuances;
        this.revocations = revocations;
        this.revocationService = revocationService;
        this.journal = journal;
        this.operatorKeys = operatorKeys;
        this.audit = audit;
    }

    /** Takes the revocations and the removals of keys, callouts and their targets from a node's token, if it is the operator's and is newer. */
    public void adopt(String accountId, String jwt) {
        AccountClaims held;
        try {
            held = JwtDecoder.decodeAccount(jwt);
        } catch (InvalidTokenException _) {
            return;
        }
        Transaction.call(() -> adopt(accounts.lock(accountId).orElseThrow(), held))
                .forEach(journal::append);
    }

    private List<RevocationEvent> adopt(AccountEntity account, AccountClaims held) {
        long issuedAt = held.registered().issuedAt();
        if (account.jwt == null
                || issuedAt <= account.jwtIat
                || !held.subject().equals(account.publicKey)
                || !operatorKeys.signingKeys().contains(held.issuer())) {
            return List.of();
        }
        List<RevocationEvent> restored = new ArrayList<>();
        Map<String, RevocationEvent> inForce = revocations.inForce(account.accountId);
        held.revocations().forEach((key, second) -> {
            if (!inForce.containsKey(key) || inForce.get(key).revokedAt < second) {
                restored.add(revocationService.append(
                        Statement.SELF, account, key, RevocationEvent.Kind.REVOKED, second, REASON));
            }
        });
        List<String> removed = new ArrayList<>(removeKeysMissingFrom(held, account));
        removed.addAll(removeTenantKeysMissingFrom(held, account));
        narrowCallout(held, account);
        if (held.tags().stream().anyMatch(tag -> tag.startsWith(TenantKeys.TAG_PREFIX))) {
            account.trackIdentities();
        }
        // The next token must be newer than the nodes', or they would not take it.
        account.jwtIat = issuedAt;
        account.revision++;
        audit.append(
                Statement.SELF,
                "account.newer_claims_adopted",
                account.accountId,
                Map.of("issued_at", issuedAt, "revocations", restored.size(), "removed_keys", removed));
        LOG.warnf(
                "account %s: the nodes have newer claims than the database, as after a restore; took %d revocations and %d removed keys from them",
                account.accountId, restored.size(), removed.size());
        return restored;
    }

    /** Claims keep their callout during a suspension or a restore, so what they lack was removed by the tenant. */
    private void narrowCallout(AccountClaims held, AccountEntity account) {
        CalloutEntity callout = callouts.findById(account.accountId);
        ExternalAuthorization own =
                StoredTokens.account(account.jwt, account.accountId).authorization();
        if (callout == null || !own.isEnabled()) {
            return;
        }
        if (!held.authorization().isEnabled()) {
            callouts.delete(callout);
            audit.append(Statement.SELF, "auth_callout.removed", account.accountId, Map.of("reason", REASON));
            return;
        }
        calloutService.adoptSentinel(account, callout, held);
        callout.xkey = held.authorization().xkey();
        callout.serviceUserId = serviceUser(callout, held);
        Set<String> gone = new HashSet<>(own.allowedAccounts());
        held.authorization().allowedAccounts().forEach(gone::remove);
        callout.targetAccountIds = Stream.of(callout.targetAccountIds.split(",", -1))
                .flatMap(id -> accounts.findByIdOptional(id).stream())
                .filter(target -> !gone.contains(target.publicKey))
                .map(target -> target.accountId)
                .collect(Collectors.joining(","));
    }

    /** A user whose valid credential the claims do not list was replaced. Returns nobody if the ledger lacks its successor. */
    private String serviceUser(CalloutEntity callout, AccountClaims held) {
        List<String> listed = held.authorization().authUsers();
        boolean replaced =
                issuances
                        .unexpired(
                                callout.accountId,
                                callout.serviceUserId,
                                held.registered().issuedAt())
                        .stream()
                        .anyMatch(issued -> held.maySignUsers(issued.signingPublicKey)
                                && !held.isRevoked(issued.userPublicKey, issued.issuedAt)
                                && !listed.contains(issued.userPublicKey));
        return replaced ? issuances.userOfAny(callout.accountId, listed).orElse("") : callout.serviceUserId;
    }

    private List<String> removeKeysMissingFrom(AccountClaims held, AccountEntity account) {
        // Claims with only the management key may be those of a suspension, which removes no key.
        if (held.signingKeys().size() < 2) {
            return List.of();
        }
        AccountClaims own = StoredTokens.account(account.jwt, account.accountId);
        Set<String> gone =
                own.signingKeys().stream().map(SigningKey::key).collect(Collectors.toCollection(HashSet::new));
        held.signingKeys().forEach(key -> gone.remove(key.key()));
        List<String> removed = new ArrayList<>();
        for (GroupEntity group : groups.allOf(account.accountId)) {
            for (KeyVersionEntity version : groups.versions(group)) {
                if (!group.internal && gone.contains(version.publicKey)) {
                    version.state = KeyState.REMOVED;
                    removed.add(version.publicKey);
                }
            }
        }
        return removed;
    }

    private List<String> removeTenantKeysMissingFrom(AccountClaims held, AccountEntity account) {
        AccountClaims own = StoredTokens.account(account.jwt, account.accountId);
        List<String> removed = new ArrayList<>();
        for (GroupEntity group : groups.allOf(account.accountId)) {
            if (group.hasLiveTenantKey()
                    && TenantKeys.isTenantHeld(own, group.tenantKey)
                    && !TenantKeys.isTenantHeld(held, group.tenantKey)) {
                group.tenantKeyRemoved = true;
                removed.add(group.tenantKey);
            }
        }
        return removed;
    }
}
