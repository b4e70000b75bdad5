package io.penstock.connectors.kafka;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.penstock.connectorapi.Cause;
import io.penstock.connectorapi.ConnectorSecrets;
import io.penstock.connectorapi.ConnectorType;
import io.penstock.connectorapi.Definition;
import io.penstock.connectors.spi.ConnectorException;
import io.penstock.connectors.stream.TestingNats;
import java.net.UnknownHostException;
import java.util.List;
import org.apache.kafka.clients.DefaultHostResolver;
import org.junit.jupiter.api.Test;

/** Names are only resolved here, by a table. Nothing connects. */
class BrokerAddressesTest {
    private final BrokerAddresses addresses = new BrokerAddresses(new TestingNats()
            .remote(
                    ConnectorType.KAFKA_IN,
                    new Definition.Kafka(
                            List.of("peer.test:9092", "unknown.test:9093"), "t", null, null, null, null, null),
                    ConnectorSecrets.NONE));

    private String placeholder(int index) {
        return BrokerAddresses.host(addresses.bootstrapServers().get(index));
    }

    @Test
    void kafkaGetsPlaceholdersThatResolveToCheckedAddressesWithTheirNames() throws Exception {
        assertThat(addresses.bootstrapServers()).noneMatch(server -> server.contains("test"));
        assertThat(addresses.bootstrapServers()).map(BrokerAddresses::port).containsExactly(9092, 9093);
        assertThat(addresses.resolve(placeholder(0))).singleElement().hasToString("peer.test/127.0.0.1");
        assertThat(BrokerAddresses.host("[::1]:9092")).isEqualTo("::1");
    }

    @Test
    void onlyTheRefusalOfAnAdvertisedHostIsKeptAndOnlyOnce() {
        assertThatThrownBy(() -> addresses.resolve(placeholder(1))).isInstanceOf(UnknownHostException.class);
        assertThat(addresses.takeRefusal()).isEmpty();
        assertThatThrownBy(() -> addresses.resolve("127.0.0.2")).isInstanceOf(UnknownHostException.class);
        assertThat(addresses.takeRefusal().map(ConnectorException::category)).contains(Cause.ADDRESS_DENIED);
        assertThat(addresses.takeRefusal()).isEmpty();
    }

    @Test
    void kafkasResolverKnowsNoAddressOutsideAGuard() throws Exception {
        assertThat(GuardedResolver.create(addresses, DefaultHostResolver::new).resolve("peer.test"))
                .hasSize(1);
        assertThatThrownBy(() -> new DefaultHostResolver().resolve("127.0.0.1"))
                .hasMessageContaining("no network guard");
    }
}
