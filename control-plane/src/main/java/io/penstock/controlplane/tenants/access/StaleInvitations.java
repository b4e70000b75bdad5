package io.penstock.controlplane.tenants.access;

import io.penstock.controlplane.platform.audit.Audit;
import io.penstock.controlplane.platform.tenancy.Rights;
import io.penstock.controlplane.platform.tenancy.Scope;
import io.penstock.support.sql.Sql;
import jakarta.inject.Singleton;
import jakarta.persistence.LockModeType;
import java.util.List;
import java.util.Map;

/** Revokes the open invitations that would undo a loss of rights. Runs in its caller's transaction. */
@Singleton
class StaleInvitations {
    /** The second half finds those to a former address, by the invitation with which the person joined under it. */
    private static final String RECEIVED = """
            select i.id from invitation i where i.org_id = ?1 and i.state = 'pending' and (
              i.email = (select lower(email) from app_user where id = ?2)
              or exists (select from invitation used where used.org_id = ?1 and used.accepted_by = ?2
                and used.email = i.email and used.accepted_at >= i.created_at))
            """;

    private final InvitationRepository invitations;
    private final MemberSecrets secrets;
    private final Sql sql;
    private final Audit audit;

    StaleInvitations(InvitationRepository invitations, MemberSecrets secrets, Sql sql, Audit audit) {
        this.invitations = invitations;
        this.secrets = secrets;
        this.sql = sql;
        this.audit = audit;
    }

    /**
     * Revokes all that the principal received, and those sent that the rights {@code left} could not send. A person may have sent one
     * with a service account's token.
     */
    void revoke(Scope scope, String principalId, Rights left) {
        List<String> received = sql.list(RECEIVED, Sql.TEXT, scope.orgId(), principalId);
        List<InvitationEntity> open = invitations
                .find(
                        "orgId = ?1 and state = 'pending' and (inviterId = ?2 or id in ?3 or id in ?4) order by id",
                        scope.orgId(),
                        principalId,
                        received,
                        secrets.invitationsByTokens(scope, principalId))
                .withLock(LockModeType.PESSIMISTIC_WRITE)
                .list();
        for (InvitationEntity row : open) {
            if (received.contains(row.id)) {
                revoke(scope, row, "the invited person lost a role");
            } else if (!RoleAssignments.mayGive(left, row.role(), row.projectId)) {
                revoke(scope, row, "the sender lost the right to give this role");
            }
        }
        invitations.flush();
    }

    private void revoke(Scope scope, InvitationEntity row, String reason) {
        row.state(InvitationState.REVOKED);
        Map<String, Object> details = row.auditDetails();
        details.put("reason", reason);
        audit.success(scope, "invitation.revoked", row.path(), details);
    }
}
