package io.penstock.controlplane.people.sso;

import static io.penstock.controlplane.testing.Refusals.refusal;
import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import io.penstock.controlplane.testing.QuickProfile;
import io.penstock.controlplane.testing.SampleOf;
import io.penstock.controlplane.testing.TestingKeycloak;
import io.quarkus.test.junit.QuarkusTest;
import io.quarkus.test.junit.TestProfile;
import java.io.IOException;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.keycloak.admin.client.Keycloak;

@QuarkusTest
@TestProfile(QuickProfile.class)
class IdentityBrokerRequestsTest {
    private static final Provider PROVIDER = new Provider(
            "https://idp.test", "https://idp.test/auth", "https://idp.test/token", "https://idp.test/keys", true);
    private static final String ALL = "/identity-provider/instances";
    private static final String OWN = ALL + "/org_1";
    private static final String UNLINK = "DELETE /users/u1/federated-identity/org_1";

    private TestingKeycloak keycloak;
    private Keycloak client;
    private KeycloakBroker broker;

    @BeforeEach
    void start() throws IOException {
        keycloak = new TestingKeycloak();
        client = keycloak.client();
        broker = new KeycloakBroker(client, TestingKeycloak.REALM);
        keycloak.on("GET " + ALL, "200 []");
        keycloak.on("GET /users", "200 [{'id':'u1'}]", "200 []");
    }

    @AfterEach
    void stop() {
        client.close();
        keycloak.close();
    }

    @Test
    void aNewProviderIsHiddenVerifiedAndLinksOnlyByPassword() {
        broker.put("org_1", PROVIDER, "client", "secret", null);

        assertThat(keycloak.changes()).containsExactly("POST " + ALL);
        assertThat(keycloak.json("POST " + ALL).properties())
                .containsAll(SampleOf.json("""
                alias:'org_1',providerId:'oidc',enabled:true,hideOnLogin:true,trustEmail:false,
                firstBrokerLoginFlowAlias:'penstock-link-by-password',
                config:{issuer:'https://idp.test',authorizationUrl:'https://idp.test/auth',tokenUrl:'https://idp.test/token',
                  jwksUrl:'https://idp.test/keys',useJwksUrl:'true',validateSignature:'true',disableUserInfo:'true',
                  clientId:'client',clientSecret:'secret',clientAuthMethod:'client_secret_basic',pkceEnabled:'true',
                  pkceMethod:'S256',defaultScope:'openid email',syncMode:'IMPORT'}""").properties());
    }

    @Test
    void theSecretIsKeptOnlyForTheSameIssuerAndClient() {
        stored("https://other.test", "");
        assertThat(refusal(() -> broker.put("org_1", PROVIDER, "client", null, null)))
                .isEqualTo("client_secret");
        stored(PROVIDER.issuer(), "");
        assertThat(refusal(() -> broker.put("org_1", PROVIDER, "another", null, null)))
                .isEqualTo("client_secret");

        broker.put("org_1", PROVIDER, "client", null, null);

        assertThat(keycloak.changes()).containsExactly("PUT " + OWN);
        assertThat(keycloak.json("PUT " + OWN).at("/config/clientSecret").asText())
                .isEqualTo("masked");
        assertThat(keycloak.json("PUT " + OWN).path("internalId").asText()).isEqualTo("internal");
    }

    @Test
    void aChangedTokenEndpointOrMethodAsksForTheSecretBeforeAnythingChanges() {
        stored(PROVIDER.issuer(), "");
        for (Provider changed : List.of(
                new Provider(PROVIDER.issuer(), PROVIDER.authorizationUrl(), "https://idp.test/v2", "", true),
                new Provider(PROVIDER.issuer(), PROVIDER.authorizationUrl(), PROVIDER.tokenUrl(), "", false))) {
            assertThat(refusal(() -> broker.put("org_1", changed, "client", null, "acme.test")))
                    .isEqualTo("client_secret");
        }
        assertThat(keycloak.changes()).isEmpty();
    }

    @Test
    void aNewDomainFiltersSignInsAndRemovesTheLinks() {
        stored(PROVIDER.issuer(), "");
        broker.put("org_1", PROVIDER, "client", "secret", "acme.test");

        assertThat(keycloak.changes()).containsExactly(UNLINK, "PUT " + OWN);
        JsonNode config = keycloak.json("PUT " + OWN).path("config");
        assertThat(config.properties())
                .containsAll(SampleOf.json("filteredByClaim:'true',claimFilterName:'hd',clientSecret:'secret'")
                        .properties());
        String pattern = config.path("claimFilterValue").asText();
        assertThat("ACME.test").matches(pattern);
        assertThat("acme-test").doesNotMatch(pattern);

        stored(PROVIDER.issuer(), ",'claimFilterValue':" + config.path("claimFilterValue"));
        keycloak.on("GET /users", "200 [{'id':'u1'}]", "200 []");
        broker.put("org_1", PROVIDER, "client", "secret", "acme.test");
        assertThat(keycloak.changes()).as("the same domain keeps them").containsOnlyOnce(UNLINK);
    }

    @Test
    void anotherIssuerInheritsNoLinks() {
        stored("https://other.test", "");
        keycloak.on("GET /users", "200 [{'id':'u1'}]", "200 [{'id':'u2'}]", "200 []");

        broker.put("org_1", PROVIDER, "client", "secret", null);

        assertThat(keycloak.changes())
                .containsExactly("PUT " + OWN, UNLINK, UNLINK.replace("u1", "u2"), "DELETE " + OWN, "POST " + ALL);
        assertThat(keycloak.json("PUT " + OWN).path("enabled")).hasToString("false");
    }

    @Test
    void onlyAnotherIssuerIsTriedFirstAndAsADisabledCopy() {
        stored(PROVIDER.issuer(), "");
        broker.requireAccepted("org_1", PROVIDER);
        assertThat(keycloak.changes()).isEmpty();

        stored("https://other.test", "");
        keycloak.on("POST " + ALL, "409");
        keycloak.on("DELETE " + OWN + "-trial", "404");
        broker.requireAccepted("org_1", PROVIDER);
        assertThat(keycloak.changes()).containsExactly("POST " + ALL, "DELETE " + OWN + "-trial");
        assertThat(keycloak.json("POST " + ALL).properties())
                .containsAll(SampleOf.json("alias:'org_1-trial',enabled:false").properties());
    }

    @Test
    void whatKeycloakRefusesIsNoSuccess() {
        keycloak.on("POST " + ALL, "400");
        assertThat(refusal(() -> broker.put("org_1", PROVIDER, "client", "secret", null)))
                .isEqualTo("UNAVAILABLE");

        keycloak.on("GET " + ALL, "200 [{'alias':'org_1'}]");
        assertThat(refusal(() -> broker.remove("org_1")))
                .as("a 404 that the search contradicts")
                .isEqualTo("UNAVAILABLE");

        stored("https://other.test", "");
        assertThat(refusal(() -> broker.requireAccepted("org_1", PROVIDER))).isEqualTo("UNAVAILABLE");
    }

    private void stored(String issuer, String more) {
        keycloak.on(
                "GET " + OWN,
                "200 {'alias':'org_1','internalId':'internal','enabled':true,'config':{'issuer':'" + issuer
                        + "','clientId':'client','clientSecret':'masked','tokenUrl':'https://idp.test/token',"
                        + "'clientAuthMethod':'client_secret_basic'" + more + "}}");
    }
}
