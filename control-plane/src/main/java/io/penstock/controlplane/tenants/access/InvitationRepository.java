package io.penstock.controlplane.tenants.access;

import io.penstock.controlplane.platform.tenancy.Scope;
import io.penstock.controlplane.platform.tenancy.TenantRepository;
import io.penstock.support.problem.ProblemException;
import io.penstock.support.sql.Sql;
import jakarta.enterprise.context.ApplicationScoped;
import jakarta.persistence.LockModeType;
import java.util.Optional;

/** Invitations of one organisation; or the one whose secret was presented. */
@ApplicationScoped
public class InvitationRepository extends TenantRepository<InvitationEntity> {
    private final Sql sql;

    InvitationRepository(Sql sql) {
        this.sql = sql;
    }

    /** The row, locked until the transaction ends, or 404. */
    InvitationEntity locked(Scope scope, String id) {
        return find("orgId = ?1 and id = ?2", scope.orgId(), id)
                .withLock(LockModeType.PESSIMISTIC_WRITE)
                .firstResultOptional()
                .orElseThrow(ProblemException::notFound);
    }

    Optional<InvitationEntity> lockedBySecret(String hash) {
        return find("secretHash", hash).withLock(LockModeType.PESSIMISTIC_WRITE).firstResultOptional();
    }

    Optional<String> organizationOf(String hash) {
        return sql.first("select org_id from invitation where secret_hash = ?1", Sql.TEXT, hash);
    }
}
