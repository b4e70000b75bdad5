package io.penstock.broker.options;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.net.InetAddress;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

class TrustedProxiesTest {
    private static final TrustedProxies PROXIES = new TrustedProxies(Stream.of("10.0.0.0/9", "192.0.2.1", "fd00::/8")
            .map(TrustedProxies.Network::parse)
            .toList());

    /** A semicolon parts repeated headers. */
    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            value = {
                "10.128.0.1|203.0.113.9|10.128.0.1",
                "192.0.2.2|nonsense|192.0.2.2",
                "10.127.0.1|203.0.113.9|203.0.113.9",
                "192.0.2.1|198.51.100.1, 203.0.113.9, 10.0.0.2|203.0.113.9",
                "192.0.2.1|nonsense;203.0.113.9:4711|203.0.113.9",
                "fd12::1|[2001:db8::1]:4711|2001:db8::1",
                "fd12::1|2001:db8::1|2001:db8::1",
                "192.0.2.1||192.0.2.1",
                "192.0.2.1|203.0.113.9, unknown|",
                "192.0.2.1|203.0.113.9,|",
                "192.0.2.1|localhost|"
            })
    void findsTheClient(String peer, String headers, String client) {
        assertThat(PROXIES.client(
                        InetAddress.ofLiteral(peer), headers == null ? List.of() : List.of(headers.split(";", -1))))
                .isEqualTo(client == null ? null : InetAddress.ofLiteral(client));
    }

    @ParameterizedTest
    @ValueSource(strings = {"proxy.example", "10.0.0/8", "10.0.0.0/33", "10.0.0.0/", "10.0.0.0/-1", "*", ""})
    void refusesWhatIsNoNetwork(String text) {
        assertThatThrownBy(() -> TrustedProxies.Network.parse(text)).hasMessageContaining("CIDR");
    }
}
