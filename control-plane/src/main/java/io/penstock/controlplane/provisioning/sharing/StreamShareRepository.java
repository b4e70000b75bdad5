package io.penstock.controlplane.provisioning.sharing;

import io.penstock.controlplane.platform.tenancy.Scope;
import io.penstock.controlplane.platform.tenancy.TenantRepository;
import io.penstock.controlplane.platform.tenancy.Window;
import io.penstock.controlplane.tenants.account.AccountEntity;
import io.penstock.support.problem.ProblemException;
import io.penstock.support.sql.Sql;
import jakarta.enterprise.context.ApplicationScoped;
import jakarta.persistence.LockModeType;
import java.util.List;
import java.util.Objects;

/** Stream shares: those of the own accounts, and through {@link #offered} those made to them. */
@ApplicationScoped
public class StreamShareRepository extends TenantRepository<StreamShareEntity> {
    private final Sql sql;

    StreamShareRepository(Sql sql) {
        this.sql = sql;
    }

    /** A share made to this own account, or 404. */
    StreamShareEntity offered(AccountEntity account, String id) {
        return find("id = ?1 and targetPublicKey = ?2", id, keyOf(account))
                .firstResultOptional()
                .orElseThrow(ProblemException::notFound);
    }

    List<StreamShareEntity> offers(AccountEntity account, Window window) {
        return find(
                        "targetPublicKey = ?1 and id > ?2 order by id",
                        keyOf(account),
                        window.after() == null ? "" : window.after())
                .page(0, window.size() + 1)
                .list();
    }

    /** Does nothing if the share was bound otherwise since {@code seen} was read. Returns whether it has changed the row. */
    boolean bind(StreamShareEntity seen, String birth, boolean gone) {
        int changed = sql.update(
                "update stream_share set stream_birth = nullif(?1, ''), stream_gone = ?2"
                        + " where id = ?3 and coalesce(stream_birth, '') = ?4 and stream_gone = ?5",
                Objects.toString(birth, ""),
                gone,
                seen.id,
                Objects.toString(seen.streamBirth, ""),
                seen.streamGone);
        return changed > 0;
    }

    /** Waits for a change that is under way. */
    StreamShareEntity locked(Scope scope, String id) {
        StreamShareEntity row = get(scope, id);
        getEntityManager().refresh(row, LockModeType.PESSIMISTIC_WRITE);
        return row;
    }

    private static String keyOf(AccountEntity account) {
        return account.publicKey == null ? "" : account.publicKey;
    }
}
