package io.penstock.controlplane.monitoring.alert;

import io.penstock.controlplane.platform.tenancy.Scope;
import io.penstock.controlplane.platform.tenancy.TenantRepository;
import io.penstock.controlplane.platform.tenancy.Window;
import io.penstock.support.sql.Sql;
import jakarta.enterprise.context.ApplicationScoped;
import java.util.List;
import java.util.Objects;

/** Alerts of one organisation. */
@ApplicationScoped
public class AlertRepository extends TenantRepository<AlertEntity> {
    private final Sql sql;

    AlertRepository(Sql sql) {
        this.sql = sql;
    }

    List<AlertEntity> open(String accountId) {
        return list("accountId = ?1 and state <> ?2", accountId, AlertEntity.State.RESOLVED);
    }

    /** Up to one more than the window holds, newest first. */
    List<AlertEntity> newest(
            Scope scope, String accountId, List<AlertEntity.State> states, List<String> hiddenKinds, Window window) {
        return find(
                        "orgId = ?1 and accountId = ?2 and state in ?3 and kind not in ?4 and id < ?5 order by id desc",
                        scope.orgId(),
                        accountId,
                        states,
                        hiddenKinds,
                        Objects.requireNonNullElse(window.after(), "z"))
                .page(0, window.size() + 1)
                .list();
    }

    void prune(String orgId, int kept) {
        sql.update(
                "delete from alert where id in (select id from alert"
                        + " where org_id = ?1 and state = 'RESOLVED' order by resolved_at desc offset ?2)",
                orgId,
                kept);
    }
}
