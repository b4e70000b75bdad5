package io.penstock.controlplane.tenants.access;

import io.penstock.controlplane.platform.audit.Audit;
import io.penstock.controlplane.platform.tenancy.Permission;
import io.penstock.controlplane.platform.tenancy.Principal;
import io.penstock.controlplane.platform.tenancy.Rights;
import io.penstock.controlplane.platform.tenancy.Role;
import io.penstock.controlplane.platform.tenancy.Scope;
import io.penstock.controlplane.tenants.access.MemberSecrets.MemberSecret;
import io.penstock.support.problem.ErrorCode;
import io.penstock.support.problem.ProblemException;
import jakarta.inject.Singleton;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.function.Predicate;
import java.util.stream.Stream;

/**
 * Revokes or keeps the secrets that a removed or demoted person was shown. Applications may use them, so neither is a default.
 * Every method runs in its caller's transaction.
 */
@Singleton
public class SecretsAtRemoval {
    private static final int MOST_NAMED = 10;

    private final MemberSecrets shown;
    private final RoleAssignmentRepository assignments;
    private final ApiTokenRepository tokenRows;
    private final ApiTokens tokens;
    private final IssuanceRevoker issuances;
    private final Audit audit;

    SecretsAtRemoval(
            MemberSecrets shown,
            RoleAssignmentRepository assignments,
            ApiTokenRepository tokenRows,
            ApiTokens tokens,
            IssuanceRevoker issuances,
            Audit audit) {
        this.shown = shown;
        this.assignments = assignments;
        this.tokenRows = tokenRows;
        this.tokens = tokens;
        this.issuances = issuances;
        this.audit = audit;
    }

    /** The secrets that the person's removal from the organisation concerns. */
    public List<MemberSecret> ofMember(Scope scope, String userId) {
        return shown.working(scope, userId);
    }

    /**
     * The secrets that taking this role concerns: those that the person could not make any more. A last role in a project,
     * or in the whole organisation, also concerns those that an earlier change of role kept there.
     */
    List<MemberSecret> ofRole(Scope scope, RoleAssignmentEntity role) {
        if (!Principal.Kind.USER.code().equals(role.principalKind)) {
            return List.of();
        }
        List<Rights.Given> others = given(scope, role.principalId, other -> !other.id.equals(role.id));
        boolean last = others.stream().noneMatch(other -> Objects.equals(other.projectId(), role.projectId));
        return beyond(Rights.of(others), scope, role.principalId)
                .filter(secret -> role.projectId == null || role.projectId.equals(secret.projectId()))
                .filter(secret -> last || role.role().allows(managedBy(secret)))
                .toList();
    }

    /** The secrets that the person can make, but could not with {@code next} as their role in the whole organisation. */
    List<MemberSecret> ofRoleChange(Scope scope, String userId, Role next) {
        Rights present = assignments.rights(scope.orgId(), userId);
        List<Rights.Given> after = new ArrayList<>(given(scope, userId, role -> role.projectId != null));
        after.add(new Rights.Given(next, null));
        return beyond(Rights.of(after), scope, userId)
                .filter(secret -> present.allows(managedBy(secret), secret.projectId()))
                .toList();
    }

    private List<Rights.Given> given(Scope scope, String userId, Predicate<RoleAssignmentEntity> stays) {
        return assignments.of(scope.orgId(), userId).stream()
                .filter(stays)
                .map(role -> new Rights.Given(role.role(), role.projectId))
                .toList();
    }

    private Stream<MemberSecret> beyond(Rights left, Scope scope, String userId) {
        return shown.working(scope, userId).stream()
                .filter(secret -> !left.allows(managedBy(secret), secret.projectId()));
    }

    /** Refuses with 409 if there are secrets but no choice. */
    public static void requireChoice(List<MemberSecret> secrets, SecretsChoice choice) {
        if (secrets.isEmpty() || choice != SecretsChoice.UNSTATED) {
            return;
        }
        String count = secrets.size() == 1 ? "1 secret that still works" : secrets.size() + " secrets that still work";
        long derived = secrets.stream().filter(MemberSecret::derived).count();
        String has = derived == 0
                ? "was shown " + count
                : "can have " + count + ", " + derived + " of them made with a token that the person had";
        throw ProblemException.of(
                        ErrorCode.SECRETS_UNDECIDED,
                        "The person " + has + ". Repeat the call with `secrets` set to `revoke`, which also"
                                + " stops applications that use them, or to `keep`, which lets the person go on using them.")
                .param("secrets", secrets.size())
                .param(
                        "names",
                        secrets.stream()
                                .limit(MOST_NAMED)
                                .map(MemberSecret::name)
                                .toList());
    }

    /** Refuses with 403 a revocation that the caller could not make one secret at a time. */
    public static void requireRights(Scope scope, List<MemberSecret> secrets, SecretsChoice choice) {
        if (choice == SecretsChoice.REVOKE) {
            secrets.forEach(secret -> scope.require(managedBy(secret), secret.projectId()));
        }
    }

    /** Applies the choice, and records it in the audit log. */
    public void settle(Scope scope, String userId, String email, List<MemberSecret> secrets, SecretsChoice choice) {
        if (secrets.isEmpty()) {
            return;
        }
        requireChoice(secrets, choice);
        requireRights(scope, secrets, choice);
        if (choice == SecretsChoice.REVOKE) {
            secrets.stream()
                    .filter(SecretsAtRemoval::isToken)
                    .forEach(token -> tokens.revoke(scope, tokenRows.get(scope, token.id())));
            issuances.revokeAfterCommit(
                    scope,
                    secrets.stream()
                            .filter(secret -> !isToken(secret))
                            .map(MemberSecret::id)
                            .toList());
        }
        audit.success(
                scope,
                choice == SecretsChoice.REVOKE ? "member.secrets_revoked" : "member.secrets_kept",
                "/v1/orgs/" + scope.orgId() + "/members/" + userId,
                Map.of("email", email, "secrets", secrets.size()));
    }

    private static boolean isToken(MemberSecret secret) {
        return secret.kind().equals("token");
    }

    private static Permission managedBy(MemberSecret secret) {
        return isToken(secret) ? Permission.SERVICE_ACCOUNTS_WRITE : Permission.CREDENTIALS_WRITE;
    }
}
