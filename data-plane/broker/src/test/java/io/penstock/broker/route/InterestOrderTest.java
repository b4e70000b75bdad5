package io.penstock.broker.route;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import org.junit.jupiter.api.Test;

class InterestOrderTest {

    /** What a peer that knows only A is sent when the marked keys end in {@code wanted}. */
    private static List<String> sent(String wanted, String... marks) {
        Set<String> known = new HashSet<>(Set.of("A"));
        List<String> lines = new ArrayList<>();
        InterestOrder.drain(new ArrayDeque<>(List.of(marks)), known::contains, key -> {
            boolean changed = key.equals(wanted) ? known.add(key) : known.remove(key);
            return changed && lines.add((key.equals(wanted) ? "+" : "-") + key);
        });
        return lines;
    }

    @Test
    void addsTheLastSubjectBeforeItRemovesTheFirst() {
        assertThat(sent("C", "B", "A", "C", "B")).containsExactly("+C", "-A");
    }

    @Test
    void keepsTheOrderOfChangesWhenNoneIsSkipped() {
        assertThat(sent("B", "A", "B")).containsExactly("-A", "+B");
    }
}
