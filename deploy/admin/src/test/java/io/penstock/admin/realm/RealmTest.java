package io.penstock.admin.realm;

import static io.penstock.admin.TestingHttpService.json;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.penstock.admin.TestingHttpService;
import io.penstock.admin.support.Json;
import io.penstock.support.tls.OutgoingTls;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Base64;
import java.util.List;
import java.util.Optional;
import javax.net.ssl.SSLContext;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** What {@code realm apply} writes. Each test begins with the answers of a realm that is up to date. */
class RealmTest {
    private static final String URL = "https://old.example";
    private static final String TOKEN = "POST /realms/master/protocol/openid-connect/token";
    private static final String STEPS = "/authentication/flows/penstock-link-by-password/executions";
    private static final String POLICY = "/browserSecurityHeaders/contentSecurityPolicy";
    private static final String GRANTS = "/users/u/role-mappings/clients/m";

    private static final SSLContext TLS = OutgoingTls.of(Optional.empty(), true).sslContext();

    @AutoClose
    private final TestingHttpService keycloak = new TestingHttpService("/admin/realms/penstock");

    @AutoClose
    private final AdminApi api =
            new AdminApi(TLS, keycloak.url(), new AdminApi.Login("master", "admin-cli", "admin", "a&b"));

    private final List<String> said = new ArrayList<>();
    private final ObjectNode realm = new Definition("penstock", URL, "one", "two").realm();
    private final ObjectNode console = ((ObjectNode) realm.at("/clients/0").deepCopy()).put("id", "c");
    private final ObjectNode plane = ((ObjectNode) realm.at("/clients/1").deepCopy()).put("id", "p");

    @BeforeEach
    void answerAsUpToDate() {
        keycloak.answer(TOKEN, "{'access_token':'t','expires_in':600}");
        has("/clients?clientId=realm-management", "[{'clientId':'realm-management','id':'m'}]");
        has("/clients?clientId=account", "[{'clientId':'account','id':'a','enabled':false}]");
        has("/clients?clientId=account-console", "[]");
        has("/roles/penstock-staff", "{'name':'penstock-staff'}");
        has("/clients/c/scope-mappings/realm", "[{'name':'penstock-staff'}]");
        has("/clients/p/service-account-user", "{'id':'u'}");
        has(GRANTS, """
                [{'name':'manage-users'},{'name':'view-users'},{'name':'query-users'},
                 {'name':'manage-identity-providers'},{'name':'view-identity-providers'}]""");
        has(
                "/users/profile",
                "{'attributes':[{'name':'lastName','validations':{'person-name-prohibited-characters':{}}}]}");
        has("/authentication/flows", "[{'alias':'penstock-link-by-password'}]");
        has(STEPS, "[{'providerId':'idp-username-password-form','requirement':'REQUIRED'}]");
    }

    private void has(String path, String answer) {
        keycloak.forget("GET " + path);
        keycloak.answer("GET " + path, answer);
    }

    /** Returns the routes that changed something. */
    private List<String> apply(String url, String consoleSecret, boolean theme) {
        keycloak.answer("GET ", 200, realm);
        for (ObjectNode client : List.of(console, plane)) {
            keycloak.answer(
                    "GET /clients?clientId=" + client.get("clientId").asText(),
                    200,
                    Json.MAPPER.createArrayNode().add(client));
        }
        api.await(Duration.ZERO, said::add);
        new Realm(api, new Definition("penstock", url, consoleSecret, "two"), said::add).apply(() -> theme);
        return keycloak.calls().stream()
                .map(TestingHttpService.Call::route)
                .filter(route -> !route.startsWith("GET") && !route.equals(TOKEN))
                .toList();
    }

    private JsonNode written(String route) {
        return keycloak.bodies(route).getFirst();
    }

    @Test
    void leavesTheOperatorsOwnSettingsAlone() {
        realm.put("passwordPolicy", "length(20)").put("loginTheme", "mine");
        console.put("name", "Mine").withArray("redirectUris").add("https://mine.example/back");

        assertThat(apply(URL, "one", true)).isEmpty();
        assertThat(said).containsExactly("The realm penstock was up to date.");
    }

    @Test
    void createsAMissingRealm() {
        keycloak.answer("GET ", 404, json("{}"));

        assertThat(apply(URL, "one", true)).containsExactly("POST /admin/realms");
        JsonNode sent = written("POST /admin/realms");
        // Keycloak's classes always write these defaults.
        for (JsonNode role : sent.at("/roles/realm")) {
            ((ObjectNode) role).remove("composite");
        }
        for (JsonNode mapper : sent.at("/clients/0/protocolMappers")) {
            ((ObjectNode) mapper).remove("consentRequired");
        }
        assertThat(sent).isEqualTo(realm);
        assertThat(said).last().isEqualTo("The realm penstock is now up to date.");
    }

