package io.penstock.controlplane.monitoring.history;

import io.penstock.controlplane.activity.sample.Sample;
import io.penstock.controlplane.activity.sample.SampleBounds;
import io.penstock.controlplane.activity.sample.SampleReader;
import io.penstock.controlplane.activity.sample.Snapshot;
import io.penstock.controlplane.delivery.connector.ConnectorRows;
import io.penstock.controlplane.platform.tenancy.Tenancy;
import jakarta.enterprise.context.ApplicationScoped;
import jakarta.enterprise.event.Observes;
import java.time.Clock;
import java.time.Duration;
import java.time.Instant;
import java.util.Optional;

/** An account's samples for other features. The caller checks rights; no transaction may be open. */
@ApplicationScoped
public class Samples {
    private final Tenancy tenancy;
    private final SampleReader reader;
    private final SampleStore store;
    private final SampleQueue queue;
    private final Duration interval;
    private final Clock clock;

    Samples(
            Tenancy tenancy,
            SampleReader reader,
            SampleStore store,
            SampleQueue queue,
            HistoryConfig config,
            Clock clock) {
        this.tenancy = tenancy;
        this.reader = reader;
        this.store = store;
        this.queue = queue;
        this.interval = config.interval();
        this.clock = clock;
    }

    /** Reads the broker now, and stores nothing. */
    public Sample fresh(String orgId, String accountId) {
        return reader.everything(orgId, accountId, SampleBounds.FULL);
    }

    /** Empty before the account's first sample. */
    public Optional<Snapshot> latest(String orgId, String accountId) {
        return tenancy.runAs(orgId, scope -> store.find(accountId)).map(StoredSample::snapshot);
    }

    /** Has an idle account sampled as soon as one in use would be. */
    public void wake(String orgId, String accountId) {
        wake(orgId, accountId, clock.instant().plus(interval));
    }

    void connectorChanged(@Observes ConnectorRows.Changed event) {
        wakeInTransaction(event.accountId());
    }

    /** As {@link #wake}, in the caller's transaction. */
    public void wakeInTransaction(String accountId) {
        queue.wake(accountId, clock.instant().plus(interval));
    }

    /** As {@link #wake}; a large account is also sampled as often as its size allows. */
    public void hurry(String orgId, String accountId) {
        wake(orgId, accountId, Instant.EPOCH);
    }

    private void wake(String orgId, String accountId, Instant dueAfter) {
        tenancy.runAs(orgId, scope -> {
            queue.wake(accountId, dueAfter);
            return null;
        });
    }
}
