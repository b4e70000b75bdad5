package io.penstock.controlplane.people.identity;

import static org.assertj.core.api.Assertions.assertThat;

import io.penstock.controlplane.testing.TestingKeycloak;
import java.io.IOException;
import java.net.http.HttpClient;
import java.util.Optional;
import org.junit.jupiter.api.Test;

class ClientSecretTest {
    private static final String REVOKE = "POST /protocol/openid-connect/revoke";

    @Test
    void followsKeycloakToTheAlternateAndBack() throws IOException {
        try (TestingKeycloak keycloak = new TestingKeycloak();
                HttpClient http = HttpClient.newHttpClient()) {
            ClientSecret secret =
                    new ClientSecret(new ClientForms(http, keycloak.url(), "console"), "main", Optional.of("next"));

            keycloak.on(REVOKE, "200");
            assertThat(secret.accepted()).isEqualTo("main");
            keycloak.on(REVOKE, "503", "200");
            assertThat(secret.accepted()).as("an outage is no refusal").isEqualTo("main");
            keycloak.on(REVOKE, "401", "200");
            assertThat(secret.accepted()).isEqualTo("next");
            assertThat(keycloak.body(REVOKE)).isEqualTo("client_id=console&client_secret=next&token=none");
            keycloak.on(REVOKE, "401");
            assertThat(secret.accepted()).as("both are refused").isEqualTo("next");
            keycloak.on(REVOKE, "401", "200");
            assertThat(secret.accepted()).isEqualTo("main");
        }
    }

    @Test
    void aBlankAlternateIsNone() {
        ClientSecret secret = new ClientSecret(null, "main", Optional.of(" "));
        assertThat(secret.hasAlternate()).isFalse();
        assertThat(secret.accepted()).isEqualTo("main");
    }
}
