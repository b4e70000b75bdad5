package io.penstock.controlplane.recovery.snapshot;

import io.penstock.controlplane.platform.tenancy.Scope;
import io.penstock.support.sql.Sql;
import jakarta.enterprise.context.ApplicationScoped;
import java.util.List;

/** Tells the advisor how each schedule's latest run went. Runs in its caller's transaction. */
@ApplicationScoped
public class ScheduleOutcomes {
    private final Sql sql;

    /** {@code error} is null unless the run has failed. */
    public record Run(String stream, boolean running, String error) {}

    ScheduleOutcomes(Sql sql) {
        this.sql = sql;
    }

    public List<Run> latest(Scope scope, String accountId) {
        return sql.list(
                "select distinct on (stream) stream, state = 'CREATING', case when state = 'FAILED' then error end"
                        + " from stream_snapshot s join snapshot_schedule using (org_id, account_id, stream)"
                        + " where org_id = ? and account_id = ? and scheduled and state <> 'DELETING'"
                        + " order by stream, s.id desc",
                row -> new Run(row.getString(1), row.getBoolean(2), row.getString(3)),
                scope.orgId(),
                accountId);
    }
}
