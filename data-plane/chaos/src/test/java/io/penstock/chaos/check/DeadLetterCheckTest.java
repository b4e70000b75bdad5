package io.penstock.chaos.check;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Test;

/** Message 1 is acknowledged, 2 and 3 are terminated in turn, 4 is refused, and the acknowledgement of 5 came late. */
class DeadLetterCheckTest {
    private static final Entry TWO = letter(2, "terminated", 1, "v2");
    private static final Entry THREE = letter(3, "terminated", 1, "v3");
    private static final Entry FOUR = letter(4, "max_deliver", 3, "v4");

    private Map<Long, Long> termAnswered = Map.of(2L, 11L, 3L, 21L);

    private static Entry letter(long of, String reason, int deliveries, String value) {
        String headers = String.join(
                "\r\nPenstock-Dead-",
                "NATS/1.0",
                "Sequence:" + of,
                "Reason:" + reason,
                "Deliveries:" + deliveries,
                "Subject:s");
        return new Entry(0, "dead", headers + "\r\n\r\n", value);
    }

    private List<String> check(Entry... letters) {
        List<Entry> origin = LongStream.rangeClosed(1, 5)
                .mapToObj(sequence -> new Entry(sequence, "s", "", "v" + sequence))
                .toList();
        Outcomes outcomes = new Outcomes(Set.of(1L, 5L), Set.of(1L), Map.of(2L, 10L, 3L, 20L), termAnswered);
        Violations violations = new Violations();
        new DeadLetterCheck(origin, outcomes, 3).check(List.of(letters), "D", violations);
        return violations.list();
    }

    @Test
    void findsNothingWhetherOrNotALateAcknowledgementCounted() {
        assertThat(check(TWO, THREE, FOUR)).isEmpty();
        assertThat(check(FOUR, TWO, letter(5, "max_deliver", 3, "v5"), THREE)).isEmpty();
    }

    @Test
    void findsALostLetter() {
        assertThat(check(TWO, THREE)).containsExactly("I15: D: 4 is neither acknowledged nor a dead letter");
        assertThat(check()).contains("rig: D has no dead letter");
    }

    @Test
    void findsADoubledLetter() {
        assertThat(check(TWO, THREE, FOUR, THREE)).containsExactly("I15: D: the dead letter of 3 is stored twice");
    }

    @Test
    void findsLettersOutOfOrderUnlessTheirTerminationsOverlapped() {
        assertThat(check(THREE, TWO, FOUR)).containsExactly("I15: D: the dead letter of 2 comes after that of 3");

        termAnswered = Map.of(2L, 30L, 3L, 21L);
        assertThat(check(THREE, TWO, FOUR)).isEmpty();
    }

    @Test
    void findsALetterOfAnAcknowledgedMessage() {
        assertThat(check(letter(1, "max_deliver", 3, "v1"), TWO, THREE, FOUR))
                .containsExactly("I15: D: the dead letter of 1 is of an acknowledged message");
    }

    @Test
    void findsAWrongValueReasonOrCount() {
        assertThat(check(TWO, THREE, letter(4, "max_deliver", 3, "v1"))).hasSize(1);
        assertThat(check(TWO, THREE, letter(4, "terminated", 3, "v4"))).hasSize(1);
        assertThat(check(TWO, THREE, letter(4, "max_deliver", 2, "v4"))).hasSize(1);
    }
}
