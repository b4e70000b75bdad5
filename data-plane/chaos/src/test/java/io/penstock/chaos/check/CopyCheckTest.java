package io.penstock.chaos.check;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import org.junit.jupiter.api.Test;

class CopyCheckTest {
    private static final Entry ONE = new Entry(1, "s", "", "one");
    private static final Entry TWO = new Entry(2, "s", "NATS/1.0\r\nA:1\r\nB:2\r\n\r\n", "two");
    private static final Entry THREE = new Entry(3, "s", "", "three");

    private static List<String> check(List<Entry> copy) {
        Violations violations = new Violations();
        CopyCheck.check(List.of(ONE, TWO, THREE), copy, "M", violations);
        return violations.list();
    }

    private static Entry sourced(long sequence, String source, String headers, String value) {
        return new Entry(sequence, "s", "NATS/1.0\r\nNats-Stream-Source:" + source + "\r\n" + headers + "\r\n", value);
    }

    @Test
    void findsNothingInAFaithfulCopy() {
        assertThat(check(List.of(ONE, TWO, THREE))).isEmpty();
    }

    @Test
    void findsALostMessage() {
        assertThat(check(List.of(ONE, THREE))).containsExactly("I14: M: 2 is missing");
        assertThat(check(List.of(ONE, TWO))).containsExactly("I14: M: 3 is missing");
    }

    @Test
    void findsADoubledMessage() {
        assertThat(check(List.of(ONE, TWO, TWO, THREE))).containsExactly("I14: M: 2 is copied twice");
    }

    @Test
    void findsMessagesOutOfOrder() {
        assertThat(check(List.of(ONE, THREE, TWO))).containsExactly("I14: M: 2 comes after 3");
    }

    @Test
    void findsAChangedOrInventedMessage() {
        assertThat(check(List.of(ONE, new Entry(2, "s", "", "two"), THREE))).hasSize(1);
        assertThat(check(List.of(ONE, TWO, new Entry(3, "s", "", "other")))).hasSize(1);
        assertThat(check(List.of(ONE, TWO, THREE, new Entry(4, "s", "", "four"))))
                .hasSize(1);
    }

    @Test
    void tellsSourcesApartByTheirHeader() {
        List<Entry> merged = List.of(
                sourced(1, "O 1 > > s", "", "one"),
                sourced(2, "OTHER 1 > > s", "", "x"),
                sourced(3, "O 2 > > s", "B:2\r\nA:1\r\n", "two"),
                sourced(4, "O 3 > > s", "", "three"),
                sourced(5, "O 3 > > s", "", "three"));

        assertThat(check(CopyCheck.sourcedFrom("O", merged))).containsExactly("I14: M: 3 is copied twice");
    }
}
