package io.penstock.controlplane.tenants.access;

import io.penstock.controlplane.platform.audit.Audit;
import io.penstock.controlplane.platform.tenancy.Permission;
import io.penstock.controlplane.platform.tenancy.Principal;
import io.penstock.controlplane.platform.tenancy.Rights;
import io.penstock.controlplane.platform.tenancy.Scope;
import io.penstock.controlplane.tenants.access.MemberSecrets.MemberSecret;
import io.penstock.support.problem.ErrorCode;
import io.penstock.support.problem.ProblemException;
import jakarta.inject.Singleton;
import java.util.List;
import java.util.Map;
import java.util.Objects;

/**
 * Revokes or keeps the secrets that a removed person was shown. Applications may use them, so neither is a default.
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
     * The secrets that taking this role concerns. A person's last role in a project, or in the whole organisation, concerns
     * the secrets there that their other roles could not make.
     */
    List<MemberSecret> ofRole(Scope scope, RoleAssignmentEntity role) {
        if (!Principal.Kind.USER.code().equals(role.principalKind)) {
            return List.of();
        }
        List<Rights.Given> others = assignments.of(scope.orgId(), role.principalId).stream()
                .filter(other -> !other.id.equals(role.id))
                .map(other -> new Rights.Given(other.role(), other.projectId))
                .toList();
        if (others.stream().anyMatch(other -> Objects.equals(other.projectId(), role.projectId))) {
            return List.of();
        }
        Rights left = Rights.of(others);
        return shown.working(scope, role.principalId).stream()
                .filter(secret -> role.projectId == null || role.projectId.equals(secret.projectId()))
                .filter(secret -> !left.allows(managedBy(secret), secret.projectId()))
                .toList();
    }

    /** Refuses with 409 if there are secrets but no choice. */
    public static void requireChoice(List<MemberSecret> secrets, SecretsChoice choice) {
        if (secrets.isEmpty() || choice != SecretsChoice.UNSTATED) {
            return;
        }
        String count = secrets.size() == 1 ? "1 secret that still works" : secrets.size() + " secrets that still work";
        throw ProblemException.of(
                        ErrorCode.SECRETS_UNDECIDED,
                        "The person was shown " + count + ". Repeat the call with `secrets` set to `revoke`, which also"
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
