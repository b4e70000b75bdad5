package io.penstock.controlplane.monitoring.alert;

import io.penstock.controlplane.platform.tenancy.Tenancy;
import io.penstock.controlplane.platform.web.Secrets;
import io.penstock.support.sql.Sql;
import io.quarkus.scheduler.Scheduled;
import io.smallrye.common.annotation.RunOnVirtualThread;
import jakarta.inject.Singleton;
import java.security.GeneralSecurityException;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicReference;
import org.jboss.logging.Logger;

/**
 * Seals the signing keys of webhooks under the present session secret, so that the alternate can be dropped. The rounds go on while an
 * alternate is set, because a replica that has not been restarted yet still seals under the other secret.
 */
@Singleton
class Resealing {
    private static final Logger LOG = Logger.getLogger(Resealing.class);
    private static final int PAGE = 500;

    private final Secrets secrets;
    private final ChannelSecrets channelSecrets;
    private final Tenancy tenancy;
    private final Sql sql;
    private final AtomicReference<Counts> logged = new AtomicReference<>();

    /** Keys that a round found under the alternate, and under neither secret. */
    record Counts(int underAlternate, int unreadable) {}

    private record Sealed(String id, String orgId, byte[] secret) {}

    Resealing(Secrets secrets, ChannelSecrets channelSecrets, Tenancy tenancy, Sql sql) {
        this.secrets = secrets;
        this.channelSecrets = channelSecrets;
        this.tenancy = tenancy;
        this.sql = sql;
    }

    @Scheduled(every = "1m", concurrentExecution = Scheduled.ConcurrentExecution.SKIP)
    @RunOnVirtualThread
    void round() {
        if (!secrets.hasAlternate()) {
            return;
        }
        Counts counts = resealAll();
        if (!counts.equals(logged.getAndSet(counts))) {
            LOG.infof(
                    "signing secrets of webhooks: %d needed the alternate session secret, %d open with neither",
                    counts.underAlternate(), counts.unreadable());
        }
    }

    Counts resealAll() {
        int underAlternate = 0;
        int unreadable = 0;
        for (List<Sealed> page = after("");
                !page.isEmpty();
                page = after(page.getLast().id())) {
            for (Sealed row : page) {
                try {
                    if (reseal(row.id(), row.orgId(), row.secret())) {
                        underAlternate++;
                    }
                } catch (GeneralSecurityException otherSecret) {
                    unreadable++;
                }
            }
        }
        return new Counts(underAlternate, unreadable);
    }

    /** A key that the tenant has replaced meanwhile stays. The version stays too, so the channel keeps its ETag. */
    private boolean reseal(String id, String orgId, byte[] sealed) throws GeneralSecurityException {
        Optional<byte[]> again = channelSecrets.resealed(id, sealed);
        again.ifPresent(next -> tenancy.runAs(
                orgId,
                _ -> sql.update(
                        "update notification_channel set secret = ?3 where id = ?1 and secret = ?2",
                        id,
                        sealed,
                        next)));
        return again.isPresent();
    }

    private List<Sealed> after(String id) {
        return tenancy.worker(() -> sql.list(
                "select id, org_id, secret"
                        + " from notification_channel where secret is not null and id > ?1 order by id limit ?2",
                row -> new Sealed(row.getString(1), row.getString(2), row.getBytes(3)),
                id,
                PAGE));
    }
}
