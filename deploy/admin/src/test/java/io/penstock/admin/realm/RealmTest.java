package io.penstock.admin.realm;

import static io.penstock.admin.TestingHttpService.json;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.penstock.admin.TestingHttpService;
import io.penstock.admin.support.Json;
import java.net.http.HttpClient;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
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

    @AutoClose
    private static final HttpClient HTTP =
            HttpClient.newBuilder().version(HttpClient.Version.HTTP_1_1).build();

    @AutoClose
    private final TestingHttpService keycloak = new TestingHttpService("/admin/realms/penstock");

    private final AdminApi api = new AdminApi(HTTP, keycloak.url(), "master", Map.of("password", "a&b"));
    private final List<String> said = new ArrayList<>();
    private final ObjectNode realm = new Definition("penstock", URL, "one", "two").realm();
    private final ObjectNode console = ((ObjectNode) realm.at("/clients/0").deepCopy()).put("id", "c");
    private final ObjectNode plane = ((ObjectNode) realm.at("/clients/1").deepCopy()).put("id", "p");

    @BeforeEach
    void answerAsUpToDate() {
        keycloak.answer(TOKEN, "{'access_token':'t'}");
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
        new Realm(api, new Definition("penstock", url, consoleSecret, "two"), said::add).apply(theme);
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
        assertThat(written("POST /admin/realms")).isEqualTo(realm);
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

        assertThat(written("POST " + GRANTS)).isEqualTo(json("[{'id':'i'}]"));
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
        keycloak.answer("GET /x", 401, json("{'error':'HTTP 401 Unauthorized'}"));
        AdminApi own = new AdminApi(HTTP, keycloak.url(), "master", Map.of("client_id", "deployer"));

        assertThatThrownBy(() -> own.get("/realms/penstock/x"))
                .hasMessageContainingAll("needs kc-admin-api", "realm master, under Clients > deployer");
    }

    @Test
    void theCheckNamesTheScopeThatTheControlPlaneLacks() {
        keycloak.answer("POST /realms/penstock/protocol/openid-connect/token", "{'access_token':'t'}");
        keycloak.answer("POST /users", 401, json("{'error':'HTTP 401 Unauthorized'}"));

        assertThatThrownBy(new TemporaryLogin(HTTP, keycloak.url(), "two")::create)
                .hasMessageContainingAll("penstock-control-plane", "needs kc-admin-api", "realm apply");
    }

    @Test
    void signsInAgainOnceAfterARefusal() {
        keycloak.answer(TOKEN, "{'access_token':'fresh'}");
        keycloak.answer("GET /x", 401, json("{}"));
        keycloak.answer("GET /x", "{'a':1}");
        keycloak.answer("GET /x", 403, json("{}"));
        api.await(Duration.ZERO, said::add);

        assertThat(api.get("/realms/penstock/x")).isEqualTo(json("{'a':1}"));
        assertThat(keycloak.calls().getFirst().body()).isEqualTo("password=a%26b");
        assertThat(keycloak.calls().getLast().headers().getFirst("Authorization"))
                .isEqualTo("Bearer fresh");
        assertThatThrownBy(() -> api.find("/realms/penstock/x")).hasMessageContaining("with 403");
        assertThat(keycloak.calls()).hasSize(7);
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
