package io.penstock.support.proxy;

import static org.assertj.core.api.Assertions.assertThat;

import java.net.InetAddress;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class BalancersTest {
    private final Balancers balancers = Balancers.of(List.of("10.0.0.0/24", " fd00::7", "edge.test", "10.1.0.1:80"));

    @Test
    void knowsAddressesAndNetworksAndNamesTheRest() {
        assertThat(balancers.contains(InetAddress.ofLiteral("10.0.0.255"))).isTrue();
        assertThat(balancers.contains(InetAddress.ofLiteral("10.0.1.0"))).isFalse();
        assertThat(balancers.contains(InetAddress.ofLiteral("fd00::7"))).isTrue();
        assertThat(balancers.others()).containsExactly("edge.test", "10.1.0.1:80");
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            192.0.2.7                            | 192.0.2.7
            198.51.100.1, 192.0.2.7              | 192.0.2.7
            198.51.100.1;192.0.2.7               | 192.0.2.7
            198.51.100.1, 192.0.2.7:80, 10.0.0.9 | 192.0.2.7
            [2001:db8::7]:443                    | 2001:db8::7
            192.0.2.7, unknown                   | 10.0.0.1
            ''                                   | 10.0.0.1
            """)
    void takesTheLastAddressThatIsNoBalancer(String headers, String client) {
        assertThat(balancers.client(InetAddress.ofLiteral("10.0.0.1"), List.of(headers.split(";", -1))))
                .isEqualTo(InetAddress.ofLiteral(client));
    }
}
