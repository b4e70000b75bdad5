package io.penstock.controlplane.tenants.access;

import io.penstock.controlplane.platform.api.Doc;
import io.penstock.controlplane.platform.api.Schema;
import io.penstock.controlplane.platform.tenancy.Principal;
import io.penstock.controlplane.platform.tenancy.Role;
import io.penstock.controlplane.platform.tenancy.Scope;
import io.penstock.controlplane.platform.web.Shown;
import io.penstock.support.problem.ProblemException;
import io.penstock.support.sql.Sql;
import io.penstock.support.web.Etags;
import jakarta.annotation.Nullable;
import jakarta.enterprise.context.ApplicationScoped;
import java.time.Clock;
import java.time.Instant;
import java.util.List;
import java.util.Objects;
import java.util.stream.Collectors;

/** The people of an organisation. Every method runs in its caller's transaction. */
@ApplicationScoped
public class Members {
    private final Sql sql;
    private final RoleAssignmentRepository assignments;
    private final RoleAssignments roles;
    private final ApiTokens tokens;
    private final Clock clock;

    private record Joined(String id, String email, String name, Instant joinedAt, Instant lastLoginAt) {}

    Members(Sql sql, RoleAssignmentRepository assignments, RoleAssignments roles, ApiTokens tokens, Clock clock) {
        this.sql = sql;
        this.assignments = assignments;
        this.roles = roles;
        this.tokens = tokens;
        this.clock = clock;
    }

    /** A person as a member is shown. */
    @Schema
    public record Member(
            @Doc(value = "The person.", id = "usrp") String id,
            @Doc(id = "org") String organizationId,
            @Doc(format = "email") String email,
            String name,

            @Nullable
            @Doc(
                    value =
                            "Strongest role in the whole organisation; null when the person has roles in projects only.",
                    schema = "Role")
            String role,

            Instant joinedAt,
            Instant lastLoginAt,
            String etag)
            implements Shown {}

    List<Member> all(Scope scope) {
        List<Joined> rows = sql.list(
                "select u.id, u.email, u.name, m.created_at, u.last_login_at"
                        + " from membership m join app_user u on u.id = m.user_id where m.org_id = ?1 order by u.id",
                row -> new Joined(
                        row.getString(1), row.getString(2), row.getString(3), Sql.instant(row, 4), Sql.instant(row, 5)),
                scope.orgId());
        var byPrincipal = assignments.list("orgId", scope.orgId()).stream()
                .collect(Collectors.groupingBy(row -> row.principalId));
        return rows.stream()
                .map(row -> view(scope, row, byPrincipal.getOrDefault(row.id(), List.of())))
                .toList();
    }

    Member get(Scope scope, String id) {
        return all(scope).stream()
                .filter(member -> member.id().equals(id))
                .findFirst()
                .orElseThrow(ProblemException::notFound);
    }

    void add(Scope scope, Principal who) {
        sql.update(
                "insert into membership (org_id, user_id, created_at) values (?1, ?2, ?3)" + " on conflict do nothing",
                scope.orgId(),
                who.userId(),
                clock.instant());
    }

    /** Ends membership, roles, personal tokens and open invitations. Who removes somebody else must have every right that goes. */
    void remove(Scope scope, String userId) {
        roles.lock(scope.orgId());
        List<RoleAssignmentEntity> held = assignments.of(scope.orgId(), userId);
        if (!userId.equals(scope.principal().userId())) {
            held.forEach(row -> roles.requireMayGive(scope, row.role(), row.projectId));
        }
        remove(scope, userId, true);
    }

    /** As part of a person's own deletion. `ownerNeeded` is false when the organisation ends with its last member. */
    public void removeDeleted(Scope scope, String userId, boolean ownerNeeded) {
        remove(scope, userId, ownerNeeded);
    }

    private void remove(Scope scope, String userId, boolean ownerNeeded) {
        tokens.revokeAll(scope, userId);
        roles.takeAll(scope, userId, ownerNeeded);
        sql.update("delete from membership where org_id = ?1 and user_id = ?2", scope.orgId(), userId);
    }

    public long count(Scope scope) {
        return sql.one("select count(*) from membership where org_id = ?1", Sql.LONG, scope.orgId());
    }

    public boolean isLastOwner(Scope scope, String userId) {
        boolean owner = assignments.of(scope.orgId(), userId).stream()
                .anyMatch(row -> row.role() == Role.OWNER && row.projectId == null);
        return owner && assignments.owners(scope.orgId()) == 1;
    }

    private static Member view(Scope scope, Joined row, List<RoleAssignmentEntity> held) {
        String role = held.stream()
                .filter(one -> one.projectId == null)
                .map(RoleAssignmentEntity::role)
                .min(java.util.Comparator.naturalOrder())
                .map(Role::code)
                .orElse(null);
        String state = held.stream().map(one -> one.id).sorted().collect(Collectors.joining(" "));
        return new Member(
                row.id(),
                scope.orgId(),
                row.email(),
                row.name(),
                role,
                row.joinedAt(),
                row.lastLoginAt(),
                Etags.ofContent(row.id() + " " + Objects.toString(role, "") + " " + state));
    }
}
