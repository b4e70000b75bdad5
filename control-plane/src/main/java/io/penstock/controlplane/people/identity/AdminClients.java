package io.penstock.controlplane.people.identity;

import io.penstock.support.tls.OutgoingTls;
import io.quarkus.keycloak.admin.client.common.runtime.KeycloakAdminClientConfig;
import jakarta.enterprise.context.RequestScoped;
import jakarta.enterprise.inject.Disposes;
import jakarta.enterprise.inject.Produces;
import jakarta.inject.Singleton;
import java.net.http.HttpClient;
import java.util.Objects;
import java.util.Optional;
import org.eclipse.microprofile.config.inject.ConfigProperty;
import org.keycloak.admin.client.Keycloak;
import org.keycloak.admin.client.KeycloakBuilder;

/** Replaces Quarkus' admin client, which also lasts for one request, by one with the secret that Keycloak accepts. */
@Singleton
class AdminClients {
    private final KeycloakAdminClientConfig config;
    private final String serverUrl;
    private final ClientSecret secret;
    private Shared shared;

    private record Shared(String secret, Keycloak client) {}

    AdminClients(
            KeycloakAdminClientConfig config,
            OutgoingTls tls,
            @ConfigProperty(name = "penstock.keycloak.admin-secret-alternate") Optional<String> alternate) {
        this.config = config;
        this.serverUrl = config.serverUrl().orElseThrow();
        ClientForms forms = new ClientForms(
                HttpClient.newBuilder().sslContext(tls.sslContext()).build(),
                serverUrl.replaceFirst("/$", "") + "/realms/" + config.realm(),
                config.clientId());
        this.secret = new ClientSecret(forms, config.clientSecret().orElse(null), alternate);
    }

    @Produces
    @RequestScoped
    Keycloak open() {
        return open(secret.accepted());
    }

    /** One client that keeps its token and connections, until Keycloak accepts another secret. Do not close it. */
    Keycloak shared() {
        String accepted = secret.accepted();
        synchronized (this) {
            if (shared == null || !Objects.equals(shared.secret(), accepted)) {
                if (shared != null) {
                    shared.client().close();
                }
                shared = new Shared(accepted, open(accepted));
            }
            return shared.client();
        }
    }

    private Keycloak open(String clientSecret) {
        return KeycloakBuilder.builder()
                .serverUrl(serverUrl)
                .realm(config.realm())
                .clientId(config.clientId())
                .clientSecret(clientSecret)
                .grantType(config.grantType().asString())
                .username(config.username().orElse(null))
                .password(config.password().orElse(null))
                .scope(config.scope().orElse(null))
                .build();
    }

    void close(@Disposes Keycloak client) {
        client.close();
    }
}
