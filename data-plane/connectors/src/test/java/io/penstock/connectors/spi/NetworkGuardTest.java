package io.penstock.connectors.spi;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.penstock.connectorapi.Cause;
import io.penstock.egress.AddressPolicy;
import java.net.InetAddress;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Opens no socket, and resolves names from a map. */
class NetworkGuardTest {
    private final Map<String, List<String>> names =
            new HashMap<>(Map.of("public.test", List.of("11.0.0.1"), "mixed.test", List.of("11.0.0.1", "10.2.0.1")));
    private final NetworkGuard guard = new NetworkGuard(
            new AddressPolicy(List.of("10.1.0.0/16"), List.of("10.1.1.0/24"), List.of()),
            host -> names.getOrDefault(host, List.of()).stream()
                    .map(InetAddress::ofLiteral)
                    .toList());

    @ParameterizedTest
    @CsvSource({
        "mixed.test, NAME_LOOKUP",
        "unknown.test, NAME_LOOKUP",
        "10.1.1.1, ADDRESS_DENIED",
        "[::ffff:10.2.0.1], ADDRESS_DENIED",
        "public.test, TLS"
    })
    void refusesWithTheCause(String host, Cause cause) {
        assertThatThrownBy(() -> guard.resolve(host, false))
                .isInstanceOfSatisfying(
                        ConnectorException.class,
                        refused -> assertThat(refused.category()).isEqualTo(cause));
    }

    @Test
    void needsNoTlsInAnAllowedNetwork() {
        assertThat(guard.resolve("10.1.0.1", false)).containsExactly(InetAddress.ofLiteral("10.1.0.1"));
    }

    @Test
    void checksANameAgainForEachConnection() {
        assertThat(guard.resolve("public.test", true)).containsExactly(InetAddress.ofLiteral("11.0.0.1"));
        names.put("public.test", List.of("10.2.0.1"));
        assertThatThrownBy(() -> guard.resolve("public.test", true))
                .hasMessageContaining("not public")
                .hasMessageNotContaining("10.2");
    }
}
