package io.penstock.jetstream.cluster.health;

import static org.assertj.core.api.Assertions.assertThat;

import io.penstock.consensus.ThreadedGroupLoop;
import java.lang.management.ManagementFactory;
import java.time.Clock;
import java.util.concurrent.CompletableFuture;
import java.util.function.LongSupplier;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

class LoopWatchTest {
    private final ThreadedGroupLoop loop = new ThreadedGroupLoop("watched", Clock.systemUTC());
    private final LoopWatch watch = new LoopWatch(loop);
    private final CompletableFuture<Void> end = new CompletableFuture<>();

    @AfterEach
    void stop() {
        end.complete(null);
        loop.close();
    }

    private void begin(Runnable task) {
        CompletableFuture<Void> begun = new CompletableFuture<>();
        loop.execute(() -> {
            begun.complete(null);
            task.run();
        });
        begun.join();
    }

    private void letItCompute() {
        LongSupplier used = () -> ManagementFactory.getThreadMXBean()
                .getThreadCpuTime(loop.thread().threadId());
        for (long before = used.getAsLong(); used.getAsLong() - before < 5_000_000; ) {
            Thread.onSpinWait();
        }
    }

    @Test
    void aTaskThatWaitsIsStuckAndAnIdleLoopIsNot() {
        watch.stuckMillis(0);
        assertThat(watch.stuckMillis(5_000)).isZero();
        begin(end::join);
        watch.stuckMillis(6_000);
        assertThat(watch.stuckMillis(7_000)).isEqualTo(1_000);
    }

    @Test
    void aTaskThatComputesIsStuckOnlyOnceItSeemsEndless() {
        begin(() -> {
            while (!end.isDone()) {
                Thread.onSpinWait();
            }
        });
        watch.stuckMillis(0);
        watch.stuckMillis(100);
        letItCompute();
        assertThat(watch.stuckMillis(LoopWatch.ENDLESS_MILLIS)).isZero();
        letItCompute();
        assertThat(watch.stuckMillis(LoopWatch.ENDLESS_MILLIS + 1_000)).isEqualTo(1_000);
    }
}
