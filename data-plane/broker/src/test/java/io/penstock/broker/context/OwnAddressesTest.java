package io.penstock.broker.context;

import static org.assertj.core.api.Assertions.assertThat;

import java.net.InetSocketAddress;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

class OwnAddressesTest {
    @ParameterizedTest
    @CsvSource({
        "n.example, 0.0.0.0, n.example:4222",
        "n.example:443, 0.0.0.0, n.example:443",
        "[2001:db8::1], ::, [2001:db8::1]:4222",
        "[2001:db8::1]:443, ::, [2001:db8::1]:443",
        "'', 192.0.2.1, 192.0.2.1:4222",
        ", 2001:db8::1, [2001:db8::1]:4222",
        ", [2001:db8::1], [2001:db8::1]:4222"
    })
    void theAdvertisedAddressComesBeforeTheBoundOne(String advertised, String host, String expected) {
        assertThat(OwnAddresses.of(advertised, host, new InetSocketAddress(4222)))
                .containsExactly(expected);
    }

    @ParameterizedTest
    @ValueSource(strings = {"", "0.0.0.0", "::", "[::]"})
    void aListenerOnAllInterfacesNamesAddressesThatReachIt(String host) {
        assertThat(OwnAddresses.of(null, host, new InetSocketAddress(4222)))
                .isNotEmpty()
                .allMatch(address -> address.matches("([1-9][0-9.]+|\\[[0-9a-f:]{3,}]):4222"));
        String own = OwnAddresses.ownAddresses().getFirst();
        assertThat(OwnAddresses.reaches(own, host)).isTrue();
        assertThat(OwnAddresses.reaches(own, "n.example")).isFalse();
        assertThat(OwnAddresses.reaches("n.example", host)).isFalse();
    }
}
