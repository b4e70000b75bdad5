package io.penstock.localstack;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.penstock.localstack.home.Published;
import io.penstock.localstack.home.StackException;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

class PublishedTest {
    @Test
    void takesTheDefaultsForMissingAndEmptyVariables() {
        assertThat(Published.from(Map.of("PENSTOCK_PUBLIC_URL", "", "PENSTOCK_PUBLIC_NATS_PORT", " ")))
                .isEqualTo(Published.DEFAULT);
    }

    @ParameterizedTest
    @CsvSource({
        "HTTP://Trial.Example:18080/, http://trial.example:18080",
        "http://trial.example:80, http://trial.example",
        "http://[::1]:65535, http://[::1]:65535"
    })
    void writesTheAddressAsABrowserSendsItsOrigin(String given, String origin) {
        assertThat(Published.from(Map.of("PENSTOCK_PUBLIC_URL", given)).consoleUrl())
                .isEqualTo(origin);
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "localhost:8080",
                "https://trial.example",
                "http://trial.example/penstock",
                "http://ada@trial.example",
                "http://trial.example?a",
                "http://trial.example:0",
                "http://trial.example:65536",
                "http://a b"
            })
    void refusesAnAddressThatItCannotServe(String url) {
        assertThatThrownBy(() -> Published.from(Map.of("PENSTOCK_PUBLIC_URL", url)))
                .isInstanceOf(StackException.class)
                .hasMessageContainingAll("PENSTOCK_PUBLIC_URL", url);
    }

    @ParameterizedTest
    @ValueSource(strings = {"0", "65536", "-1", "99999999999", "localhost:4222"})
    void refusesWhatIsNoPort(String port) {
        assertThatThrownBy(() -> Published.from(Map.of("PENSTOCK_PUBLIC_MQTT_PORT", port)))
                .isInstanceOf(StackException.class)
                .hasMessageContainingAll("PENSTOCK_PUBLIC_MQTT_PORT", port);
    }
}
