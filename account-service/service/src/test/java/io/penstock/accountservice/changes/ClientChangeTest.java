package io.penstock.accountservice.changes;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import java.time.Instant;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class ClientChangeTest {
    @ParameterizedTest
    @CsvSource({
        "2027-01-01T09:00:00Z, 2027-01-01T09:00:00Z",
        "2027-01-01T11:00:00Z, 2027-01-01T10:00:00Z",
        "'', 2027-01-01T10:00:00Z"
    })
    void aLateEventKeepsItsTimeAndItsCount(String stated, Instant expected) {
        ClientChange change = ClientChange.of(
                JsonNodeFactory.instance.objectNode().put("timestamp", stated).put("dropped", 7),
                Instant.parse("2027-01-01T10:00:00Z"));

        assertThat(change.time()).isEqualTo(expected);
        assertThat(change.dropped()).isEqualTo(7);
    }
}
