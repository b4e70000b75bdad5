package io.penstock.accountservice.account;

import io.penstock.accountservice.custody.KeyRef;
import io.penstock.accountservice.custody.KeyVault;
import io.penstock.accountservice.store.AccountEntity;
import io.penstock.accountservice.store.AccountState;
import io.penstock.accountservice.store.Accounts;
import io.penstock.accountservice.store.GroupEntity;
import io.penstock.accountservice.store.GroupState;
import io.penstock.accountservice.store.Groups;
import io.penstock.accountservice.store.KeyState;
import io.penstock.accountservice.store.KeyVersionEntity;
import io.penstock.accountservice.store.RestoreState;
import io.penstock.accountservice.store.Revocations;
import io.penstock.claims.AccountClaims;
import io.penstock.claims.SigningKey;
import io.penstock.claims.TenantKeys;
import io.penstock.claims.ValidationResults;
import io.penstock.support.problem.ProblemException;
import jakarta.enterprise.context.ApplicationScoped;
import java.time.Clock;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.stream.Stream;
import org.jboss.logging.Logger;

/** The claims an account should have now, from everything the database knows. Call in a transaction. */
@ApplicationScoped
public class ClaimsBuilder {
    private static final Logger LOG = Logger.getLogger(ClaimsBuilder.class);

    private final Accounts accounts;
    private final Groups groups;
    private final Revocations revocations;
    private final Specs specs;
    private final KeyVault vault;
    private final OpenRegions regions;
    private final RestoreState restore;
    private final Clock clock;
    private final CalloutClaims callout;

    ClaimsBuilder(
            Accounts accounts,
            Groups groups,
            Revocations revocations,
            Specs specs,
            KeyVault vault,
            OpenRegions regions,
            RestoreState restore,
            Clock clock,
            CalloutClaims callout) {
        this.regions = regions;
        this.accounts = accounts;
        this.groups = groups;
        this.revocations = revocations;
        this.specs = specs;
        this.vault = vault;
        this.restore = restore;
        this.clock = clock;
        this.callout = callout;
    }

    /** The claims; a problem of the caller's when what is wanted breaks a rule. */
    public AccountClaims build(AccountEntity account) {
        Map<String, Long> revoked = RevocationLimit.signed(revocations.inForce(account.accountId));
        AccountClaims claims = callout.addTo(
                ClaimsFactory.account(
                        account.publicKey, specs.of(account), signingKeys(account), revoked, this::publicKeyOf),
                account);
        ValidationResults results = claims.validate(clock.instant());
        refuse(Stream.concat(
                        results.issues().stream()
                                .filter(ValidationResults.Issue::blocking)
                                .map(ValidationResults.Issue::description),
                        results.mistakes().stream())
                .toList());
        return withTenantKeyTags(
                restore.inProgress() ? RestoreClaims.of(claims) : regions.withDefault(claims), account);
    }

    /** The tags stay during a suspension or a restore, so that {@link NewerClaims} can tell those from a removal. */
    private AccountClaims withTenantKeyTags(AccountClaims claims, AccountEntity account) {
        Stream<String> others = claims.tags().stream()
                .filter(tag -> !tag.strip().toLowerCase(Locale.ROOT).startsWith(TenantKeys.TAG_PREFIX));
        List<String> keys = groups.tenantKeys(account.accountId);
        Stream<String> ofKeys = keys.isEmpty() && account.identitiesRevision != null
                ? Stream.of(TenantKeys.FORMER_TAG)
                : keys.stream().map(TenantKeys::tag);
        return claims.toBuilder().tags(Stream.concat(others, ofKeys).toList()).build();
    }

    /**
     * Refuses a wish for which nats-server would refuse the account. What an earlier release signed for this account may
     * stay, so that its revocations and other changes still reach the broker.
     *
     * @param before the wish in force, null for a new account
     */
    void requirePortable(AccountEntity account, AccountSpec before) {
        List<String> added = new ArrayList<>(unportable(account, specs.of(account)));
        if (before != null && !added.isEmpty()) {
            added.removeAll(unportable(account, before));
        }
        refuse(added);
    }

    private List<String> unportable(AccountEntity account, AccountSpec spec) {
        return ClaimsFactory.account(account.publicKey, spec, List.of(), Map.of(), this::publicKeyOrId)
                .validate(clock.instant())
                .unportable();
    }

    private String publicKeyOrId(String accountId) {
        AccountEntity other = accounts.findById(accountId);
        return other == null ? accountId : other.publicKey;
    }

    private static void refuse(List<String> findings) {
        if (!findings.isEmpty()) {
            throw ProblemException.invalid(String.join("; ", findings));
        }
    }

    /** A suspended account keeps the control plane's own key alone: the tenant's users no longer have an issuer. */
    private List<SigningKey> signingKeys(AccountEntity account) {
        List<SigningKey> keys = new ArrayList<>();
        if (account.state == AccountState.DELETING) {
            return keys;
        }
        for (GroupEntity group : groups.allOf(account.accountId)) {
            boolean ofConnectors = group.internal && group.groupId.equals(ConnectorGroup.ID);
            boolean listed = (group.internal && !ofConnectors) || account.state == AccountState.ACTIVE;
            if (!listed || group.state != GroupState.ACTIVE) {
                continue;
            }
            if (group.hasLiveTenantKey()) {
                keys.add(signingKey(group, group.tenantKey, group.unscoped));
            }
            for (KeyVersionEntity version : groups.versions(group)) {
                if (version.state != KeyState.REMOVED && isKept(group, version)) {
                    keys.add(signingKey(group, version.publicKey, ofConnectors));
                }
            }
        }
        return keys;
    }

    private SigningKey signingKey(GroupEntity group, String publicKey, boolean unscoped) {
        return unscoped
                ? new SigningKey(publicKey, null)
                : ClaimsFactory.signingKey(
                        publicKey,
                        ManagementGroup.signedRole(group.role, group.internal),
                        group.description,
                        specs.of(group));
    }

    /**
     * A key that was destroyed is never trusted again, whatever the database says: one restored from an older backup still
     * lists keys that have been removed since, perhaps because they leaked.
     */
    private boolean isKept(GroupEntity group, KeyVersionEntity version) {
        boolean kept = vault.contains(new KeyRef(group.accountId, group.groupId, version.version));
        if (!kept) {
            LOG.warnf(
                    "account %s: key %d of group %s is not in the key store and is left out of the claims",
                    group.accountId, version.version, group.groupId);
        }
        return kept;
    }

    private String publicKeyOf(String accountId) {
        AccountEntity other = accounts.findById(accountId);
        if (other == null || other.state == AccountState.DELETED) {
            throw ProblemException.invalid("import from account " + accountId + ", which does not exist");
        }
        return other.publicKey;
    }
}
