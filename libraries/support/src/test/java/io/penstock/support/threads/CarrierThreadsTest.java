package io.penstock.support.threads;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;

class CarrierThreadsTest {
    private static final int WAITING = CarrierThreads.LIMIT - 1;
    private static final CountDownLatch STARTED = new CountDownLatch(WAITING);
    private static final CountDownLatch RELEASE = new CountDownLatch(1);

    /** Its initialiser waits, as a class loader does for a lock. */
    private static final class Slow {
        static final boolean RELEASED = await(RELEASE);

        static void use() {
            assertThat(RELEASED).isTrue();
        }
    }

    @Test
    void virtualThreadRunsWhileOthersWaitForAClass() {
        new CarrierThreads().raiseLimit(new Object());
        CountDownLatch ran = new CountDownLatch(1);
        try {
            for (int i = 0; i < WAITING; i++) {
                Thread.startVirtualThread(() -> {
                    STARTED.countDown();
                    Slow.use();
                });
            }
            assertThat(await(STARTED)).as("all threads got a carrier").isTrue();

            Thread.startVirtualThread(ran::countDown);

            assertThat(await(ran)).isTrue();
        } finally {
            RELEASE.countDown();
        }
    }

    private static boolean await(CountDownLatch latch) {
        try {
            return latch.await(latch == RELEASE ? 5 : 1, TimeUnit.MINUTES);
        } catch (InterruptedException e) {
            throw new IllegalStateException(e);
        }
    }
}
