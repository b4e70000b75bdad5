package io.penstock.controlplane.monitoring.alert;

import io.penstock.controlplane.platform.tenancy.TenantRepository;
import jakarta.enterprise.context.ApplicationScoped;
import java.time.Instant;
import java.util.List;
import java.util.Optional;

/** The outbox's rows. */
@ApplicationScoped
public class DeliveryRepository extends TenantRepository<DeliveryEntity> {
    /** Due, and not behind an earlier notice of the same alert for the same channel. */
    private static final String READY =
            " from alert_delivery d where d.state = 'PENDING' and d.due_at <= ?1 and not exists"
                    + " (select from alert_delivery e where e.state = 'PENDING' and e.alert_id = d.alert_id"
                    + " and e.channel_id = d.channel_id and e.seq < d.seq)";

    /** A channel that has something to send. */
    record Waiting(String orgId, String channelId) {}

    /** Of every organisation; for a worker's transaction. */
    List<Waiting> waiting(Instant now) {
        List<?> rows = getEntityManager()
                .createNativeQuery("select distinct d.org_id, d.channel_id" + READY)
                .setParameter(1, now)
                .getResultList();
        return rows.stream()
                .map(row -> (Object[]) row)
                .map(row -> new Waiting((String) row[0], (String) row[1]))
                .toList();
    }

    /** Locks the channel's next delivery. */
    Optional<DeliveryEntity> next(String channelId, Instant now) {
        List<?> rows = getEntityManager()
                .createNativeQuery("select d.id" + READY
                        + " and d.channel_id = ?2 order by d.attempts, d.seq limit 1 for update of d skip locked")
                .setParameter(1, now)
                .setParameter(2, channelId)
                .getResultList();
        return rows.stream().findFirst().map(id -> findById((String) id));
    }

    /** Keeps the channel's newest finished deliveries. */
    void prune(String channelId, int kept) {
        flush();
        getEntityManager()
                .createNativeQuery("delete from alert_delivery where id in (select id from alert_delivery"
                        + " where channel_id = ?1 and state <> 'PENDING' order by seq desc offset ?2)")
                .setParameter(1, channelId)
                .setParameter(2, kept)
                .executeUpdate();
    }
}
