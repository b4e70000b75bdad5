package io.penstock.controlplane.tenants.access;

import io.penstock.controlplane.platform.audit.Audit;
import io.penstock.controlplane.platform.tenancy.Locator;
import io.penstock.controlplane.platform.tenancy.Permission;
import io.penstock.controlplane.platform.tenancy.Principal;
import io.penstock.controlplane.platform.tenancy.Rights;
import io.penstock.controlplane.platform.tenancy.Role;
import io.penstock.controlplane.platform.tenancy.Scope;
import io.penstock.controlplane.platform.web.Ids;
import io.penstock.support.problem.ErrorCode;
import io.penstock.support.problem.ProblemException;
import io.penstock.support.sql.Sql;
import jakarta.enterprise.context.ApplicationScoped;
import java.time.Clock;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;

/**
 * Gives and takes roles, by three rules: nobody gives or takes what they do not have themselves, nobody raises themselves (which follows),
 * and an organisation keeps an owner. Every method runs in its caller's transaction.
 */
@ApplicationScoped
public class RoleAssignments {
    private final RoleAssignmentRepository rows;
    private final Sql sql;
    private final Locator locator;
    private final Audit audit;
    private final PrincipalNames names;
    private final Ids ids;
    private final Clock clock;
    private final StaleInvitations invitations;
    private final LeftBehind leftBehind;

    RoleAssignments(
            RoleAssignmentRepository rows,
            Sql sql,
            Locator locator,
            Audit audit,
            PrincipalNames names,
            Ids ids,
            Clock clock,
            StaleInvitations invitations,
            LeftBehind leftBehind) {
        this.rows = rows;
        this.sql = sql;
        this.locator = locator;
        this.audit = audit;
        this.names = names;
        this.ids = ids;
        this.clock = clock;
        this.invitations = invitations;
        this.leftBehind = leftBehind;
    }

    /** Refuses with 403 unless the caller may give, or take, this role there. */
    public void requireMayGive(Scope scope, Role role, String projectId) {
        scope.require(Permission.MEMBERS_WRITE, projectId);
        if (!mayGive(scope.rights(), role, projectId)) {
            throw ProblemException.of(
                            ErrorCode.PERMISSION_DENIED,
                            "The role " + role.code() + " may more than you. Ask somebody who has it.")
                    .param("role", role.code());
        }
    }

    static boolean mayGive(Rights rights, Role role, String projectId) {
        return rights.allows(Permission.MEMBERS_WRITE, projectId)
                && rights.in(projectId).containsAll(role.permissions());
    }

    /** Makes the row without asking whether the caller may: for the first owner and for accepted invitations. */
    public RoleAssignmentEntity give(
            Scope scope, Principal.Kind kind, String principalId, Role role, String projectId) {
        if (has(scope.orgId(), principalId, role, projectId)) {
            throw ProblemException.of(ErrorCode.ALREADY_EXISTS, "They have this role there already.");
        }
        RoleAssignmentEntity row = new RoleAssignmentEntity();
        row.id = ids.next("ra");
        row.orgId = scope.orgId();
        row.principalKind = kind.code();
        row.principalId = principalId;
        row.role = role.code();
        row.projectId = projectId;
        row.createdAt = clock.instant();
        row.createdBy = scope.principal().userId();
        rows.persistAndFlush(row);
        locator.add(row.id, scope.orgId(), projectId == null ? scope.orgId() : projectId);
        audit.success(scope, "role.given", "/v1/role-assignments/" + row.id, details(scope, row));
        return row;
    }

    boolean has(String orgId, String principalId, Role role, String projectId) {
        return rows.of(orgId, principalId).stream()
                .anyMatch(one -> one.role() == role && Objects.equals(one.projectId, projectId));
    }

    /** Takes one away, if the caller may, and if an owner is left. */
    public void take(Scope scope, RoleAssignmentEntity row) {
        lock(scope.orgId());
        requireMayGive(scope, row.role(), row.projectId);
        remove(scope, row);
        requireOwner(scope);
        afterLoss(scope, row.principalId, List.of(row));
    }

    /** Takes all away, for somebody who leaves or is deleted. */
    void takeAll(Scope scope, String principalId, boolean ownerNeeded) {
        lock(scope.orgId());
        rows.of(scope.orgId(), principalId).forEach(row -> remove(scope, row));
        invitations.revoke(scope, principalId, Rights.NONE);
        if (ownerNeeded) {
            requireOwner(scope);
            leftBehind.tellOwners(scope, principalId, Rights.NONE);
        }
    }

    /** Replaces the roles in the whole organisation by one. */
    public void replace(Scope scope, String userId, Role role) {
        lock(scope.orgId());
        List<RoleAssignmentEntity> before = rows.of(scope.orgId(), userId).stream()
                .filter(row -> row.projectId == null)
                .toList();
        boolean has = false;
        for (RoleAssignmentEntity row : before) {
            if (row.role() == role) {
                has = true;
            } else {
                requireMayGive(scope, row.role(), null);
                remove(scope, row);
            }
        }
        if (!has) {
            requireMayGive(scope, role, null);
            give(scope, Principal.Kind.USER, userId, role, null);
        }
        requireOwner(scope);
        afterLoss(scope, userId, before);
    }

    /** A role that was replaced by a stronger one is no loss. */
    private void afterLoss(Scope scope, String principalId, List<RoleAssignmentEntity> former) {
        Rights left = rows.rights(scope.orgId(), principalId);
        if (!former.stream()
                .allMatch(row -> left.in(row.projectId).containsAll(row.role().permissions()))) {
            invitations.revoke(scope, principalId, left);
            leftBehind.tellOwners(scope, principalId, left);
        }
    }

    private void remove(Scope scope, RoleAssignmentEntity row) {
        rows.delete(row);
        rows.flush();
        locator.remove(row.id);
        audit.success(scope, "role.taken", "/v1/role-assignments/" + row.id, details(scope, row));
    }

    /** Two who would each take the other's ownership away wait here; `no key`, since every audit event refers to the row. */
    void lock(String orgId) {
        sql.execute("select id from organization where id = ?1 for no key update", orgId);
    }

    private void requireOwner(Scope scope) {
        if (rows.owners(scope.orgId()) == 0) {
            throw ProblemException.of(
                    ErrorCode.LAST_OWNER, "An organisation needs an owner. Make somebody else owner first.");
        }
    }

    private Map<String, Object> details(Scope scope, RoleAssignmentEntity row) {
        Map<String, Object> out = new LinkedHashMap<>();
        out.put("principal_id", row.principalId);
        names.find(scope, row.principalId).ifPresent(found -> out.put("principal_name", found.name()));
        out.put("role", row.role);
        out.put("project_id", row.projectId);
        return out;
    }
}
