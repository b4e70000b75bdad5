package io.penstock.tidy;

import static java.util.Collections.nCopies;
import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import org.junit.jupiter.api.Test;

class SizeLimitsTest {
    private final SizeLimits limits = new SizeLimits();

    private void add(int lines, int codeLines, int files) {
        limits.add("A.java", nCopies(lines, ""));
        limits.add("a.ts", nCopies(codeLines, "call();"));
        limits.add("comments.ts", nCopies(500, " * text"));
        for (int i = 0; i < files; i++) {
            limits.add("m/src/main/java/p/C" + i + ".java", List.of());
        }
    }

    @Test
    void oneAboveALimitNeedsAnException() {
        add(601, 401, 33);

        assertThat(limits.breaches(List.of())).hasSize(3);
        assertThat(limits.breaches(List.of(
                        "A.java | 601 lines | why",
                        "a.ts | 401 code lines | why",
                        "m/src/main/java/p | 33 files | why")))
                .isEmpty();
    }

    @Test
    void anExceptionHasItsOwnLimitAndNeedsAReason() {
        add(700, 400, 32);

        assertThat(limits.breaches(List.of("A.java | 699 lines | why")))
                .singleElement()
                .asString()
                .startsWith("A.java has 700 lines, above 699");
        assertThat(limits.breaches(List.of("A.java | 700 lines | "))).anyMatch(breach -> breach.contains("reason'"));
    }

    @Test
    void anExceptionThatIsNotNeededFails() {
        add(600, 400, 32);

        assertThat(limits.breaches(List.of("A.java | 700 lines | why", "Gone.java | 700 lines | why")))
                .hasSize(2)
                .allMatch(breach -> breach.contains("not needed"));
    }
}
