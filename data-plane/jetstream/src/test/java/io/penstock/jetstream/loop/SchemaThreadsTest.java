package io.penstock.jetstream.loop;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.ArrayDeque;
import org.junit.jupiter.api.Test;

class SchemaThreadsTest {
    private final ArrayDeque<Runnable> tasks = new ArrayDeque<>();
    private final StringBuilder order = new StringBuilder();
    private long now;
    private final SchemaThreads threads = new SchemaThreads(tasks::add, () -> now);

    private void submitEndless(SchemaThreads.Lane lane, char name, long sliceNanos) {
        threads.submit(lane, deadline -> {
            order.append(name);
            now += sliceNanos;
            return true;
        });
    }

    private String run(int slices) {
        order.setLength(0);
        for (int i = 0; i < slices; i++) {
            tasks.remove().run();
        }
        return order.toString();
    }

    @Test
    void anAccountsJobsTakeTurnsOnOneThread() {
        SchemaThreads.Lane lane = new SchemaThreads.Lane();
        submitEndless(lane, 'a', 1);
        submitEndless(lane, 'b', 1);
        assertThat(run(4)).isEqualTo("abab");
        assertThat(tasks).hasSize(1);
    }

    @Test
    void aQuietAccountRunsWhileCostlyOnesHoldEverySharedThread() {
        for (int i = 0; i <= SchemaThreads.SHARED_THREADS; i++) {
            submitEndless(new SchemaThreads.Lane(), 'A', 50_000_000);
        }
        run(10 * SchemaThreads.MAX_THREADS);
        assertThat(tasks).hasSize(SchemaThreads.SHARED_THREADS);
        // The costly slices never end.
        tasks.clear();

        submitEndless(new SchemaThreads.Lane(), 'b', 5_000_000);
        assertThat(run(3)).isEqualTo("bbb");
        assertThat(tasks).as("no longer quiet").isEmpty();

        for (int i = 0; i < SchemaThreads.MAX_THREADS; i++) {
            submitEndless(new SchemaThreads.Lane(), 'c', 1);
        }
        assertThat(tasks).hasSize(SchemaThreads.MAX_THREADS - SchemaThreads.SHARED_THREADS);
    }

    @Test
    void accountsGetEqualTimeAndAnIdleOneSavesNoneUp() {
        submitEndless(new SchemaThreads.Lane(), 'A', 4);
        run(100);
        submitEndless(new SchemaThreads.Lane(), 'b', 1);
        assertThat(run(10)).isEqualTo("bbbbAbbbbA");
    }
}
