package io.penstock.controlplane.monitoring.history;

import io.penstock.controlplane.activity.sample.InboundConnector;
import io.penstock.controlplane.activity.sample.Sample;
import io.penstock.controlplane.delivery.connector.ConnectorRows;
import io.penstock.controlplane.platform.tenancy.Tenancy;
import jakarta.enterprise.context.ApplicationScoped;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Optional;

/** Stores a sample with its rollups and plans the next one, in one transaction. */
@ApplicationScoped
class Recorder {
    private final Tenancy tenancy;
    private final SampleQueue queue;
    private final SampleStore store;
    private final SeriesTable series;
    private final Rollups rollups;
    private final ConnectFeed feed;
    private final ConnectorRows connectors;
    private final Pace pace;
    private final SamplingStreak streak = new SamplingStreak();

    Recorder(
            Tenancy tenancy,
            SampleQueue queue,
            SampleStore store,
            SeriesTable series,
            Rollups rollups,
            ConnectFeed feed,
            ConnectorRows connectors,
            HistoryConfig config) {
        this.tenancy = tenancy;
        this.queue = queue;
        this.store = store;
        this.series = series;
        this.rollups = rollups;
        this.feed = feed;
        this.connectors = connectors;
        this.pace = new Pace(config.interval(), config.idleInterval());
    }

    /** Returns false when the lease was lost and nothing was stored. */
    boolean record(SampleQueue.Task task, Optional<StoredSample> stored, Sample sample, Duration took) {
        String account = task.accountId();
        Instant now = sample.time();

        streak.add(now);
        // Counters are totals, so a sample that only waited in the queue still gives true mean rates.
        Optional<StoredSample> previous =
                stored.map(before -> task.failures() == 0 && streak.covers(before.continuesUntil())
                        ? new StoredSample(before.snapshot(), before.idleSince(), now)
                        : before);
        Step step = Step.of(previous, sample, inboundConnectors(task), task.quietUntil(), feed.coversTraffic());
        boolean large = step.snapshot().large();
        Duration shortest = pace.shortest(large, took);
        Duration wait = pace.planned(shortest, Duration.between(step.idleSince(), now));
        StoredSample next = new StoredSample(step.snapshot(), step.idleSince(), Pace.continuesUntil(now, wait));
        byte[] document = store.encode(step.snapshot());
        boolean expire = stored.filter(before -> !Resolution.TEN_MINUTES
                        .floor(before.snapshot().time())
                        .equals(Resolution.TEN_MINUTES.floor(now)))
                .isPresent();

        return tenancy.runAs(task.orgId(), scope -> {
            if (!queue.finish(task, new SampleQueue.Next(now.plus(shortest), now.plus(wait), large, 0))) {
                return false;
            }
            store.save(task.orgId(), account, next, document);
            rollups.add(task.orgId(), series.admit(task.orgId(), account, step), step);
            if (expire) {
                rollups.expire(account, now);
                series.removeEmpty(account);
            }
            return true;
        });
    }

    private List<InboundConnector> inboundConnectors(SampleQueue.Task task) {
        return tenancy.runAs(task.orgId(), scope -> connectors.onStreams(scope, task.accountId())).stream()
                .filter(one -> one.connector().type().inbound())
                .map(one -> new InboundConnector(
                        one.connector().id(),
                        one.stream(),
                        one.connector().status().copied(),
                        one.connector().status().lag(),
                        null))
                .toList();
    }

    /** Ends the lease without a sample. Old rows expire all the same. */
    void postpone(SampleQueue.Task task, SampleQueue.Next next, Instant now) {
        tenancy.runAs(task.orgId(), scope -> {
            if (queue.finish(task, next)) {
                if (next.failures() > 1) {
                    store.endContinuity(task.accountId(), now);
                }
                rollups.expire(task.accountId(), now);
            }
            return null;
        });
    }

    Pace pace() {
        return pace;
    }
}
