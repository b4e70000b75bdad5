package io.penstock.connectors.kafka;

import static org.assertj.core.api.Assertions.assertThat;

import io.penstock.connectorapi.Definition;
import java.util.List;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class KafkaClientsTest {
    @ParameterizedTest
    @CsvSource({
        "example.servicebus.windows.net:9093,,1000000",
        "example.servicebus.windows.net:9093,5000000,5000000",
        "example.servicebus.windows.net.test:9093,,9437184"
    })
    void eventHubsGetSmallerRequestsByDefault(String server, Integer chosen, int expected) {
        assertThat(KafkaClients.maxRequestBytes(
                        new Definition.Kafka(List.of(server), "t", null, null, "subject", null, chosen)))
                .isEqualTo(expected);
    }
}
