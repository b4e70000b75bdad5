package io.penstock.controlplane.recovery.failover;

import static org.assertj.core.api.Assertions.assertThat;

import io.penstock.controlplane.testing.Await;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

class StreamFanOutTest {
    private final StreamFanOut fanOut = new StreamFanOut();
    private final AtomicInteger begun = new AtomicInteger();
    private final CompletableFuture<Void> release = new CompletableFuture<>();

    @Test
    void aFifthPlannedPromotionWaitsAndAnotherOrganisationsDoesNot() throws InterruptedException {
        List<Thread> callers = Stream.generate(() -> Thread.startVirtualThread(this::promote))
                .limit(5)
                .toList();
        var _ = Await.until(
                Duration.ofSeconds(60), () -> callers.stream().noneMatch(StreamFanOutTest::runs) ? callers : null);

        assertThat(begun).hasValue(4);
        assertThat(fanOut.handOver("other", () -> "done")).isEqualTo("done");

        release.complete(null);
        for (Thread caller : callers) {
            caller.join();
        }
        assertThat(begun).hasValue(5);
    }

    private void promote() {
        var _ = fanOut.handOver("busy", () -> {
            begun.incrementAndGet();
            return release.join();
        });
    }

    private static boolean runs(Thread caller) {
        return caller.getState() != Thread.State.WAITING && caller.getState() != Thread.State.TIMED_WAITING;
    }
}
