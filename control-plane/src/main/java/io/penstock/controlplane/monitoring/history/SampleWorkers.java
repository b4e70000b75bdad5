package io.penstock.controlplane.monitoring.history;

import io.penstock.controlplane.activity.sample.SampleBounds;
import io.penstock.controlplane.platform.web.Background;
import io.quarkus.scheduler.Scheduled;
import io.smallrye.common.annotation.RunOnVirtualThread;
import jakarta.enterprise.context.ApplicationScoped;
import java.time.Clock;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.Semaphore;

/** Works off the queue of samples. Large accounts have workers of their own, so they never delay the others. */
@ApplicationScoped
class SampleWorkers {
    private record Pool(boolean large, SampleBounds bounds, Semaphore free) {}

    private final SampleQueue queue;
    private final Sampler sampler;
    private final Background background;
    private final Clock clock;
    private final List<Pool> pools;

    SampleWorkers(SampleQueue queue, Sampler sampler, Background background, HistoryConfig config, Clock clock) {
        this.queue = queue;
        this.sampler = sampler;
        this.background = background;
        this.clock = clock;
        this.pools = List.of(
                new Pool(false, SampleBounds.QUICK, new Semaphore(config.workers())),
                new Pool(true, SampleBounds.FULL, new Semaphore(config.largeWorkers())));
    }

    /** Starts a worker for each account that is due, as far as there are free ones. */
    @Scheduled(every = "${penstock.history.tick:1s}", concurrentExecution = Scheduled.ConcurrentExecution.SKIP)
    @RunOnVirtualThread
    void tick() {
        for (Pool pool : pools) {
            while (pool.free().availablePermits() > 0) {
                Optional<SampleQueue.Task> first = queue.take(pool.large(), clock.instant());
                if (first.isEmpty()) {
                    break;
                }
                pool.free().acquireUninterruptibly();
                background.run("sampling", () -> work(pool, first));
            }
        }
    }

    private void work(Pool pool, Optional<SampleQueue.Task> first) {
        try {
            Optional<SampleQueue.Task> task = first;
            while (task.isPresent()) {
                sampler.sample(task.get(), pool.bounds());
                task = Thread.currentThread().isInterrupted()
                        ? Optional.empty()
                        : queue.take(pool.large(), clock.instant());
            }
        } finally {
            pool.free().release();
        }
    }
}
