package io.penstock.broker.node;

import static org.assertj.core.api.Assertions.assertThat;

import io.penstock.broker.options.ProxyProtocol;
import io.penstock.broker.options.TrustedProxies;
import java.util.List;
import java.util.Set;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class ProxiedClientsTest {
    private static final String HEADER = "PROXY TCP4 192.0.2.1 192.0.2.2 56324 4222\r\n";

    private static TestingServer start(String trusted, ProxyProtocol.Listener listener) throws Exception {
        TrustedProxies proxies = new TrustedProxies(List.of(TrustedProxies.Network.parse(trusted)));
        return TestingServer.start(TestingServer.options()
                .proxyProtocol(new ProxyProtocol(proxies, Set.of(listener)))
                .build());
    }

    @Test
    void aTrustedBalancerNamesTheClient() throws Exception {
        try (TestingServer server = start("127.0.0.0/8", ProxyProtocol.Listener.CLIENT);
                RawClient client = server.open();
                RawClient broken = server.open()) {
            broken.send("PROXY TCP4 nonsense\r\n");
            assertThat(broken.untilClosed()).doesNotContain("PONG");
            client.send(HEADER);
            client.hello("");
            assertThat(client.exchange("")).isEmpty();
            assertThat(server.broker.connections())
                    .extracting(
                            one -> one.info().remoteHost() + ":" + one.info().remotePort())
                    .contains("192.0.2.1:56324");
        }
    }

    @ParameterizedTest
    @CsvSource({"192.0.2.0/24, CLIENT", "127.0.0.0/8, MQTT"})
    void anyOtherHeaderIsAnUnknownOperation(String trusted, ProxyProtocol.Listener listener) throws Exception {
        try (TestingServer server = start(trusted, listener);
                RawClient client = server.open()) {
            client.send(HEADER + "PING\r\n");
            assertThat(client.line()).isEqualTo("-ERR 'Unknown Protocol Operation'");
        }
    }
}
