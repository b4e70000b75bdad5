package io.penstock.accountservice.account;

import io.penstock.accountservice.audit.AuditLog;
import io.penstock.accountservice.custody.KeyRef;
import io.penstock.accountservice.custody.KeyVault;
import io.penstock.accountservice.store.AccountEntity;
import io.penstock.accountservice.store.Accounts;
import io.penstock.accountservice.store.GroupEntity;
import io.penstock.accountservice.store.GroupState;
import io.penstock.accountservice.store.Groups;
import io.penstock.accountservice.store.KeyState;
import io.penstock.accountservice.store.KeyVersionEntity;
import io.penstock.claims.AccountClaims;
import io.penstock.claims.KeyType;
import io.penstock.claims.NKeys;
import io.penstock.statement.Statement;
import io.penstock.support.problem.ErrorCode;
import io.penstock.support.problem.ProblemException;
import io.penstock.support.sql.Transaction;
import jakarta.enterprise.context.ApplicationScoped;
import java.time.Clock;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;

/** Signing-key groups and the life of their keys. */
@ApplicationScoped
public class GroupService {
    private static final Duration LONGEST_OVERLAP = Duration.ofDays(366);

    private final Accounts accounts;
    private final Groups groups;
    private final ClaimsBuilder claims;
    private final Specs specs;
    private final KeyVault vault;
    private final AuditLog audit;
    private final Clock clock;
    private final RevocationJournal journal;
    private final KeysInUse keysInUse;

    GroupService(
            Accounts accounts,
            Groups groups,
            ClaimsBuilder claims,
            Specs specs,
            KeyVault vault,
            AuditLog audit,
            Clock clock,
            RevocationJournal journal,
            KeysInUse keysInUse) {
        this.accounts = accounts;
        this.groups = groups;
        this.claims = claims;
        this.specs = specs;
        this.vault = vault;
        this.audit = audit;
        this.clock = clock;
        this.journal = journal;
        this.keysInUse = keysInUse;
    }

    /** Creates or changes a group. True when the account's claims have to change. */
    public boolean put(Statement statement, String accountId, String groupId, GroupSpec spec) {
        check(groupId, spec);
        return Transaction.call(() -> {
            AccountEntity account = lockAlive(accountId);
            GroupEntity group = groups.ofAccount(accountId, groupId).orElse(null);
            String template = specs.write(spec.template());
            String description = spec.description() == null ? "" : spec.description();
            if (group == null && spec.publicKey() != null) {
                keysInUse.requireFree(account, spec.publicKey());
                group = createWithoutKey(account, groupId, spec.role(), description, template, false);
                group.tenantKey = spec.publicKey();
                group.unscoped = spec.unscoped();
                account.trackIdentities();
            } else if (group == null) {
                group = create(account, groupId, spec.role(), description, template, false);
            } else {
                requireActive(group);
                if (!Objects.equals(group.tenantKey, spec.publicKey()) || group.unscoped != spec.unscoped()) {
                    throw ProblemException.invalid("public_key and unscoped cannot be changed; add another group");
                }
                if (group.role.equals(spec.role())
                        && group.description.equals(description)
                        && group.template.equals(template)) {
                    return false;
                }
                group.role = spec.role();
                group.description = description;
                group.template = template;
            }
            account.revision++;
            AccountClaims _ = claims.build(account);
            audit.append(statement, "group.put", accountId, auditDetails(group));
            return true;
        });
    }

    private static Map<String, Object> auditDetails(GroupEntity group) {
        return group.tenantKey == null
                ? Map.of("group", group.groupId, "role", group.role)
                : Map.of(
                        "group",
                        group.groupId,
                        "role",
                        group.role,
                        "public_key",
                        group.tenantKey,
                        "unscoped",
                        group.unscoped);
    }

