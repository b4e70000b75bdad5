package io.penstock.consensus;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Clock;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;

class ThreadedGroupLoopTest {
    @AutoClose
    private final ThreadedGroupLoop loop = new ThreadedGroupLoop("loop", Clock.systemUTC());

    private void await(CountDownLatch latch) throws InterruptedException {
        assertThat(latch.await(60, TimeUnit.SECONDS)).isTrue();
    }

    @Test
    void runsTasksOfManyThreadsOnceAndInEachThreadsOrder() throws InterruptedException {
        int threads = 4;
        int each = 20_000;
        int[] next = new int[threads];
        AtomicInteger outOfOrder = new AtomicInteger();
        CountDownLatch done = new CountDownLatch(threads * each);
        List<Thread> producers = new ArrayList<>();
        for (int t = 0; t < threads; t++) {
            int me = t;
            producers.add(Thread.ofPlatform().start(() -> {
                for (int i = 0; i < each; i++) {
                    int number = i;
                    loop.execute(() -> {
                        if (next[me]++ != number || !loop.inLoop()) {
                            outOfOrder.incrementAndGet();
                        }
                        done.countDown();
                    });
                }
            }));
        }
        for (Thread producer : producers) {
            producer.join();
        }
        await(done);
        assertThat(outOfOrder).hasValue(0);
    }

    @Test
    void runsTimersInOrderOfTheirTimesAndNotCancelledOnes() throws InterruptedException {
        List<Integer> order = new ArrayList<>();
        CountDownLatch done = new CountDownLatch(1);
        loop.execute(() -> {
            // Far apart: the machine may hold the thread up between two of these lines.
            loop.schedule(1_500_000_000, () -> {
                order.add(3);
                done.countDown();
            });
            loop.schedule(10_000_000, () -> order.add(1));
            loop.schedule(750_000_000, () -> order.add(2));
            loop.schedule(500_000_000, () -> order.add(9)).cancel();
        });
        await(done);
        assertThat(order).containsExactly(1, 2, 3);
    }

    @Test
    void goesOnAfterATaskThatThrows() throws InterruptedException {
        CountDownLatch done = new CountDownLatch(1);
        loop.execute(() -> {
            throw new IllegalStateException("on purpose");
        });
        loop.execute(done::countDown);
        await(done);
    }

    @Test
    void freesCancelledTimersAtOnceAndRunsTheRestOfAMillionOnce() throws InterruptedException {
        int count = 1_000_000;
        AtomicInteger left = new AtomicInteger(-1);
        CountDownLatch ran = new CountDownLatch(count / 100);
        loop.execute(() -> {
            List<GroupLoop.Timer> far = new ArrayList<>();
            for (int i = 0; i < count; i++) {
                if (i % 100 == 0) {
                    loop.schedule(i, ran::countDown);
                } else {
                    far.add(loop.schedule(TimeUnit.HOURS.toNanos(1 + i % 7), () -> left.set(-2)));
                }
            }
            far.forEach(GroupLoop.Timer::cancel);
            left.set(loop.timerCount());
        });
        await(ran);
        assertThat(left).hasValue(count / 100);
    }

    @Test
    void runsATaskInTheMiddleOfABurstOfTimersAndReportsEveryTurn() throws InterruptedException {
        int count = 200_000;
        AtomicInteger turns = new AtomicInteger();
        AtomicInteger ran = new AtomicInteger();
        AtomicInteger ranBeforeTask = new AtomicInteger();
        CountDownLatch done = new CountDownLatch(count);
        try (ThreadedGroupLoop measured =
                new ThreadedGroupLoop("measured", System::nanoTime, nanos -> turns.incrementAndGet())) {
            measured.execute(() -> {
                measured.schedule(0, () -> measured.execute(() -> ranBeforeTask.set(ran.get())));
                for (int i = 0; i < count; i++) {
                    measured.schedule(0, () -> {
                        ran.incrementAndGet();
                        done.countDown();
                    });
                }
            });
            await(done);
        }
        assertThat(ranBeforeTask.get()).isLessThan(count);
        assertThat(turns.get()).isGreaterThanOrEqualTo(count + 3);
    }
}
