package io.penstock.controlplane.people;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.ObjectMapper;
import io.penstock.controlplane.ApiTest;
import io.penstock.controlplane.people.identity.PasswordSignIn;
import io.penstock.controlplane.people.identity.Sessions;
import io.penstock.controlplane.people.identity.UserDirectory;
import io.penstock.controlplane.platform.web.Secrets;
import io.penstock.controlplane.testing.Browser;
import io.penstock.controlplane.testing.KeycloakProfile;
import io.penstock.controlplane.testing.KeycloakResource;
import io.penstock.controlplane.testing.PostgresResource;
import io.penstock.controlplane.testing.QuickProfile;
import io.penstock.support.web.Etags;
import io.quarkus.oidc.runtime.OidcUtils;
import io.quarkus.test.junit.QuarkusTest;
import io.quarkus.test.junit.TestProfile;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.sql.Connection;
import java.sql.PreparedStatement;
import java.sql.ResultSet;
import java.util.HashMap;
import java.util.HexFormat;
import java.util.Map;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import javax.crypto.SecretKey;
import org.eclipse.microprofile.config.ConfigProvider;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.keycloak.admin.client.Keycloak;
import org.keycloak.admin.client.resource.ClientsResource;
import org.keycloak.representations.idm.ClientRepresentation;

/** Sessions and sign-ins while secrets change. In this profile every call renews the session's tokens. */
@Tag("e2e")
@QuarkusTest
@TestProfile(KeycloakProfile.class)
class KeycloakRotationTest extends ApiTest {
    private static final String PASSWORD = "correct horse battery";
    private static final String LOGIN = "/auth/login?redirect=/v1/me";

    private final URI origin = URI.create(config("penstock.public-url"));
    private final Secrets present = new Secrets(QuickProfile.SECRET);
    private final ObjectMapper json = bean(ObjectMapper.class);

    @Test
    void clientSecretsChangeWithoutARestart() {
        Browser earlier = signedIn(person());
        try {
            setSecret("penstock-console", KeycloakProfile.CONSOLE_ALTERNATE);
            setSecret("penstock-control-plane", KeycloakProfile.ADMIN_ALTERNATE);

            assertRenews(earlier);
            String email = person();
            assertRenews(signedIn(email));
            assertThat(bean(PasswordSignIn.class).open(email, PASSWORD)).isPresent();
        } finally {
            setSecret("penstock-console", config("quarkus.oidc.credentials.secret"));
            setSecret("penstock-control-plane", config("quarkus.keycloak.admin-client.client-secret"));
        }
        assertRenews(earlier);
        assertRenews(signedIn(person()));
    }

    @Test
    void signInThatBeganUnderTheAlternateEnds() throws Exception {
        Browser browser = new Browser(origin);
        Browser.Page form = browser.open(LOGIN);
        Map<String, String> cookies = new HashMap<>(browser.cookies());
        assertThat(cookies).hasSize(1);
        for (Map.Entry<String, String> cookie : cookies.entrySet()) {
            String[] parts = cookie.getValue().split("\\|", -1);
            String state = OidcUtils.decryptString(parts[1], key(QuickProfile.SECRET));
            cookie.setValue(parts[0] + "|" + OidcUtils.encryptString(state, key(QuickProfile.ALTERNATE)));
        }
        browser.restore(cookies);

        Browser.Page in = browser.submit(form, person(), PASSWORD);

        assertThat(in.address().getPath()).isEqualTo("/v1/me");
        assertThat(in.status()).isEqualTo(200);
        assertThat(browser.cookies()).containsOnlyKeys("q_session");
    }

    @Test
    void sessionOfAnEarlierReleaseUnderTheAlternateMovesToThePresentSecret() throws Exception {
        Browser browser = signedIn(person());
        byte[] id = Etags.sha256(browser.cookies().get("q_session").getBytes(StandardCharsets.UTF_8));
        Sessions.Tokens tokens = stored(id);
        SecretKey client = key(config("quarkus.oidc.credentials.secret"));
        Sessions.Tokens encrypted = new Sessions.Tokens(
                OidcUtils.encryptString(tokens.idToken(), client),
                OidcUtils.encryptString(tokens.accessToken(), client),
                OidcUtils.encryptString(tokens.refreshToken(), client),
                tokens.expiresIn(),
                tokens.scope(),
                false);
        byte[] sealed = new Secrets(QuickProfile.ALTERNATE).seal("session", id, json.writeValueAsBytes(encrypted));
        PostgresResource.force(
                "update login_session set tokens = decode('" + HexFormat.of().formatHex(sealed)
                        + "', 'hex') where id_hash = decode('" + HexFormat.of().formatHex(id) + "', 'hex')");

        assertRenews(browser);

        assertThat(stored(id).plain()).isTrue();
        assertThat(stored(id).idToken().split("\\.", -1))
                .as("signed, and not encrypted")
                .hasSize(3);
    }

    private Sessions.Tokens stored(byte[] id) throws Exception {
        try (Connection app = PostgresResource.connect(PostgresResource.APP);
                PreparedStatement query = app.prepareStatement("select tokens from login_session where id_hash = ?")) {
            query.setBytes(1, id);
            try (ResultSet row = query.executeQuery()) {
                assertThat(row.next()).isTrue();
                return json.readValue(present.unseal("session", id, row.getBytes(1)), Sessions.Tokens.class);
            }
        }
    }

    /** A failed renewal would also answer 200 while the tokens last, but without a cookie. */
    private static void assertRenews(Browser browser) {
        int cookiesSet = browser.setCookies().size();
        assertThat(browser.open("/v1/me").status()).isEqualTo(200);
        assertThat(browser.setCookies()).hasSizeGreaterThan(cookiesSet);
    }

    private Browser signedIn(String email) {
        Browser browser = new Browser(origin);
        Browser.Page in = browser.submit(browser.open(LOGIN), email, PASSWORD);
        assertThat(in.json().at("/user/email").asText()).as(in.text()).isEqualTo(email);
        return browser;
    }

    /** Runs on another thread, because an admin client lasts as long as the test's request context. */
    private static String person() {
        String email = "rotation-" + UUID.randomUUID() + "@meridian.test";
        UserDirectory directory = bean(UserDirectory.class);
        CompletableFuture.runAsync(
                        () -> {
                            String id = directory.createUnverified(email);
                            directory.replacePassword(id, PASSWORD);
                            directory.markVerified(id);
                        },
                        task -> new Thread(task).start())
                .join();
        return email;
    }

    private static void setSecret(String clientId, String secret) {
        try (Keycloak master = Keycloak.getInstance(
                config("quarkus.keycloak.admin-client.server-url"),
                "master",
                KeycloakResource.ADMIN,
                KeycloakResource.ADMIN,
                "admin-cli")) {
            ClientsResource clients = master.realm("penstock").clients();
            ClientRepresentation client = clients.findByClientId(clientId).getFirst();
            client.setSecret(secret);
            clients.get(client.getId()).update(client);
            assertThat(clients.get(client.getId()).getSecret().getValue()).isEqualTo(secret);
        }
    }

    private static SecretKey key(String secret) {
        return OidcUtils.createSecretKeyFromDigest(secret);
    }

    private static String config(String name) {
        return ConfigProvider.getConfig().getValue(name, String.class);
    }
}
