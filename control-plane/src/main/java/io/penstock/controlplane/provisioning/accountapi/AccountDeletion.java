package io.penstock.controlplane.provisioning.accountapi;

import io.penstock.controlplane.clients.command.Outcome;
import io.penstock.controlplane.platform.audit.Audit;
import io.penstock.controlplane.platform.task.DueTasks;
import io.penstock.controlplane.platform.tenancy.Scope;
import io.penstock.controlplane.provisioning.credential.UserRepository;
import io.penstock.controlplane.provisioning.sharing.AccountSharing;
import io.penstock.controlplane.provisioning.sharing.ShareRepository;
import io.penstock.controlplane.tenants.account.AccountEntity;
import io.penstock.controlplane.tenants.account.AccountPool;
import io.penstock.controlplane.tenants.account.AccountRepository;
import io.penstock.controlplane.tenants.account.CalloutRows;
import io.penstock.controlplane.tenants.operation.Operations;
import io.penstock.controlplane.tenants.plan.Limit;
import io.penstock.controlplane.tenants.plan.Pool;
import io.penstock.controlplane.tenants.plan.Room;
import io.penstock.controlplane.tenants.project.ProjectEntity;
import io.penstock.controlplane.tenants.project.ProjectRepository;
import io.penstock.support.problem.ErrorCode;
import io.penstock.support.problem.ProblemException;
import io.penstock.support.web.Etags;
import jakarta.enterprise.context.ApplicationScoped;
import java.time.Clock;
import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.Map;
import org.eclipse.microprofile.config.inject.ConfigProperty;

/**
 * Deletes accounts so that they can be restored. A deleted account is suspended in the broker: its users are disconnected and its
 * streams stay, until the time to restore is over and {@link AccountPurge} removes everything. Runs in its caller's transaction.
 */
@ApplicationScoped
public class AccountDeletion {
    private final CalloutRows callouts;
    private final AccountRepository accounts;
    private final ProjectRepository projects;
    private final UserRepository users;
    private final AccountSharing sharing;
    private final ShareRepository shares;
    private final AccountChanges changes;
    private final Operations operations;
    private final DueTasks due;
    private final Audit audit;
    private final Clock clock;
    private final Pool pool;
    private final AccountPool pooled;
    private final Duration window;

    AccountDeletion(
            AccountRepository accounts,
            ProjectRepository projects,
            UserRepository users,
            AccountSharing sharing,
            ShareRepository shares,
            AccountChanges changes,
            Operations operations,
            DueTasks due,
            Audit audit,
            Clock clock,
            Pool pool,
            AccountPool pooled,
            @ConfigProperty(name = "penstock.restore-window", defaultValue = "168h") Duration window,
            CalloutRows callouts) {
        this.callouts = callouts;
        this.accounts = accounts;
        this.projects = projects;
        this.users = users;
        this.sharing = sharing;
        this.shares = shares;
        this.changes = changes;
        this.operations = operations;
        this.due = due;
        this.audit = audit;
        this.clock = clock;
        this.pool = pool;
        this.pooled = pooled;
        this.window = window;
    }

    /** The outcome has the operation as both before and after, so that a dry run lists no changed fields. */
    Outcome<Operations.View> delete(Scope scope, String id, String ifMatch, Map<String, Object> use) {
        pool.lock(scope.orgId());
        AccountEntity row = accounts.get(scope, id);
        Etags.require(ifMatch, Etags.ofVersion(row.version));
        if (row.deletionProtection) {
            throw ProblemException.of(
                    ErrorCode.DELETION_PROTECTED,
                    "The account is protected from deletion. Turn off deletion protection first.");
        }
        pooled.delete(scope, row);
        row.state = "deleted";
        row.deletedAt = clock.instant();
        row.purgeAt = row.deletedAt.plus(window);
        row.updatedAt = row.deletedAt;
        changes.touch(scope, row);
        due.add(scope, AccountPurge.KIND, id, id, row.purgeAt);
        audit.success(scope, "account.deleted", "/v1/accounts/" + id, Map.of("name", row.name));
        Operations.View operation =
                operations.start(scope, row, "account.delete", "close_account", "disconnect_clients");
        Map<String, Object> affected = new LinkedHashMap<>(use);
        affected.put("users", users.count("accountId = ?1 and deletedAt is null", id));
        affected.put("exports", sharing.exports(id).size());
        affected.put("imports", sharing.imports(id).size());
        affected.put("shares", shares.count("accountId = ?1 and state = 'accepted'", id));
        return Outcome.changed(operation, operation)
                .affecting(affected)
                .warning(
                        callouts.enabled(id).isPresent()
                                ? "All clients of the account are disconnected, and so are its auth callout's users in the target accounts."
                                : "All clients of the account are disconnected.")
                .restorableUntil(row.purgeAt);
    }

    Outcome<Operations.View> restore(Scope scope, String id) {
        Room room = pool.room(scope);
        pool.requireOpen(scope.orgId());
        AccountEntity row = accounts.any(scope, id);
        if (!"deleted".equals(row.state)) {
            throw ProblemException.of(
                            ErrorCode.STATE_CONFLICT,
                            "deleting".equals(row.state)
                                    ? "The time to restore the account is over."
                                    : "The account is not deleted.")
                    .param("state", row.state);
        }
        room.requireRestorable(Limit.CONNECTORS, pool.connectorsOf(scope, id));
        pooled.restore(scope, room, row);
        row.state = "active";
        row.deletedAt = null;
        row.purgeAt = null;
        row.updatedAt = clock.instant();
        changes.touch(scope, row);
        ProjectEntity project = projects.findById(row.projectId);
        if (project.deletedAt != null) {
            room.requireOneMore(Limit.PROJECTS);
            project.deletedAt = null;
            project.updatedAt = clock.instant();
            projects.flush();
        }
        due.remove(AccountPurge.KIND, id);
        Operations.View operation = operations.start(scope, row, "account.restore", "open_account", "connect_clients");
        return Outcome.changed(operation, operation)
                .audited("account.restored", "/v1/accounts/" + id, Map.of("name", row.name));
    }
}
