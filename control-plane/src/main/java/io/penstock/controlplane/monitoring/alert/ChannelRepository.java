package io.penstock.controlplane.monitoring.alert;

import io.penstock.controlplane.platform.tenancy.TenantRepository;
import io.penstock.support.sql.Sql;
import jakarta.enterprise.context.ApplicationScoped;
import java.time.Instant;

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

    /** Locks the channel unless it is paused or locked already. Call it before locking any of its deliveries. */
    boolean lockIfReady(String id, Instant now) {
        return sql.first(
                        "select id from notification_channel where id = ?1"
                                + " and (paused_until is null or paused_until <= ?2) for no key update skip locked",
                        Sql.TEXT,
                        id,
                        now)
                .isPresent();
    }

    /** Keeps every control plane from sending to the channel before that time. A longer pause stays. */
    void pause(String id, Instant until) {
        sql.update(
                "update notification_channel set paused_until = greatest(paused_until, ?2) where id = ?1", id, until);
    }

    void resume(String id) {
        sql.update("update notification_channel set paused_until = null where id = ?1", id);
    }

    /** Mail goes only to a present member or to a confirmed address. */
    boolean mayReceive(ChannelEntity channel) {
        return channel.type != ChannelEntity.Type.EMAIL
                || channel.confirmed
                || sql.exists(
                        "select 1 from membership m join app_user u on u.id = m.user_id"
                                + " where m.org_id = ?1 and lower(u.email) = lower(?2)",
                        channel.orgId,
                        channel.target);
    }
}
