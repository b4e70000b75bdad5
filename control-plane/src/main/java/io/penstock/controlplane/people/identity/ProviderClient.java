package io.penstock.controlplane.people.identity;

import io.penstock.support.tls.OutgoingTls;
import jakarta.inject.Singleton;
import java.io.IOException;
import java.net.http.HttpClient;
import java.net.http.HttpResponse;
import java.time.Duration;
import java.util.Map;
import java.util.Optional;
import org.eclipse.microprofile.config.inject.ConfigProperty;

/** Posts forms to the identity provider's OpenID Connect endpoints as the console's client. Thread-safe. */
@Singleton
class ProviderClient {
    private static final Duration CONNECT_TIMEOUT = Duration.ofSeconds(3);

    private final ClientForms forms;
    private final ClientSecret secret;

    ProviderClient(
            OutgoingTls tls,
            @ConfigProperty(name = "quarkus.oidc.auth-server-url") String serverUrl,
            @ConfigProperty(name = "quarkus.oidc.client-id") String clientId,
            @ConfigProperty(name = "quarkus.oidc.credentials.secret") String clientSecret,
            @ConfigProperty(name = "penstock.keycloak.console-secret-alternate") Optional<String> alternate) {
        HttpClient http = HttpClient.newBuilder()
                .connectTimeout(CONNECT_TIMEOUT)
                .sslContext(tls.sslContext())
                .build();
        this.forms = new ClientForms(http, serverUrl, clientId);
        this.secret = new ClientSecret(forms, clientSecret, alternate);
    }

    ClientSecret secret() {
        return secret;
    }

    HttpResponse<String> post(String endpoint, Map<String, String> fields, Duration timeout) throws IOException {
        return forms.post(endpoint, secret.accepted(), fields, timeout);
    }
}
