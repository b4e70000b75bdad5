package io.penstock.controlplane.people.sso;

import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.penstock.controlplane.testing.QuickProfile;
import io.penstock.controlplane.testing.TestingRoutelessProxy;
import io.penstock.support.problem.ProblemException;
import io.quarkus.test.junit.QuarkusTest;
import io.quarkus.test.junit.TestProfile;
import java.io.IOException;
import org.junit.jupiter.api.Test;
import org.keycloak.admin.client.Keycloak;

@QuarkusTest
@TestProfile(QuickProfile.class)
class ProviderRemovalTest {
    @Test
    void aProxys404DoesNotMeanThatTheProviderIsGone() throws IOException {
        try (TestingRoutelessProxy proxy = new TestingRoutelessProxy();
                Keycloak client = proxy.client()) {
            assertThatThrownBy(() -> new KeycloakBroker(client, "realm").remove("org_1"))
                    .isInstanceOf(ProblemException.class);
        }
    }
}
