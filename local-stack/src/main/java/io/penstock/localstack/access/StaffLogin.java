package io.penstock.localstack.access;

import com.fasterxml.jackson.databind.JsonNode;
import java.net.URI;
import java.util.List;
import java.util.Map;

/** Gives the stack's realm its one staff member. A realm that an earlier release imported also gets the role. */
public final class StaffLogin {
    public static final String EMAIL = "staff@example.com";

    private static final String ROLE = "penstock-staff";
    private static final Map<String, Object> ROLE_MAPPER = Map.of(
            "name", "penstock roles",
            "protocol", "openid-connect",
            "protocolMapper", "oidc-usermodel-realm-role-mapper",
            "config",
                    Map.of(
                            "claim.name", "penstock_roles",
                            "multivalued", "true",
                            "jsonType.label", "String",
                            "id.token.claim", "true",
                            "access.token.claim", "false"));

    private final Browser browser = new Browser();
    private final URI keycloak;
    private Map<String, String> authorization;

    public StaffLogin(URI keycloak) {
        this.keycloak = keycloak;
    }

    /** Safe to repeat. */
    public void create(String adminPassword, String password) {
        signInAsAdministrator(adminPassword);
        add("roles", Map.of("name", ROLE));
        List<JsonNode> role = List.of(get("roles/" + ROLE));
        String client = "clients/" + firstId("clients?clientId=penstock-console");
        add(client + "/scope-mappings/realm", role);
        add(client + "/protocol-mappers/models", ROLE_MAPPER);
        add("users", Map.of("username", EMAIL, "email", EMAIL, "emailVerified", true, "enabled", true));
        String user = "users/" + firstId("users?exact=true&username=" + EMAIL);
        // Somebody may have signed up with this address: only the printed password may open the staff area.
        // Setting it again would end the staff's sessions.
        if (grant("penstock", EMAIL, password).status() != 200) {
            call("PUT", user + "/reset-password", Map.of("type", "password", "value", password, "temporary", false))
                    .accepted();
        }
        add(user + "/role-mappings/realm", role);
    }

    private void signInAsAdministrator(String password) {
        JsonNode grant = grant("master", "admin", password).accepted();
        authorization =
                Map.of("Authorization", "Bearer " + grant.get("access_token").asText());
    }

    private Browser.Page grant(String realm, String user, String password) {
        return browser.submit(
                keycloak.resolve("/realms/" + realm + "/protocol/openid-connect/token"),
                Map.of("grant_type", "password", "client_id", "admin-cli", "username", user, "password", password));
    }

    /** 409 means that it exists. */
    private void add(String path, Object body) {
        Browser.Page answer = call("POST", path, body);
        if (answer.status() != 409) {
            answer.accepted();
        }
    }

    private String firstId(String path) {
        return get(path).at("/0/id").asText();
    }

    private JsonNode get(String path) {
        return call("GET", path, null).accepted();
    }

    private Browser.Page call(String method, String path, Object body) {
        return browser.call(method, keycloak.resolve("/admin/realms/penstock/" + path), body, authorization);
    }
}
