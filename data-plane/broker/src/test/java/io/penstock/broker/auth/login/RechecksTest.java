package io.penstock.broker.auth.login;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.Queue;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

class RechecksTest {
    @Test
    void theNextSliceWaitsForTheEventLoops() {
        List<Integer> checked = new ArrayList<>();
        Queue<Runnable> loop = new ArrayDeque<>();
        Rechecks<Integer> rechecks = new Rechecks<>(checked::add, (_, task) -> loop.add(task), Runnable::run);

        rechecks.add("large", IntStream.range(0, 100).boxed().toList());
        for (int i = 0; i < Rechecks.SLICE; i++) {
            assertThat(checked).hasSize(Rechecks.SLICE);
            loop.remove().run();
        }

        assertThat(checked).hasSize(2 * Rechecks.SLICE);
    }

    @Test
    void aNeighbourWaitsForOneSliceAndASecondUpdateRepeatsOnlyWhatWasChecked() {
        List<Integer> checked = new ArrayList<>();
        Queue<Runnable> later = new ArrayDeque<>();
        Rechecks<Integer> rechecks = new Rechecks<>(checked::add, (_, task) -> task.run(), later::add);
        List<Integer> many = IntStream.range(0, 10_000).boxed().toList();

        rechecks.add("large", many);
        rechecks.add("large", many);
        rechecks.add("neighbour", List.of(-1));
        while (!later.isEmpty()) {
            later.remove().run();
        }

        assertThat(checked.indexOf(-1)).isEqualTo(Rechecks.SLICE);
        assertThat(checked).hasSize(10_001 + Rechecks.SLICE).endsWith(Rechecks.SLICE - 1);
    }
}
