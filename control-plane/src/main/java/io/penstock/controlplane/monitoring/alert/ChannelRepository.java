package io.penstock.controlplane.monitoring.alert;

import io.penstock.controlplane.platform.tenancy.TenantRepository;
import jakarta.enterprise.context.ApplicationScoped;

/** Notification channels of one organisation. */
@ApplicationScoped
public class ChannelRepository extends TenantRepository<ChannelEntity> {
    /** Waits for other changes of the organisation's channels and rules, and for checks that are sending notices. */
    void lock(String orgId) {
        getEntityManager()
                .createNativeQuery("select pg_advisory_xact_lock(hashtextextended('alerts:' || ?1, 0))", Object.class)
                .setParameter(1, orgId)
                .getResultList();
    }

    /** Mail goes only to a present member or to a confirmed address. */
    boolean mayReceive(ChannelEntity channel) {
        return channel.type() != ChannelEntity.Type.EMAIL
                || channel.confirmed
                || !getEntityManager()
                        .createNativeQuery("select 1 from membership m join app_user u on u.id = m.user_id"
                                + " where m.org_id = ?1 and lower(u.email) = lower(?2)")
                        .setParameter(1, channel.orgId)
                        .setParameter(2, channel.target)
                        .getResultList()
                        .isEmpty();
    }
}
