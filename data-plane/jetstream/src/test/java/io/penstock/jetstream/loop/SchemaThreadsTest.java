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
    void accountsGetEqualTimeAndAnIdleOneSavesNoneUp() {
        submitEndless(new SchemaThreads.Lane(), 'A', 4);
        run(100);
        submitEndless(new SchemaThreads.Lane(), 'b', 1);
        assertThat(run(10)).isEqualTo("bbbbAbbbbA");
    }
}
