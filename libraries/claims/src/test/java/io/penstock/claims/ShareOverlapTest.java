package io.penstock.claims;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.AbstractList;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

class ShareOverlapTest {
    private static final List<String> TOKENS = List.of("a", "b", "ä", "*", "*");

    @Test
    void findsThePairsThatAComparisonOfAllFinds() {
        Random random = new Random(1);
        List<String> subjects = Stream.generate(() -> random.ints(1 + random.nextInt(3), 0, TOKENS.size())
                                .mapToObj(TOKENS::get)
                                .collect(Collectors.joining("."))
                        + (random.nextInt(4) == 0 ? ".>" : ""))
                .limit(120)
                .toList();
        List<String> expected = new ArrayList<>();
        for (int i = 0; i < subjects.size(); i++) {
            for (int j = i + 1; j < subjects.size(); j++) {
                if (ShareOverlap.ofExports(subjects.get(i), subjects.get(j))) {
                    expected.add(i + " " + j);
                }
            }
        }

        List<String> found = new ArrayList<>();
        ShareOverlap.forEachPair(subjects, (one, other) -> found.add(one + " " + other));

        assertThat(found.stream().sorted().toList())
                .isNotEmpty()
                .isEqualTo(expected.stream().sorted().toList());
    }

    @Test
    void readsEachOfManySubjectsTwice() {
        AtomicInteger reads = new AtomicInteger();
        List<String> subjects = new AbstractList<>() {
            @Override
            public String get(int index) {
                reads.incrementAndGet();
                return "orders.*." + index + ".>";
            }

            @Override
            public int size() {
                return 10_000;
            }
        };

        ShareOverlap.forEachPair(subjects, (_, _) -> reads.set(Integer.MIN_VALUE));

        assertThat(reads).hasValue(20_000);
    }
}
