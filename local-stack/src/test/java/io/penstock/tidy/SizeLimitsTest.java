package io.penstock.tidy;

import static java.util.Collections.nCopies;
import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import org.junit.jupiter.api.Test;

class SizeLimitsTest {
    private final SizeLimits limits = new SizeLimits();

    private void add(int lines, int codeLines) {
        limits.add("A.java", nCopies(lines, ""));
        limits.add("a.ts", nCopies(codeLines, "call();"));
        limits.add("comments.ts", nCopies(500, " * text"));
    }

    @Test
    void oneAboveALimitNeedsAnException() {
        add(601, 401);

        assertThat(limits.breaches(List.of())).hasSize(2);
        assertThat(limits.breaches(List.of("A.java | 601 lines | why", "a.ts | 401 code lines | why")))
                .isEmpty();
    }

    @Test
    void anExceptionHasItsOwnLimitAndNeedsAReason() {
        add(700, 400);

        assertThat(limits.breaches(List.of("A.java | 699 lines | why")))
                .singleElement()
                .asString()
                .startsWith("A.java has 700 lines, above 699");
        assertThat(limits.breaches(List.of("A.java | 700 lines | "))).anyMatch(breach -> breach.contains("reason'"));
    }

    @Test
    void anExceptionThatIsNotNeededFails() {
        add(600, 400);

        assertThat(limits.breaches(List.of("A.java | 700 lines | why", "Gone.java | 700 lines | why")))
                .hasSize(2)
                .allMatch(breach -> breach.contains("not needed"));
    }
}
