package io.penstock.jetstream.loop;

import static org.assertj.core.api.Assertions.assertThat;

import io.penstock.consensus.TestingGroupLoop;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

class FairSchedulerTest {
    private final TestingGroupLoop loop = new TestingGroupLoop();
    private final FairScheduler scheduler = new FairScheduler(loop);
    private final List<String> steps = new ArrayList<>();

    private void add(String account, String job, int count) {
        int[] left = {count};
        scheduler.add(account, () -> steps.add(job) && --left[0] > 0);
    }

    @Test
    void accountsTakeTurnsHoweverManyJobsOneHas() {
        add("A", "a1", 2);
        add("A", "a2", 2);
        add("B", "b", 2);
        loop.runAll();
        assertThat(steps).containsExactly("a1", "b", "a1", "b", "a2", "a2");
        assertThat(scheduler.idle()).isTrue();
    }

    @Test
    void otherTasksRunBetweenSteps() {
        add("A", "a", 3);
        loop.execute(() -> steps.add("task"));
        loop.runAll();
        assertThat(steps).containsExactly("a", "task", "a", "a");
    }

    @Test
    void aJobThatThrowsEndsAndTheNextOneRuns() {
        scheduler.add("A", () -> {
            throw new IllegalStateException("broken");
        });
        add("A", "next", 1);
        loop.runAll();
        assertThat(steps).containsExactly("next");
    }
}
