package io.penstock.controlplane.people;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.penstock.controlplane.people.sso.IdentityBroker;
import io.penstock.controlplane.people.sso.Provider;
import io.penstock.controlplane.testing.KeycloakProfile;
import io.penstock.controlplane.testing.KeycloakResource;
import io.penstock.support.problem.ProblemException;
import io.quarkus.test.junit.QuarkusTest;
import io.quarkus.test.junit.TestProfile;
import jakarta.inject.Inject;
import java.util.Map;
import org.eclipse.microprofile.config.ConfigProvider;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.keycloak.admin.client.Keycloak;
import org.keycloak.admin.client.resource.RealmResource;

/** Organisations' providers in the real Keycloak. Nobody signs in, so their addresses are never called. */
@Tag("e2e")
@QuarkusTest
@TestProfile(KeycloakProfile.class)
class KeycloakProvidersTest {
    private final String url =
            ConfigProvider.getConfig().getValue("quarkus.keycloak.admin-client.server-url", String.class);

    @Inject
    IdentityBroker broker;

    @Test
    void aRefusedIssuerIsFoundWhileThePresentProviderStands() {
        try (Keycloak master =
                Keycloak.getInstance(url, "master", KeycloakResource.ADMIN, KeycloakResource.ADMIN, "admin-cli")) {
            RealmResource realm = master.realm("penstock");
            realm.flows()
                    .copy("first broker login", Map.of("newName", "penstock-link-by-password"))
                    .close();
            broker.put("org_1", provider("/a", url), "client", "secret", null);

            assertThatThrownBy(() -> broker.requireAccepted("org_1", provider("/b", "no address")))
                    .isInstanceOf(ProblemException.class);
            broker.requireAccepted("org_1", provider("/b", url));
            // An interrupted trial leaves a provider with this alias.
            broker.put("org_1-trial", provider("/c", url), "client", "secret", null);
            assertThatThrownBy(() -> broker.requireAccepted("org_1", provider("/b", "no address")))
                    .isInstanceOf(ProblemException.class);
            broker.requireAccepted("org_1", provider("/b", url));
            assertOnlyIssuer(realm, "/a");

            broker.put("org_1", provider("/b", url), "client", "secret", null);
            assertOnlyIssuer(realm, "/b");
            broker.remove("org_1");
        }
    }

    private void assertOnlyIssuer(RealmResource realm, String path) {
        assertThat(realm.identityProviders().findAll()).singleElement().satisfies(provider -> {
            assertThat(provider.isEnabled()).isTrue();
            assertThat(provider.getConfig()).containsEntry("issuer", url + path);
        });
    }

    private Provider provider(String path, String tokenUrl) {
        return new Provider(url + path, url, tokenUrl, url, false);
    }
}
