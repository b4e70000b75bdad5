package io.penstock.controlplane.tenants.account;

import io.penstock.controlplane.platform.tenancy.Scope;
import io.penstock.controlplane.platform.tenancy.TenantRepository;
import io.penstock.support.problem.ErrorCode;
import io.penstock.support.problem.ProblemException;
import io.penstock.support.sql.Sql;
import io.penstock.support.web.ApiJson;
import jakarta.enterprise.context.ApplicationScoped;
import jakarta.persistence.Tuple;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;

/** Accounts of one organisation. */
@ApplicationScoped
public class AccountRepository extends TenantRepository<AccountEntity> {
    private final Sql sql;

    AccountRepository(Sql sql) {
        this.sql = sql;
    }

    /** The account, 410 when it is deleted and can be restored, else 404. */
    @Override
    public AccountEntity get(Scope scope, String id) {
        AccountEntity row = any(scope, id);
        if (row.deletedAt != null) {
            ProblemException gone = isRestorable(row)
                    ? ProblemException.of(
                            ErrorCode.DELETED_RECOVERABLE,
                            "The account is deleted. POST /v1/accounts/" + id + "/actions/restore brings it back.")
                    : ProblemException.of(ErrorCode.NOT_FOUND, "The account is deleted for good.");
            throw gone.param("deleted_at", ApiJson.format(row.deletedAt))
                    .param("purge_at", ApiJson.format(row.purgeAt));
        }
        return row;
    }

    private boolean isRestorable(AccountEntity row) {
        return "deleted".equals(row.state)
                && !sql.exists("select 1 from organization where id = ? and state = 'closed'", row.orgId);
    }

    /** The account, deleted or not, else 404. */
    public AccountEntity any(Scope scope, String id) {
        return super.get(scope, id);
    }

    /** How many accounts each project has; projects without are left out. */
    public Map<String, Long> countByProject(String orgId) {
        List<Tuple> rows = getEntityManager()
                .createQuery(
                        "select projectId, count(*) from AccountEntity where orgId = ?1 and deletedAt is null group by projectId",
                        Tuple.class)
                .setParameter(1, orgId)
                .getResultList();
        return rows.stream().collect(Collectors.toMap(row -> row.get(0, String.class), row -> row.get(1, Long.class)));
    }

    public long inProject(String projectId, boolean deleted) {
        return count("projectId = ?1 and deletedAt is " + (deleted ? "not null" : "null"), projectId);
    }
}
