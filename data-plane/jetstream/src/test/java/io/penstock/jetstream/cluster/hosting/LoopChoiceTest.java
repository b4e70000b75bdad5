package io.penstock.jetstream.cluster.hosting;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Random;
import org.junit.jupiter.api.Test;

class LoopChoiceTest {
    @Test
    void everyLoopGetsOneGroupOfEachLeaderInWhateverOrderTheyOpen() {
        for (int seed = 0; seed < 20; seed++) {
            List<String> leaders = new ArrayList<>();
            List.of("n1", "n2", "n3").forEach(node -> leaders.addAll(Collections.nCopies(4, node)));
            Collections.shuffle(leaders, new Random(seed));
            List<LoopChoice.Placed> placed = new ArrayList<>();
            leaders.forEach(leader -> placed.add(new LoopChoice.Placed(LoopChoice.next(4, placed, leader), leader)));
            assertThat(placed).doesNotHaveDuplicates();
        }
    }

    @Test
    void groupsOfDifferentLeadersTakeDifferentLoops() {
        assertThat(LoopChoice.next(3, List.of(new LoopChoice.Placed(0, "n1"), new LoopChoice.Placed(2, "n2")), "n3"))
                .isEqualTo(1);
    }
}
