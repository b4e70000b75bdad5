package io.penstock.controlplane.people.identity;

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

/** Posts forms to the OpenID Connect endpoints of a realm, as one client. */
record ClientForms(HttpClient http, String realmUrl, String clientId) {
    HttpResponse<String> post(String endpoint, String secret, Map<String, String> fields, Duration timeout)
            throws IOException {
        StringBuilder form = new StringBuilder("client_id=" + encode(clientId) + "&client_secret=" + encode(secret));
        fields.forEach(
                (name, value) -> form.append('&').append(name).append('=').append(encode(value)));
        HttpRequest request = HttpRequest.newBuilder(URI.create(realmUrl + "/protocol/openid-connect/" + endpoint))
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
