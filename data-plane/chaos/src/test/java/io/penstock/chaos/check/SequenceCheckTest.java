package io.penstock.chaos.check;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import org.junit.jupiter.api.Test;

/** Sequence 5 was acknowledged at the time 10. */
class SequenceCheckTest {
    private static List<String> check(StreamSample... samples) {
        Violations violations = new Violations();
        SequenceCheck.check("S", List.of(samples), List.of(new Acked(5, "v", 0, 10)), violations);
        return violations.list();
    }

    private static StreamSample sample(long asked, long last) {
        return new StreamSample(asked, 0, 0, last, 0);
    }

    @Test
    void letsASampleMissWhatWasAcknowledgedAfterItWasAskedFor() {
        assertThat(check(sample(9, 4), sample(11, 5), sample(12, 5))).isEmpty();
    }

    @Test
    void findsALastSequenceThatFalls() {
        assertThat(check(sample(1, 3), sample(2, 2))).containsExactly("I2: S: the last sequence fell from 3 to 2");
    }

    @Test
    void findsALastSequenceBelowAnAcknowledgedOne() {
        assertThat(check(sample(11, 4))).containsExactly("I2: S: the last sequence fell from 5 to 4");
    }
}
