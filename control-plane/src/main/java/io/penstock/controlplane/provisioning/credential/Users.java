package io.penstock.controlplane.provisioning.credential;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.penstock.claims.RateLimits;
import io.penstock.controlplane.clients.accountservice.AccountService;
import io.penstock.controlplane.clients.command.Outcome;
import io.penstock.controlplane.platform.audit.Audit;
import io.penstock.controlplane.platform.tenancy.Locator;
import io.penstock.controlplane.platform.tenancy.Scope;
import io.penstock.controlplane.platform.web.Ids;
import io.penstock.controlplane.platform.web.Names;
import io.penstock.controlplane.tenants.account.AccountRepository;
import io.penstock.controlplane.tenants.account.CalloutRows;
import io.penstock.controlplane.tenants.account.RateLimitsPatch;
import io.penstock.controlplane.tenants.group.GroupEntity;
import io.penstock.controlplane.tenants.group.GroupRepository;
import io.penstock.support.problem.ErrorCode;
import io.penstock.support.problem.ProblemException;
import io.penstock.support.web.Etags;
import jakarta.enterprise.context.ApplicationScoped;
import java.time.Clock;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;

/** Users of an account. Runs in its caller's transaction, except where it says otherwise. */
@ApplicationScoped
public class Users {
    private final CalloutRows callouts;
    private final AccountRepository accounts;
    private final UserRepository users;
    private final GroupRepository groups;
    private final IssuanceRepository issuances;
    private final CredentialViews views;
    private final AccountService accountService;
    private final TopicChanges topicChanges;
    private final UserIds userIds;
    private final Locator locator;
    private final Audit audit;
    private final Ids ids;
    private final Clock clock;

    Users(
            AccountRepository accounts,
            UserRepository users,
            GroupRepository groups,
            IssuanceRepository issuances,
            CredentialViews views,
            AccountService accountService,
            TopicChanges topicChanges,
            UserIds userIds,
            Locator locator,
            Audit audit,
            Ids ids,
            Clock clock,
            CalloutRows callouts) {
        this.callouts = callouts;
        this.accounts = accounts;
        this.users = users;
        this.groups = groups;
        this.issuances = issuances;
        this.views = views;
        this.accountService = accountService;
        this.topicChanges = topicChanges;
        this.userIds = userIds;
        this.locator = locator;
        this.audit = audit;
        this.ids = ids;
        this.clock = clock;
    }

    /** What a new user is; all but the name may be null. */
    record Settings(
            String name, String groupId, Boolean disabled, String jwtTtl, List<String> tags, JsonNode rateLimits) {}

    UserEntity create(Scope scope, String accountId, Settings settings) {
        return create(scope, accountId, settings, false);
    }

    UserEntity create(Scope scope, String accountId, Settings settings, boolean edgeSite) {
        accounts.get(scope, accountId);
        callouts.requireOff(accountId);
        GroupEntity group = groups.ofAccount(scope, accountId, settings.groupId());
        scope.requireGroup(group.id);
        checkName(settings.name());
        Issuing.ttl(settings.jwtTtl());
        UserEntity user = new UserEntity();
        user.id = ids.next("usr");
        user.orgId = scope.orgId();
        user.accountId = accountId;
        user.groupId = group.id;
        user.name = settings.name();
        user.state = "active";
        user.edgeSite = edgeSite;
        user.disabled = settings.disabled() != null && settings.disabled();
        user.jwtTtl = settings.jwtTtl();
        user.tags = settings.tags() == null ? "" : UserTags.write(settings.tags());
        userIds.checkNewTags(user, List.of());
        user.rateLimits = RateLimitsPatch.apply(settings.rateLimits(), RateLimits.NONE);
        user.createdAt = clock.instant();
        user.updatedAt = user.createdAt;
        locator.add(user.id, scope.orgId(), accountId);
        users.persistAndFlush(user);
        audit.success(scope, "user.created", "/v1/users/" + user.id, Map.of("name", user.name, "group", group.name));
        return user;
    }

    /** The broker opens connectors' consumers to a user with a connector's name. */
    static void checkName(String name) {
        if (name.matches(Names.CONNECTOR)) {
            throw ProblemException.invalid(
                    "name", "reserved", "this name is reserved for connectors; give the user another one");
        }
    }

