package io.penstock.controlplane.people.identity;

import static io.penstock.controlplane.testing.Refusals.refusal;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.fasterxml.jackson.databind.ObjectMapper;
import io.penstock.controlplane.people.identity.UserDirectory.DirectoryUser;
import io.penstock.controlplane.people.identity.UserDirectory.State;
import io.penstock.controlplane.testing.QuickProfile;
import io.penstock.controlplane.testing.SampleOf;
import io.penstock.controlplane.testing.TestingKeycloak;
import io.penstock.support.tls.OutgoingTls;
import io.quarkus.test.junit.QuarkusTest;
import io.quarkus.test.junit.TestProfile;
import jakarta.ws.rs.WebApplicationException;
import java.io.IOException;
import java.util.Optional;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.keycloak.admin.client.Keycloak;

@QuarkusTest
@TestProfile(QuickProfile.class)
class DirectoryRequestsTest {
    private static final String UPDATE = "PUT /users/u1";
    private static final String SIGN_IN = "POST /protocol/openid-connect/token";
    private static final String SIGN_OUT = "POST /protocol/openid-connect/logout";

    private TestingKeycloak keycloak;
    private Keycloak client;
    private KeycloakDirectory directory;

    @BeforeEach
    void start() throws IOException {
        keycloak = new TestingKeycloak();
        client = keycloak.client();
        var provider = new ProviderClient(
                OutgoingTls.of(Optional.empty()), keycloak.url(), "console", "secret", Optional.empty());
        directory = new KeycloakDirectory(
                client, provider, new ProviderLogout(provider), new ObjectMapper(), TestingKeycloak.REALM);
        keycloak.on("GET /users/u1", "200 {'id':'u1','username':'ada','lastName':'Old','enabled':true}");
    }

    @AfterEach
    void stop() {
        client.close();
        keycloak.close();
    }

    @Test
    void aUserIsActiveWhileEnabled() {
        keycloak.on("GET /users", """
                200 [{'id':'u1','email':'a@x.test','enabled':true,'emailVerified':true},
                     {'id':'u2','email':'b@x.test','enabled':false,'emailVerified':true},
                     {'id':'u3','email':'c@x.test','enabled':false},
                     {'id':'u4','email':'d@x.test','enabled':true}]""");

        assertThat(directory.findByEmail("A@x.test")).hasValue(new DirectoryUser("u1", "a@x.test", State.ACTIVE));
        assertThat(directory.findByEmail("b@x.test").orElseThrow().state()).isEqualTo(State.DISABLED);
        assertThat(directory.findByEmail("c@x.test").orElseThrow().state()).isEqualTo(State.UNVERIFIED);
        assertThat(directory.findByEmail("d@x.test").orElseThrow().state()).isEqualTo(State.ACTIVE);
        assertThat(directory.findByEmail("")).isEmpty();
    }

    @Test
    void aLockoutThatKeycloakShowsAsDisabledIsNeitherBelievedNorWrittenBack() {
        String lockedOut = "{'id':'u1','username':'a@x.test','email':'a@x.test','enabled':false,'emailVerified':true}";
        keycloak.on("GET /users/u1", "200 " + lockedOut);
        keycloak.on("GET /users", "200 [" + lockedOut + "]", "200 []");

        assertThat(directory.findByEmail("a@x.test").orElseThrow().state()).isEqualTo(State.ACTIVE);
        directory.rename("u1", "Ada");
        assertThat(keycloak.json(UPDATE).hasNonNull("enabled")).isFalse();
        directory.changeEmail("u1", "new@x.test");
        assertThat(keycloak.json(UPDATE).hasNonNull("enabled")).isFalse();
    }

    @Test
    void aPasswordCheckLeavesNoSessionAndAnOutageIsNoWrongPassword() {
        keycloak.on(
                SIGN_IN,
                "200 {'access_token':'a','refresh_token':'r1'}",
                "400 {'error':'invalid_grant'}",
                "400 {'error':'unauthorized_client'}");

        assertThat(directory.isPassword("u1", "a&b")).isTrue();
        assertThat(keycloak.body(SIGN_IN))
                .contains("grant_type=password", "username=ada", "password=a%26b", "client_secret=secret");
        assertThat(keycloak.body(SIGN_OUT)).contains("refresh_token=r1");
        assertThat(directory.isPassword("u1", "wrong")).isFalse();
        assertThat(refusal(() -> directory.isPassword("u1", "any"))).isEqualTo("UNAVAILABLE");
    }

    @Test
    void changesReachTheUser() {
        directory.rename("u1", "Ada L");
        assertSent(UPDATE, "firstName:'Ada L',lastName:'',username:'ada'");
        directory.changeEmail("u1", "new@x.test");
        assertSent(UPDATE, "username:'new@x.test',email:'new@x.test',emailVerified:true");
        directory.markVerified("u1");
        assertSent(UPDATE, "enabled:true,emailVerified:true");
        directory.replacePassword("u1", "new words");
        assertSent(UPDATE + "/reset-password", "type:'password',value:'new words',temporary:false");
        directory.disable("u1");
        assertSent(UPDATE, "enabled:false,emailVerified:false");
        assertThat(keycloak.changes()).endsWith(UPDATE, "POST /users/u1/logout");
    }

    @Test
    void aRefusedValueNamesItsFieldButAFailureDoesNot() {
        keycloak.on(UPDATE, "400", "409", "500");
        assertThat(refusal(() -> directory.rename("u1", "<"))).isEqualTo("name");
        assertThat(refusal(() -> directory.changeEmail("u1", "taken@x.test"))).isEqualTo("email");
        assertThatThrownBy(() -> directory.rename("u1", "Ada")).isInstanceOf(WebApplicationException.class);

        keycloak.on(UPDATE + "/reset-password", "400", "500");
        assertThat(refusal(() -> directory.replacePassword("u1", "short"))).isEqualTo("password");
        assertThatThrownBy(() -> directory.replacePassword("u1", "any")).isInstanceOf(WebApplicationException.class);
    }

    @Test
    void endingSessionsRemovesOnlyLinksToTenantsProviders() {
        keycloak.on(
                "GET /users/u1/federated-identity", "200 [{'identityProvider':'org_1'},{'identityProvider':'google'}]");

        directory.endSessions("u1");

        assertThat(keycloak.changes())
                .containsExactly(
                        "DELETE /users/u1/federated-identity/org_1",
                        "POST /users/u1/logout",
                        "DELETE /attack-detection/brute-force/users/u1");
    }

    @Test
    void aUserIsGoneOnceTheSearchAgrees() {
        keycloak.on("DELETE /users/u1", "204", "404", "404", "500");
        keycloak.on("GET /users", "200 []", "200 [{'id':'u1'}]");

        directory.delete("u1");
        directory.delete("u1");
        assertThatThrownBy(() -> directory.delete("u1")).hasMessageContaining("404");
        assertThatThrownBy(() -> directory.delete("u1")).hasMessageContaining("500");
    }

    private void assertSent(String call, String fields) {
        assertThat(keycloak.json(call).properties())
                .containsAll(SampleOf.json(fields).properties());
    }
}
