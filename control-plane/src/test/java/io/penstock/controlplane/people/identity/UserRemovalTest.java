package io.penstock.controlplane.people.identity;

import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.penstock.controlplane.testing.QuickProfile;
import io.penstock.controlplane.testing.TestingRoutelessProxy;
import io.quarkus.test.junit.QuarkusTest;
import io.quarkus.test.junit.TestProfile;
import java.io.IOException;
import org.junit.jupiter.api.Test;
import org.keycloak.admin.client.Keycloak;

@QuarkusTest
@TestProfile(QuickProfile.class)
class UserRemovalTest {
    @Test
    void aProxys404DoesNotMeanThatTheUserIsGone() throws IOException {
        try (TestingRoutelessProxy proxy = new TestingRoutelessProxy();
                Keycloak client = proxy.client()) {
            assertThatThrownBy(() -> new KeycloakDirectory(client, null, null, null, "realm").delete("id"))
                    .hasMessageContaining("404");
        }
    }
}
