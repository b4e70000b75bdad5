package io.penstock.admin.realm;

import java.net.http.HttpClient;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.UUID;

/** A user of the realm without roles. Only this process knows its password, and its address can get no mail. */
public final class TemporaryLogin {
    private static final String REALM = "penstock";
    private static final String USERS = "/realms/" + REALM + "/users";

    private final String email = "check-" + UUID.randomUUID().toString().substring(0, 8) + "@penstock.invalid";
    /** The prefix satisfies policies that demand each kind of character. */
    private final String password = "Aa1!" + UUID.randomUUID();

    private final AdminApi api;
    private String id;

    /** @param clientSecret of the control plane's client, which may manage users */
    public TemporaryLogin(HttpClient http, String keycloakUrl, String clientSecret) {
        Map<String, String> grant = Map.of(
                "grant_type", "client_credentials", "client_id", AdminApi.CONTROL_PLANE, "client_secret", clientSecret);
        this.api = new AdminApi(http, Addresses.keycloak(keycloakUrl), REALM, grant);
    }

    public String email() {
        return email;
    }

    public String password() {
        return password;
    }

    public void create() {
        api.await(Duration.ZERO, _ -> {});
        List<?> credentials = List.of(Map.of("type", "password", "value", password));
        id = api.post(
                USERS,
                Map.of(
                        "username",
                        email,
                        "email",
                        email,
                        "emailVerified",
                        true,
                        "enabled",
                        true,
                        "credentials",
                        credentials));
    }

    public void delete() {
        api.delete(USERS + "/" + id);
    }
}
