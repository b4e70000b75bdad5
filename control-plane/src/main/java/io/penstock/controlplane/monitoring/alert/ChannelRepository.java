package io.penstock.controlplane.monitoring.alert;

import io.penstock.controlplane.platform.tenancy.TenantRepository;
import io.penstock.support.sql.Sql;
import jakarta.enterprise.context.ApplicationScoped;

/** Notification channels of one organisation. */
@ApplicationScoped
public class ChannelRepository extends TenantRepository<ChannelEntity> {
    private final Sql sql;

    ChannelRepository(Sql sql) {
        this.sql = sql;
    }

    /** Waits for other changes of the organisation's channels and rules, and for checks that are sending notices. */
    void lock(String orgId) {
        sql.lock("alerts:" + orgId);
    }

    /** Mail goes only to a present member or to a confirmed address. */
    boolean mayReceive(ChannelEntity channel) {
        return channel.type() != ChannelEntity.Type.EMAIL
                || channel.confirmed
                || sql.exists(
                        "select 1 from membership m join app_user u on u.id = m.user_id"
                                + " where m.org_id = ?1 and lower(u.email) = lower(?2)",
                        channel.orgId,
                        channel.target);
    }
}
