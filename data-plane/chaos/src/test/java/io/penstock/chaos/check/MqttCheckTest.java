package io.penstock.chaos.check;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class MqttCheckTest {
    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            2 | SESSION      | p:0 q:0 p:1     | ''
            1 | SESSION      | p:0 p:1 p:0 p:2 | ''
            2 | SHARED_GROUP | p:1 p:0 p:0     | ''
            2 | SESSION      | p:0 p:1 p:0     | I17: r got p:0 twice
            2 | STREAM       | p:1 p:0 p:2 p:2 | I17: r got p:2 twice
            1 | SESSION      | p:1 p:0         | I17: r got p:0 after number 1
            1 | STREAM       | p:0 p:1 p:3     | I17: r got p:3, which was never sent
            1 | SHARED_GROUP | p:0 q:1 p:2     | I17: r lacks 1 of 2 acknowledged messages, first p:1
            """)
    void reportsWhatTheReceiverWasPromisedAndDidNotGet(
            int qos, MqttCheck.Receiver receiver, String payloads, String expected) {
        Violations violations = new Violations();
        MqttCheck.check(new MqttCheck.Sent("p", qos, 3, 2), receiver, "r", List.of(payloads.split(" ")), violations);
        assertThat(String.join("\n", violations.list())).isEqualTo(expected);
    }
}
