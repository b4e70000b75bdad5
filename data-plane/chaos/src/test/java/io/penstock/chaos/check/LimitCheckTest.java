package io.penstock.chaos.check;

import static org.assertj.core.api.Assertions.assertThat;

import io.penstock.chaos.check.LimitCheck.Limits;
import java.util.List;
import org.junit.jupiter.api.Test;

class LimitCheckTest {
    private static final Limits LIMITS = new Limits(10, 100, 2);

    private final Violations violations = new Violations();

    @Test
    void letsAStreamBeAtItsLimits() {
        LimitCheck.stream("S", LIMITS, List.of(new StreamSample(0, 10, 100, 10, 2)), violations);

        assertThat(violations.list()).isEmpty();
    }

    @Test
    void findsEachLimitExceededByOne() {
        LimitCheck.stream("S", LIMITS, List.of(new StreamSample(0, 11, 101, 11, 3)), violations);

        assertThat(violations.list())
                .containsExactly(
                        "I9: S has 11 messages, the limit is 10",
                        "I9: S has 101 bytes, the limit is 100",
                        "I9: S has 3 messages of one subject, the limit is 2");
    }

    @Test
    void findsCountsThatDriftedFromWhatIsThere() {
        List<Entry> entries = List.of(new Entry(1, "s", "", "abc"));
        LimitCheck.usage("S", new StreamSample(0, 1, 34, 1, 1), entries, violations);
        assertThat(violations.count()).isZero();

        LimitCheck.usage("S", new StreamSample(0, 1, 35, 1, 1), entries, violations);
        LimitCheck.usage("S", new StreamSample(0, 2, 34, 1, 1), entries, violations);
        assertThat(violations.count()).isEqualTo(2);
    }
}