    @Test
    void movesTheConsolesAddressAndSetsItsSecretAndGrants() {
        console.put("implicitFlowEnabled", true).withArray("redirectUris").add(URL + "/mine");

        assertThat(apply("https://new.example", "other", true)).containsExactly("PUT ", "PUT /clients/c");

        assertThat(written("PUT ").at(POLICY).asText())
                .contains("form-action 'self' https://new.example;")
                .doesNotContain(URL, "unsafe-inline");
        JsonNode client = written("PUT /clients/c");
        assertThat(client.get("secret").asText()).isEqualTo("other");
        assertThat(client.get("implicitFlowEnabled").asBoolean()).isFalse();
        assertThat(client.get("redirectUris"))
                .map(JsonNode::asText)
                .containsExactly(URL + "/mine", "https://new.example/auth/callback");
        assertThat(client.at("/attributes/post.logout.redirect.uris").asText()).isEqualTo("https://new.example/");
    }

    @Test
    void allowsInlineScriptsOnlyWhileTheThemeIsMissing() {
        assertThat(apply(URL, "one", false)).containsExactly("PUT ");

        JsonNode loose = written("PUT ");
        assertThat(loose.get("loginTheme").asText()).isEmpty();
        assertThat(loose.at(POLICY).asText())
                .contains("script-src 'self' 'unsafe-inline'; style-src 'self' 'unsafe-inline';");
        JsonNode installed = Branding.wanted(loose, realm, true, URL, URL);
        assertThat(installed.get("loginTheme").asText()).isEqualTo("penstock");
        assertThat(installed.at(POLICY)).isEqualTo(realm.at(POLICY));
        JsonNode own = json("{'browserSecurityHeaders':{'contentSecurityPolicy':'form-action a ab;'}}");
        assertThat(Branding.wanted(own, realm, true, "a", "z").at(POLICY).asText())
                .isEqualTo("form-action z ab;");
    }

    @Test
    void addsWhatAnOlderRealmLacksAndTheFlowLast() {
        ((ObjectNode) console.at("/protocolMappers/0"))
                .put("id", "r")
                .withObject("config")
                .put("claim.name", "old");
        console.withArray("protocolMappers").remove(1);
        has("/clients/c/scope-mappings/realm", "[]");
        has(
                GRANTS,
                "[{'name':'manage-users'},{'name':'view-users'},{'name':'query-users'},{'name':'view-identity-providers'}]");
        has("/clients/m/roles/manage-identity-providers", "{'id':'i'}");
        has(
                "/users/profile",
                "{'attributes':[{'name':'firstName','validations':{'person-name-prohibited-characters':{}}}]}");
        has("/clients?clientId=account-console", "[{'clientId':'account-console','id':'b','enabled':true}]");
        has("/authentication/flows", "[{'alias':'browser'}]");
        has(STEPS, "[]");
        keycloak.answer("GET " + STEPS, "[{'providerId':'idp-username-password-form','requirement':'DISABLED'}]");

        assertThat(apply(URL, "one", true))
                .containsExactly(
                        "POST /clients/c/scope-mappings/realm",
                        "POST " + GRANTS,
                        "PUT /users/profile",
                        "PUT /clients/c/protocol-mappers/models/r",
                        "POST /clients/c/protocol-mappers/models",
                        "PUT /clients/b",
                        "POST /authentication/flows",
                        "POST " + STEPS + "/execution",
                        "PUT " + STEPS);

        assertThat(written("POST " + GRANTS).findValuesAsText("id")).containsExactly("i");
        assertThat(written("PUT /clients/c/protocol-mappers/models/r").toString())
                .contains("penstock_roles");
        assertThat(written("POST /clients/c/protocol-mappers/models").toString())
                .contains("penstock_provider");
        assertThat(written("PUT /clients/b").get("enabled").asBoolean()).isFalse();
        assertThat(written("PUT " + STEPS).get("requirement").asText()).isEqualTo("REQUIRED");
    }

    @Test
    void givesTheControlPlaneTheAdminScopeOfAnUpgradedKeycloak() {
        plane.putArray("defaultClientScopes").add("basic").add("roles");
        has("/client-scopes", "[{'name':'roles','id':'r'},{'name':'kc-admin-api','id':'k'}]");

        assertThat(apply(URL, "one", true)).containsExactly("PUT /clients/p/default-client-scopes/k");
        assertThat(said).contains("Applied: client penstock-control-plane: scope kc-admin-api");
    }

    @Test
    void turnsAnOptionalAdminScopeIntoADefaultOne() {
        plane.putArray("defaultClientScopes").add("roles");
        plane.putArray("optionalClientScopes").add("kc-admin-api");
        has("/client-scopes", "[{'name':'kc-admin-api','id':'k'}]");

        assertThat(apply(URL, "one", true))
                .containsExactly(
                        "DELETE /clients/p/optional-client-scopes/k", "PUT /clients/p/default-client-scopes/k");
    }

    @Test
    void leavesAKeycloakWithoutTheAdminScopeAlone() {
        plane.putArray("defaultClientScopes").add("basic").add("roles");
        has("/client-scopes", "[{'name':'roles','id':'r'}]");

        assertThat(apply(URL, "one", true)).isEmpty();
    }

    @Test
    void anImportedRealmGivesTheAdminScopeOnlyToTheControlPlane() {
        assertThat(Fields.texts(plane.path("defaultClientScopes"))).contains("kc-admin-api");
        assertThat(console.toString()).doesNotContain("kc-admin-api");
    }

