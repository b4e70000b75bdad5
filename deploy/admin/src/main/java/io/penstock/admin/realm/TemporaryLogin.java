package io.penstock.admin.realm;

import jakarta.ws.rs.core.Response;
import java.util.List;
import java.util.UUID;
import javax.net.ssl.SSLContext;
import org.keycloak.admin.client.CreatedResponseUtil;
import org.keycloak.representations.idm.CredentialRepresentation;
import org.keycloak.representations.idm.UserRepresentation;

/** A user of the realm without roles. Only this process knows its password, and its address can get no mail. */
public final class TemporaryLogin implements AutoCloseable {
    private static final String REALM = "penstock";

    private final String email = "check-" + UUID.randomUUID().toString().substring(0, 8) + "@penstock.invalid";
    /** The prefix satisfies policies that demand each kind of character. */
    private final String password = "Aa1!" + UUID.randomUUID();

    private final AdminApi api;
    private String id;

    /** @param clientSecret of the control plane's client, which may manage users */
    public TemporaryLogin(SSLContext tls, String keycloakUrl, String clientSecret) {
        this.api = new AdminApi(
                tls,
                Addresses.keycloak(keycloakUrl),
                new AdminApi.Login(REALM, AdminApi.CONTROL_PLANE, null, clientSecret));
    }

    public String email() {
        return email;
    }

    public String password() {
        return password;
    }

    public void create() {
        var credential = new CredentialRepresentation();
        credential.setType(CredentialRepresentation.PASSWORD);
        credential.setValue(password);
        var user = new UserRepresentation();
        user.setUsername(email);
        user.setEmail(email);
        user.setEmailVerified(true);
        user.setEnabled(true);
        user.setCredentials(List.of(credential));
        api.call(keycloak -> {
            try (Response created = keycloak.realm(REALM).users().create(user)) {
                id = CreatedResponseUtil.getCreatedId(created);
            }
        });
    }

    public void delete() {
        api.call(keycloak -> keycloak.realm(REALM).users().get(id).remove());
    }

    @Override
    public void close() {
        api.close();
    }
}
