package io.penstock.chaos.check;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.Arrays;
import java.util.List;
import org.junit.jupiter.api.Test;

class RepublishCheckTest {
    private static final List<Acked> ACKED = List.of(new Acked(1, "v1", 0, 0), new Acked(3, "v3", 0, 0));

    private static List<String> violationsOf(long... sequences) {
        Violations violations = new Violations();
        List<Entry> second = Arrays.stream(sequences)
                .mapToObj(n -> new Entry(0, "t", "NATS/1.0\r\nNats-Sequence: " + n + "\r\n", "v" + n))
                .toList();
        RepublishCheck.check(ACKED, second, violations);
        return violations.list();
    }

    @Test
    void findsWhatIsMissingDoubledOrOutOfOrder() {
        assertThat(violationsOf(1, 2, 3)).isEmpty();
        assertThat(violationsOf(1, 2)).singleElement().asString().contains("v3 was acknowledged");
        assertThat(violationsOf(1, 1, 3)).singleElement().asString().contains("twice");
        assertThat(violationsOf(3, 1)).singleElement().asString().contains("behind 3");
    }
}
