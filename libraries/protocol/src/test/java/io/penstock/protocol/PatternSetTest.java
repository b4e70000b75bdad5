package io.penstock.protocol;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import java.util.Random;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/** A set of patterns gives the answers that comparing each pair gives. */
class PatternSetTest {
    private final Random random = new Random(1);

    private String of(String... tokens) {
        return IntStream.range(0, 1 + random.nextInt(4))
                .mapToObj(_ -> tokens[random.nextInt(tokens.length)])
                .collect(Collectors.joining("."));
    }

    private String pattern() {
        return of("a", "ab", "a-", "b", "c", "*a", "*") + (random.nextInt(6) == 0 ? ".>" : "");
    }

    private List<String> patterns(int most) {
        return Stream.generate(this::pattern).limit(1 + random.nextInt(most)).toList();
    }

    @Test
    void matchesAnySubjectAsItsPatternsDo() {
        for (int round = 0; round < 20_000; round++) {
            List<String> patterns = patterns(16);
            String subject = of("a", "ab", "b", "", "*", ">");
            boolean expected = patterns.stream().anyMatch(pattern -> Subjects.matches(pattern, subject));

            assertThat(new PatternSet(patterns).matches(subject))
                    .as("%s in %s", subject, patterns)
                    .isEqualTo(expected);
            assertThat(SubjectFilter.of(patterns).matches(subject)).isEqualTo(expected);
            assertThat(patterns)
                    .allMatch(one -> one.startsWith(SubjectFilter.of(patterns).literalPrefix()));
        }
    }

    @Test
    void comparesAsEachPairDoes() {
        for (int round = 0; round < 20_000; round++) {
            List<String> patterns = patterns(7);
            List<String> others = patterns(3);
            boolean subset = false;
            PatternSet.Pair first = null;
            for (int i = 0; i < patterns.size(); i++) {
                for (int k = 0; k < patterns.size(); k++) {
                    subset |= i != k && Subjects.isSubset(patterns.get(i), patterns.get(k));
                    if (first == null && i < k && Subjects.overlap(patterns.get(i), patterns.get(k))) {
                        first = new PatternSet.Pair(patterns.get(i), patterns.get(k));
                    }
                }
            }
            PatternSet set = new PatternSet(patterns);

            assertThat(set.hasSubset()).as("%s", patterns).isEqualTo(subset);
            assertThat(set.firstOverlap()).as("%s", patterns).isEqualTo(first);
            assertThat(set.covers(others.getFirst()))
                    .as("%s in %s", others, patterns)
                    .isEqualTo(patterns.stream().anyMatch(one -> Subjects.isSubset(others.getFirst(), one)));
            assertThat(set.overlaps(new PatternSet(others)))
                    .as("%s and %s", others, patterns)
                    .isEqualTo(patterns.stream()
                            .anyMatch(one -> others.stream().anyMatch(its -> Subjects.overlap(one, its))));
        }
    }
}
