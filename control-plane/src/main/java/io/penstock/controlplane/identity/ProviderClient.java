package io.penstock.controlplane.identity;

import io.penstock.support.tls.OutgoingTls;
import jakarta.inject.Singleton;
import java.io.IOException;
import java.io.InterruptedIOException;
import java.net.URI;
import java.net.URLEncoder;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.Map;
import java.util.Optional;
import org.eclipse.microprofile.config.inject.ConfigProperty;

/** Posts forms to the identity provider's OpenID Connect endpoints as the console's client. Thread-safe. */
@Singleton
class ProviderClient {
    private static final Duration CONNECT_TIMEOUT = Duration.ofSeconds(3);

    private final HttpClient http;
    private final String serverUrl;
    private final ClientSecret secret;

    ProviderClient(
            OutgoingTls tls,
            @ConfigProperty(name = "quarkus.oidc.auth-server-url") String serverUrl,
            @ConfigProperty(name = "quarkus.oidc.client-id") String clientId,
            @ConfigProperty(name = "quarkus.oidc.credentials.secret") String clientSecret,
            @ConfigProperty(name = "penstock.keycloak.console-secret-alternate") Optional<String> alternate) {
        this.http = HttpClient.newBuilder()
                .connectTimeout(CONNECT_TIMEOUT)
                .sslContext(tls.sslContext())
                .build();
        this.serverUrl = serverUrl;
        this.secret = new ClientSecret(http, serverUrl, clientId, clientSecret, alternate);
    }

    ClientSecret secret() {
        return secret;
    }

    HttpResponse<String> post(String endpoint, Map<String, String> fields, Duration timeout) throws IOException {
        StringBuilder form = new StringBuilder(
                "client_id=" + encode(secret.clientId()) + "&client_secret=" + encode(secret.accepted()));
        fields.forEach(
                (name, value) -> form.append('&').append(name).append('=').append(encode(value)));
        HttpRequest request = HttpRequest.newBuilder(URI.create(serverUrl + "/protocol/openid-connect/" + endpoint))
                .timeout(timeout)
                .header("Content-Type", "application/x-www-form-urlencoded")
                .POST(HttpRequest.BodyPublishers.ofString(form.toString()))
                .build();
        try {
            return http.send(request, HttpResponse.BodyHandlers.ofString());
        } catch (InterruptedException interrupted) {
            Thread.currentThread().interrupt();
            throw new InterruptedIOException("interrupted while waiting for the identity provider");
        }
    }

    private static String encode(String value) {
        return URLEncoder.encode(value, StandardCharsets.UTF_8);
    }
}