    /**
     * Makes a new key the one that signs. The old one is removed after the overlap, and at once when there is none:
     * its users are then disconnected.
     */
    public void rotate(Statement statement, String accountId, String groupId, long keepPreviousSeconds) {
        if (keepPreviousSeconds < 0 || keepPreviousSeconds > LONGEST_OVERLAP.toSeconds()) {
            throw ProblemException.invalid("keep_previous_seconds must be 0 to " + LONGEST_OVERLAP.toSeconds());
        }
        Instant now = clock.instant();
        List<KeyRef> removed = Transaction.call(() -> {
            AccountEntity account = lockAlive(accountId);
            GroupEntity group = visible(accountId, groupId);
            requireActive(group);
            requireServiceHeld(group);
            List<KeyVersionEntity> versions = groups.versions(group);
            List<KeyRef> gone = new ArrayList<>();
            for (KeyVersionEntity version : versions) {
                boolean leaves = version.state == KeyState.ACTIVE
                        || (version.state == KeyState.RETIRING && keepPreviousSeconds == 0);
                if (leaves && keepPreviousSeconds == 0) {
                    version.state = KeyState.REMOVED;
                    gone.add(new KeyRef(accountId, groupId, version.version));
                } else if (leaves) {
                    version.state = KeyState.RETIRING;
                    version.retireAt = now.plusSeconds(keepPreviousSeconds);
                }
            }
            KeyVersionEntity next = addVersion(group, versions.getLast().version + 1);
            account.revision++;
            audit.append(
                    statement,
                    "group.rotated",
                    accountId,
                    Map.of("group", groupId, "version", next.version, "keep_previous_seconds", keepPreviousSeconds));
            return gone;
        });
        removed.forEach(vault::destroy);
    }

    /** Removes a group with all its keys. False when it was removed before. */
    public boolean remove(Statement statement, String accountId, String groupId) {
        List<KeyRef> gone = new ArrayList<>();
        Optional<GroupEntity> removed = Transaction.call(() -> {
            AccountEntity account = lockAlive(accountId);
            GroupEntity group = visible(accountId, groupId);
            if (group.state == GroupState.REMOVED) {
                return Optional.empty();
            }
            group.state = GroupState.REMOVED;
            for (KeyVersionEntity version : groups.versions(group)) {
                version.state = KeyState.REMOVED;
                gone.add(new KeyRef(accountId, groupId, version.version));
            }
            account.revision++;
            audit.append(statement, "group.removed", accountId, Map.of("group", groupId));
            return Optional.of(group);
        });
        gone.forEach(vault::destroy);
        removed.filter(group -> group.tenantKey != null).ifPresent(journal::appendKeyRemoval);
        return removed.isPresent();
    }

    /** Removes the account's retiring keys whose time is up. True when there were any. */
    boolean removeRetired(String accountId) {
        Instant now = clock.instant();
        List<KeyRef> removed = Transaction.call(() -> {
            List<KeyRef> gone = new ArrayList<>();
            AccountEntity account = accounts.lock(accountId).orElseThrow();
            for (GroupEntity group : groups.allOf(accountId)) {
                for (KeyVersionEntity version : groups.versions(group)) {
                    if (version.state == KeyState.RETIRING && !version.retireAt.isAfter(now)) {
                        version.state = KeyState.REMOVED;
                        gone.add(new KeyRef(accountId, group.groupId, version.version));
                        audit.append(
                                Statement.SELF,
                                "group.key_retired",
                                accountId,
                                Map.of("group", group.groupId, "version", version.version));
                    }
                }
            }
            if (!gone.isEmpty()) {
                account.revision++;
            }
            return gone;
        });
        removed.forEach(vault::destroy);
        return !removed.isEmpty();
    }

    /** The group of this account, internal ones not among them; a problem when there is none. */
    public GroupEntity visible(String accountId, String groupId) {
        return groups.ofAccount(accountId, groupId)
                .filter(group -> !group.internal)
                .orElseThrow(() -> ProblemException.of(
                        ErrorCode.NOT_FOUND, "account " + accountId + " has no signing-key group " + groupId));
    }

    /** A problem unless the group issues users. */
    public static void requireActive(GroupEntity group) {
        if (group.state != GroupState.ACTIVE) {
            throw ProblemException.of(409, "group_removed", "signing-key group " + group.groupId + " is removed");
        }
    }

