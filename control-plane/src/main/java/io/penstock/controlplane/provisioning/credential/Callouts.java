package io.penstock.controlplane.provisioning.credential;

import io.penstock.controlplane.clients.accountservice.AccountService.CalloutSpec;
import io.penstock.controlplane.clients.command.Outcome;
import io.penstock.controlplane.platform.tenancy.Permission;
import io.penstock.controlplane.platform.tenancy.Scope;
import io.penstock.controlplane.tenants.account.AccountAccess;
import io.penstock.controlplane.tenants.account.AccountEntity;
import io.penstock.controlplane.tenants.account.AccountRepository;
import io.penstock.controlplane.tenants.account.CalloutRows;
import io.penstock.controlplane.tenants.group.GroupRepository;
import io.penstock.controlplane.tenants.plan.Pool;
import io.penstock.support.problem.ErrorCode;
import io.penstock.support.problem.ProblemException;
import io.penstock.support.web.Etags;
import jakarta.enterprise.context.ApplicationScoped;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.stream.Stream;

/** The rules for changing an account's auth callout. Runs in its caller's transaction. */
@ApplicationScoped
class Callouts {
    private final CalloutRows rows;
    private final AccountAccess access;
    private final AccountRepository accounts;
    private final UserRepository users;
    private final UserKeys keys;
    private final GroupRepository groups;
    private final DeviceGroups deviceGroups;
    private final Pool pool;

    Callouts(
            CalloutRows rows,
            AccountAccess access,
            AccountRepository accounts,
            UserRepository users,
            UserKeys keys,
            GroupRepository groups,
            DeviceGroups deviceGroups,
            Pool pool) {
        this.rows = rows;
        this.access = access;
        this.accounts = accounts;
        this.users = users;
        this.keys = keys;
        this.groups = groups;
        this.deviceGroups = deviceGroups;
        this.pool = pool;
    }

    Outcome<CalloutSpec> put(Scope scope, String account, String ifMatch, CalloutSpec spec) {
        Optional<CalloutRows.Row> row = rows.forChange(account);
        access.check(scope, account);
        Etags.check(ifMatch, row.map(CalloutRows.Row::etag).orElse(Etags.ofVersion(0)));
        CalloutSpec before = row.map(CalloutRows.Row::spec).orElse(null);
        checkServiceUser(account, spec.serviceUserId());
        for (String target : spec.targetAccountIds()) {
            checkTarget(
                    scope, target, before != null && before.targetAccountIds().contains(target));
        }
        requireNoOtherUsers(scope, account, spec.serviceUserId());
        Outcome<CalloutSpec> outcome =
                spec.equals(before) ? Outcome.changed(before, spec) : store(scope, account, before, spec, null);
        return outcome.warning(warnings(scope, account, spec, before == null));
    }

    Outcome<CalloutSpec> delete(Scope scope, String account, String ifMatch) {
        accounts.get(scope, account);
        CalloutRows.Row row = rows.forChange(account).orElseThrow(Callouts::missing);
        Etags.check(ifMatch, row.etag());
        return store(scope, account, row.spec(), null, null)
                .warning("The sentinel becomes void, and clients can no longer log in through the callout.");
    }

    /** Takes back a change that account-service refused, unless another has followed it. */
    Outcome<CalloutSpec> undo(Scope scope, String account, Outcome<CalloutSpec> change, String reason) {
        boolean latest = rows.forChange(account)
                .filter(row -> row.spec().equals(change.after()))
                .isPresent();
        return latest && !change.after().equals(change.before())
                ? store(scope, account, change.after(), change.before(), reason)
                : Outcome.of(null);
    }

    static ProblemException missing() {
        return ProblemException.of(ErrorCode.NOT_FOUND, "The account has no auth callout.");
    }

    private Outcome<CalloutSpec> store(
            Scope scope, String account, CalloutSpec before, CalloutSpec after, String reason) {
        rows.store(scope, account, after == null ? CalloutRows.OFF : after);
        CalloutSpec shown = after == null ? before : after;
        Map<String, Object> details = new HashMap<>();
        details.put("name", accounts.any(scope, account).name);
        details.put("service_user_id", shown.serviceUserId());
        details.put("target_account_ids", shown.targetAccountIds());
        details.put("xkey", shown.xkey());
        details.put("reason", reason);
        details.values().removeIf(Objects::isNull);
        String action = before == null
                ? "auth_callout.created"
                : after == null ? "auth_callout.deleted" : "auth_callout.updated";
        return Outcome.changed(before, after).audited(action, "/v1/accounts/" + account + "/auth-callout", details);
    }

    private void checkServiceUser(String account, String id) {
        UserEntity user = users.findById(id);
        if (user == null || user.deletedAt != null || !user.accountId.equals(account)) {
            throw ProblemException.invalid("service_user_id", "exists", "the account has no such user");
        }
        if (user.edgeSite || deviceGroups.ids(account).contains(user.groupId)) {
            throw ProblemException.invalid(
                    "service_user_id", "kind", "an edge site or MQTT device cannot be the callout service");
        }
    }

    /** A listed target may stay while it is deleted, so that restoring it brings its logins back. */
    private void checkTarget(Scope scope, String id, boolean listed) {
        AccountEntity target = accounts.findById(id);
        if (target == null || !target.orgId.equals(scope.orgId()) || (target.deletedAt != null && !listed)) {
            throw ProblemException.invalid(
                    "target_account_ids",
                    "exists",
                    "each target must be an account of this organisation that is not deleted");
        }
        scope.require(Permission.SIGNING_KEYS_WRITE, target.projectId);
    }

    private void requireNoOtherUsers(Scope scope, String account, String serviceUser) {
        long others = users.count("accountId = ?1 and id <> ?2 and deletedAt is null", account, serviceUser);
        long connectors = pool.connectorsOf(scope, account);
        if (others + connectors > 0) {
            throw ProblemException.of(
                            ErrorCode.STATE_CONFLICT,
                            "An auth callout takes over every login of its account, and this account has "
                                    + (others > 0 ? "other users, devices or edge sites" : "connectors")
                                    + ". Set the callout up in a new account, with this one as a target.")
                    .param("users", others)
                    .param("connectors", connectors);
        }
    }

    private String[] warnings(Scope scope, String account, CalloutSpec spec, boolean created) {
        List<String> warnings = new ArrayList<>();
        if (created && groups.countTenantHeld(account) > 0) {
            warnings.add(
                    "Users that you signed for this account are disconnected, and then log in through the callout.");
        }
        UserKeys.Login login = keys.login(scope, spec.serviceUserId());
        if (login.key() == null || login.user().disabled) {
            warnings.add("The service's user has no valid credential. Logins are refused until the service connects.");
        }
        Stream.concat(Stream.of(account), spec.targetAccountIds().stream())
                .distinct()
                .filter(id -> groups.countTenantHeld(id) == 0)
                .forEach(id -> warnings.add("The account " + accounts.any(scope, id).name
                        + " has no signing-key group with your own key, so the service cannot sign for it."));
        return warnings.toArray(String[]::new);
    }
}