    @Test
    void namesTheScopeThatAnOperatorsAdminClientLacks() {
        keycloak.answer("GET ", 401, json("{'error':'HTTP 401 Unauthorized'}"));

        try (AdminApi own = new AdminApi(TLS, keycloak.url(), new AdminApi.Login("master", "deployer", null, "s"))) {
            assertThatThrownBy(() -> own.call(admin -> admin.realm("penstock").toRepresentation()))
                    .hasMessageContainingAll("needs kc-admin-api", "realm master, under Clients > deployer");
        }
    }

    @Test
    void theCheckNamesTheScopeThatTheControlPlaneLacks() {
        keycloak.answer("POST /realms/penstock/protocol/openid-connect/token", "{'access_token':'t','expires_in':600}");
        keycloak.answer("POST /users", 401, json("{'error':'HTTP 401 Unauthorized'}"));

        try (TemporaryLogin login = new TemporaryLogin(TLS, keycloak.url(), "two")) {
            assertThatThrownBy(login::create)
                    .hasMessageContainingAll("penstock-control-plane", "needs kc-admin-api", "realm apply");
        }
    }

    @Test
    void readsANewRealmWithANewToken() {
        keycloak.answer(TOKEN, "{'access_token':'fresh','expires_in':600}");
        keycloak.answer("GET ", 404, json("{}"));

        assertThat(apply(URL, "one", true)).containsExactly("POST /admin/realms");
        assertThat(keycloak.calls())
                .filteredOn(call -> call.route().equals("GET "))
                .map(call -> call.headers().getFirst("Authorization"))
                .containsExactly("Bearer t", "Bearer fresh");
    }

    @Test
    void aRefusedCreationStopsTheRunAndNamesTheCall() {
        has("/authentication/flows", "[]");
        keycloak.answer("POST /authentication/flows", 403, json("{'error':'no right'}"));

        assertThatThrownBy(() -> apply(URL, "one", true))
                .hasMessage(
                        "Keycloak answered POST /admin/realms/penstock/authentication/flows with 403: {\"error\":\"no right\"}");
    }

    @Test
    void keepsWhatALaterKeycloakAddsToTheUserProfile() {
        has(
                "/users/profile",
                "{'later':1,'attributes':[{'name':'firstName','validations':{'person-name-prohibited-characters':{}}}]}");

        assertThat(apply(URL, "one", true)).containsExactly("PUT /users/profile");
        assertThat(written("PUT /users/profile"))
                .isEqualTo(json("{'later':1,'attributes':[{'name':'firstName','validations':{}}]}"));
    }

    @Test
    void waitsForAKeycloakThatStartsButNotForAWrongPasswordOrAddress() {
        keycloak.forget(TOKEN);
        keycloak.answer(TOKEN, 503, json("{}"));
        keycloak.answer(TOKEN, 401, json("{'error':'invalid_grant'}"));
        keycloak.answer(TOKEN, "'a page'");

        assertThatThrownBy(() -> api.await(Duration.ofMinutes(5), said::add))
                .hasMessageContainingAll("refuses the credentials of admin", "invalid_grant");
        assertThatThrownBy(() -> api.await(Duration.ofMinutes(5), said::add))
                .hasMessageContaining("is --url Keycloak's address?");
        assertThat(said).singleElement().asString().startsWith("Waiting for Keycloak at " + keycloak.url());
    }

    @Test
    void anAdminClientsSecretMayHoldAnyCharacter() {
        try (AdminApi own = new AdminApi(TLS, keycloak.url(), new AdminApi.Login("master", "a:b", null, "c+d%e"))) {
            own.await(Duration.ZERO, said::add);
        }

        String basic =
                keycloak.calls().getFirst().headers().getFirst("Authorization").substring("Basic ".length());
        assertThat(new String(Base64.getDecoder().decode(basic), StandardCharsets.UTF_8))
                .isEqualTo("a%3Ab:c%2Bd%25e");
    }

    @ParameterizedTest
    @ValueSource(
            strings = {"c.example", "ftp://c", "https://c/x", "https://u@c", "https://c?x", "https://c#x", "https://a b"
            })
    void refusesAPublicUrlThatIsNoOrigin(String text) {
        assertThatThrownBy(() -> Addresses.origin("--public-url", text)).hasMessageStartingWith("--public-url ");
    }

    @Test
    void trimsAddressesAndKeepsOutOfTheMasterRealm() {
        assertThat(Addresses.origin("--public-url", " https://c:8443// ")).isEqualTo("https://c:8443");
        assertThat(Addresses.keycloak("http://k/auth/")).isEqualTo("http://k/auth");
        assertThatThrownBy(() -> Addresses.keycloak("http://k/realms/penstock")).hasMessageContaining("Leave out");
        assertThat(Addresses.realm("my-realm.2")).isEqualTo("my-realm.2");
        for (String name : List.of("Master", "a/b", "")) {
            assertThatThrownBy(() -> Addresses.realm(name)).hasMessageStartingWith("--realm");
        }
    }
}