    public static void requireServiceHeld(GroupEntity group) {
        if (group.tenantKey != null) {
            throw ProblemException.of(
                    409,
                    "tenant_held_key",
                    "the tenant holds the key of group " + group.groupId
                            + ", so the service cannot sign with it or rotate it");
        }
    }

    /** Brings the internal group of an account made by an earlier version up to date. True when it was not. */
    boolean refreshManagementGroup(String accountId) {
        String template = specs.write(ManagementGroup.TEMPLATE);
        return Transaction.call(() -> {
            AccountEntity account = accounts.lock(accountId).orElseThrow();
            GroupEntity group = groups.ofAccount(accountId, ManagementGroup.ID).orElse(null);
            if (group == null || group.template.equals(template)) {
                return false;
            }
            group.template = template;
            account.revision++;
            audit.append(Statement.SELF, "group.put", accountId, Map.of("group", ManagementGroup.ID));
            return true;
        });
    }

    void createManagementGroup(AccountEntity account) {
        GroupEntity _ = create(
                account,
                ManagementGroup.ID,
                ManagementGroup.ROLE,
                ManagementGroup.DESCRIPTION,
                specs.write(ManagementGroup.TEMPLATE),
                true);
    }

    /** Call it with the account locked. */
    public void ensureConnectorGroup(AccountEntity account) {
        if (groups.ofAccount(account.accountId, ConnectorGroup.ID).isEmpty()) {
            GroupEntity _ = create(
                    account, ConnectorGroup.ID, ConnectorGroup.ID, "", specs.write(ConnectorGroup.TEMPLATE), true);
            account.revision++;
        }
    }

    private GroupEntity create(
            AccountEntity account, String groupId, String role, String description, String template, boolean internal) {
        GroupEntity group = createWithoutKey(account, groupId, role, description, template, internal);
        KeyVersionEntity _ = addVersion(group, 1);
        return group;
    }

    private GroupEntity createWithoutKey(
            AccountEntity account, String groupId, String role, String description, String template, boolean internal) {
        GroupEntity group = new GroupEntity();
        group.accountId = account.accountId;
        group.groupId = groupId;
        group.role = role;
        group.description = description;
        group.template = template;
        group.state = GroupState.ACTIVE;
        group.internal = internal;
        group.createdAt = clock.instant();
        groups.persistAndFlush(group);
        return group;
    }

    private KeyVersionEntity addVersion(GroupEntity group, int number) {
        KeyRef ref = new KeyRef(group.accountId, group.groupId, number);
        // A key from an attempt whose transaction failed was never in any claims.
        vault.destroy(ref);
        KeyVersionEntity version = new KeyVersionEntity();
        version.groupPk = group.id;
        version.version = number;
        version.publicKey = vault.generate(ref, KeyType.ACCOUNT);
        version.state = KeyState.ACTIVE;
        version.createdAt = clock.instant();
        groups.persist(version);
        return version;
    }

    private AccountEntity lockAlive(String accountId) {
        return AccountLocks.alive(accounts, accountId);
    }

    private static void check(String groupId, GroupSpec spec) {
        if (!KeyRef.isId(groupId)
                || List.of("identity", ManagementGroup.ID, ConnectorGroup.ID).contains(groupId)) {
            throw ProblemException.invalid("a group id has 1 to 64 letters, digits, _ and -, and is not reserved");
        }
        if (spec == null
                || spec.role() == null
                || spec.role().isBlank()
                || spec.role().length() > 128) {
            throw ProblemException.invalid("role must have 1 to 128 characters");
        }
        if (spec.publicKey() != null && !NKeys.isPublicKey(KeyType.ACCOUNT, spec.publicKey())) {
            throw ProblemException.invalid("public_key must be an account's public nkey (A…), never a seed");
        }
        if (spec.unscoped() && spec.publicKey() == null) {
            throw ProblemException.invalid("unscoped needs a public_key");
        }
        if (spec.template() == null) {
            throw ProblemException.invalid("template must be given");
        }
    }
}