    /** `raw` tells null, which resets, from absent, which leaves. */
    Outcome<CredentialViews.User> update(
            Scope scope, String id, String ifMatch, ObjectNode raw, CredentialResource.UserPatch patch) {
        UserEntity row = users.get(scope, id);
        scope.requireGroup(row.groupId);
        Etags.require(ifMatch, Etags.ofVersion(row.version));
        CredentialViews.User before = views.user(row);
        Issuing.ttl(patch.jwtTtl());
        Map<String, Object> changed = new LinkedHashMap<>();
        if (patch.name() != null && !patch.name().equals(row.name)) {
            checkName(patch.name());
            changed.put("name", Map.of("from", row.name, "to", patch.name()));
            row.name = patch.name();
        }
        if (patch.disabled() != null && patch.disabled() != row.disabled) {
            changed.put("disabled", patch.disabled());
            row.disabled = patch.disabled();
        }
        if (raw.has("jwt_ttl") && !Objects.equals(patch.jwtTtl(), row.jwtTtl)) {
            changed.put("jwt_ttl", String.valueOf(patch.jwtTtl()));
            row.jwtTtl = patch.jwtTtl();
        }
        if (raw.has("tags")) {
            String tags = patch.tags() == null ? "" : UserTags.write(patch.tags());
            if (!tags.equals(row.tags)) {
                changed.put("tags", UserTags.read(tags));
                row.tags = tags;
                userIds.checkNewTags(row, before.tags());
            }
        }
        RateLimits rates = RateLimitsPatch.apply(patch.rateLimits(), row.rateLimits);
        if (!rates.equals(row.rateLimits)) {
            changed.put("rate_limits", Map.of("from", row.rateLimits, "to", rates));
            row.rateLimits = rates;
        }
        if (!changed.isEmpty()) {
            row.updatedAt = clock.instant();
            users.flush();
        }
        if (changed.containsKey("tags")) {
            topicChanges.note(scope, row);
        }
        Outcome<CredentialViews.User> outcome = Outcome.changed(before, views.user(row));
        if (!changed.isEmpty()) {
            outcome = outcome.audited("user.updated", "/v1/users/" + id, Audit.named(row.name, changed));
        }
        if (changed.containsKey("rate_limits") && !issuances.open(id).isEmpty()) {
            outcome = outcome.warning(
                    "Credentials that are already issued keep their rate limits. Rotate them to apply the new ones.");
        }
        boolean disables = row.disabled && !before.disabled();
        return disables
                ? outcome.affecting(
                                Map.of("credentials", (long) issuances.open(id).size()))
                        .warning(
                                callouts.isServiceUser(row.accountId, id)
                                        ? "The auth callout service is disconnected, so its logins are refused until the user is enabled."
                                        : "Connections of the user are closed. They work again when it is enabled.")
                : outcome;
    }

    /**
     * Brings what account-service voids in line with `disabled`; outside of a transaction, after it. Disabling voids the keys of what
     * is good and keeps the issuances as they are, so that enabling can give them back.
     */
    void enforce(AccountService.Reason why, UserEntity user, List<IssuanceEntity> open) {
        open.stream()
                .map(row -> row.userPublicKey)
                .filter(Objects::nonNull)
                .distinct()
                .forEach(key -> {
                    if (user.disabled) {
                        accountService.revoke(why, user.accountId, key, "disabled", null);
                    } else {
                        accountService.liftRevocation(why, user.accountId, key);
                    }
                });
    }

    Outcome<CredentialViews.User> delete(Scope scope, String id, String ifMatch) {
        UserEntity row = users.get(scope, id);
        scope.requireGroup(row.groupId);
        Etags.require(ifMatch, Etags.ofVersion(row.version));
        callouts.requireUnused(row.accountId, id);
        if (row.edgeSite) {
            throw ProblemException.of(
                    ErrorCode.HAS_DEPENDENTS, "An edge site logs in as this user. Delete the site instead.");
        }
        CredentialViews.User before = views.user(row);
        long open = issuances.open(id).size();
        Outcome<CredentialViews.User> outcome = Outcome.deleted(before);
        return open == 0
                ? outcome
                : outcome.affecting(Map.of("credentials", open)).warning("Everything issued to the user is revoked.");
    }

    /** Records that everything issued to the user was revoked. */
    Outcome<CredentialViews.User> markRevoked(Scope scope, String id, int revoked, String reason) {
        UserEntity row = users.get(scope, id);
        row.state = "revoked";
        row.updatedAt = clock.instant();
        users.flush();
        Map<String, ?> details = Map.of("user", row.name, "issuances", revoked, "reason", reason);
        return Outcome.of(views.user(row)).audited("credential.revoked", "/v1/users/" + id, details);
    }

    /** After everything issued was revoked. The row stays for the ledger, without a group. */
    void bury(Scope scope, String id, int revoked) {
        UserEntity row = users.get(scope, id);
        callouts.requireUnused(row.accountId, id);
        row.state = "revoked";
        row.deletedAt = clock.instant();
        row.updatedAt = row.deletedAt;
        row.groupId = null;
        users.flush();
        locator.remove(id);
        audit.success(scope, "user.deleted", "/v1/users/" + id, Map.of("name", row.name, "issuances", revoked));
    }
}
