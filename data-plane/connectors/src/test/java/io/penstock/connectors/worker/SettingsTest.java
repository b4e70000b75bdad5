package io.penstock.connectors.worker;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.util.HashMap;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class SettingsTest {
    private final Map<String, String> environment = new HashMap<>(Map.of(
            "PENSTOCK_CONTROL_PLANE_URL", "https://control.test/",
            "PENSTOCK_ACCOUNT_SERVICE_URL", "http://127.0.0.1:8090",
            "PENSTOCK_BROKER_URLS", " TLS://a.test:4222, tls://[::1]:4222,\r\n",
            "PENSTOCK_CONNECTORS_HEARTBEAT_SECRET", TestingServices.secret(),
            "PENSTOCK_CONNECTORS_GRANT_SECRET", TestingServices.secret(),
            "PENSTOCK_PRODUCTION", "True"));

    @Test
    void readsListsAsPeopleTypeThem() {
        Settings settings =
                read(Map.of("penstock.production", "false", "penstock.connectors.allow", "Localhost, 10.1.0.0/16"));
        assertThat(settings.runner().brokerUrls()).containsExactly("tls://a.test:4222", "tls://[::1]:4222");
        assertThat(settings.runner().allow()).containsExactly("127.0.0.0/8", "::1", "10.1.0.0/16");
    }

    @ParameterizedTest
    @CsvSource({
        "penstock.connectors.allow, localhost, reach this machine",
        "penstock.connectors.allow, 0.0.0.0/0, reach this machine",
        "penstock.connectors.deny, kafka.test, no network",
        "penstock.connectors.max-runners, 33, from 1 to 32",
        "penstock.connectors.grant-secret, c2hvcnQ=, 32 bytes",
        "penstock.account-service.url, http://accounts.test, production",
        "penstock.control-plane.url, control.test, https://host:port",
        "penstock.broker.urls, ' ', not set"
    })
    void namesTheKeyAndTheProblem(String key, String value, String problem) {
        assertThatThrownBy(() -> read(Map.of(key, value))).hasMessageContainingAll(key, problem);
    }

    @Test
    void acceptsPlaintextWhereTheOperatorAllowsIt() {
        String key = "penstock.account-service.url";
        assertThat(read(Map.of(key, "http://accounts.test", "penstock.tls.plaintext-allowed", key))
                        .accountService())
                .hasScheme("http");
    }

    @Test
    void refusesOneSecretForBothServices() {
        environment.put("PENSTOCK_CONNECTORS_GRANT_SECRET", environment.get("PENSTOCK_CONNECTORS_HEARTBEAT_SECRET"));
        assertThatThrownBy(() -> read(Map.of())).hasMessageContaining("must differ");
    }

    private Settings read(Map<String, String> properties) {
        return Settings.read(properties::get, environment);
    }
}
