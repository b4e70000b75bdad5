package io.penstock.jetstream.account;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.penstock.protocol.Subjects;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

class SubjectTreeTest {
    private static final String[] TOKENS = {"a", "b", "c", "*"};

    private static String pattern(Random random) {
        StringBuilder pattern = new StringBuilder(TOKENS[random.nextInt(TOKENS.length)]);
        for (int left = random.nextInt(3); left > 0; left--) {
            pattern.append('.').append(TOKENS[random.nextInt(TOKENS.length)]);
        }
        return random.nextInt(4) == 0 ? pattern.append(".>").toString() : pattern.toString();
    }

    @Test
    void findsWhatComparingEachFinds() {
        for (int seed = 1; seed <= 500; seed++) {
            Random random = new Random(seed);
            SubjectTree tree = new SubjectTree();
            Map<String, String> streams = new TreeMap<>();
            for (int i = 0; i < 30; i++) {
                String stream = "s" + random.nextInt(10);
                String before = streams.remove(stream);
                if (before != null) {
                    tree.remove(before, stream);
                }
                if (random.nextInt(3) > 0) {
                    String subject = pattern(random);
                    streams.put(stream, subject);
                    tree.add(subject, stream);
                }
                String asked = random.nextInt(20) == 0 ? ">" : pattern(random);
                String without = "s" + random.nextInt(12);
                boolean expected = streams.entrySet().stream()
                        .anyMatch(e -> !e.getKey().equals(without) && Subjects.overlap(e.getValue(), asked));
                assertThat(tree.overlapping(asked, without) != null)
                        .as("seed %d: %s among %s without %s", seed, asked, streams, without)
                        .isEqualTo(expected);

                List<String> list = List.of(asked, pattern(random), pattern(random));
                Set<String> found = new HashSet<>();
                tree.anyOverlapping(list, true, name -> !found.add(name) && name.isEmpty());
                assertThat(found)
                        .as("seed %d: %s among %s", seed, list, streams)
                        .containsExactlyInAnyOrderElementsOf(streams.keySet().stream()
                                .filter(name -> list.stream().anyMatch(one -> Subjects.overlap(streams.get(name), one)))
                                .toList());
            }
        }
    }

    @Test
    void onlyAddedSubjectsCountTowardsTheBoundOnComparisons() {
        SubjectTree tree = new SubjectTree();
        IntStream.range(0, 260_000).forEach(i -> tree.add("t" + i + ".a", "many"));

        assertThatThrownBy(() -> tree.overlapsAdded(List.of("*.b"), "new", true))
                .hasMessageContaining("too many comparisons");
        assertThat(tree.overlapsAdded(List.of("*.b"), "new", false)).isFalse();
        assertThat(tree.overlapsAdded(List.of("t7.*"), "new", true)).isTrue();
        tree.add("*.b", "new");
        assertThat(tree.overlapsAdded(List.of("*.b", "u.c"), "new", true)).isFalse();
    }

    @Test
    void lettingAStreamGoLeavesAnotherOfTheSameSubject() {
        SubjectTree tree = new SubjectTree();
        tree.add("a.>", "one");
        tree.add("a.>", "two");
        assertThat(tree.overlapping("a.b", "one")).isEqualTo("two");
        tree.remove("a.>", "two");
        assertThat(tree.overlapping("a.b", "one")).isNull();
        assertThat(tree.overlapping("a.b", "two")).isEqualTo("one");
        tree.remove("a.>", "one");
        assertThat(tree.overlapping(">", "")).isNull();
    }
}
