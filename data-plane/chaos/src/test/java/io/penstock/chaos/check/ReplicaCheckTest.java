package io.penstock.chaos.check;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;

class ReplicaCheckTest {
    @Test
    void findsAConsumerThatDiffersOrIsMissing() {
        Map<String, String> whole = Map.of("S", "3 messages", "S > c", "floor 2");

        assertThat(ReplicaCheck.differences(Map.of("n1", whole, "n2", whole))).isEmpty();
        assertThat(ReplicaCheck.differences(Map.of("n1", whole, "n2", Map.of("S", "3 messages", "S > c", "floor 1"))))
                .containsExactly("S > c differs: {n1=floor 2, n2=floor 1}");
        assertThat(ReplicaCheck.differences(Map.of("n1", whole, "n2", Map.of("S", "3 messages"))))
                .containsExactly("S > c differs: {n1=floor 2, n2=not there}");
    }

    @Test
    void findsAMessageThatDiffersInItsHeadersAlone() {
        Violations violations = new Violations();
        Entry first = new Entry(1, "s", "id: 1", "v");
        ReplicaCheck.contents(
                Map.of("n1", List.of(first), "n2", List.of(first, new Entry(2, "s", "", "late"))), violations);
        assertThat(violations.list()).isEmpty();

        ReplicaCheck.contents(Map.of("n1", List.of(first), "n2", List.of(new Entry(1, "s", "", "v"))), violations);
        assertThat(violations.list()).singleElement().asString().startsWith("I10");
    }
}
