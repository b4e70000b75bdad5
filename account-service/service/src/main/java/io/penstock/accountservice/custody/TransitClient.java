package io.penstock.accountservice.custody;

import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import io.penstock.accountservice.config.ServiceConfig;
import java.io.IOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.net.http.HttpTimeoutException;
import java.nio.file.Files;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import org.jboss.logging.Logger;

/** Calls Vault or OpenBao over HTTP, and keeps its token alive. Thread-safe. */
final class TransitClient {
    static final Duration TIMEOUT = Duration.ofSeconds(4);

    private static final Logger LOG = Logger.getLogger(TransitClient.class);
    private static final ObjectMapper JSON = new ObjectMapper();
    private static final Duration PAUSE_AFTER_REFUSED_RENEWAL = Duration.ofHours(1);

    private final ServiceConfig.Transit settings;
    private final String base;
    private final HttpClient http;

    // Both guarded by this.
    private String renewedToken = "";
    private Instant nextRenewal = Instant.MIN;

    TransitClient(ServiceConfig.Transit settings, HttpClient http) {
        URI url = settings.url().orElseThrow();
        if (url.getHost() == null || !List.of("http", "https").contains(url.getScheme())) {
            throw new IllegalArgumentException(
                    "penstock.keystore.transit.url must be like https://vault.example.com:8200, it is " + url);
        }
        if (settings.token().isPresent() == settings.tokenFile().isPresent()) {
            throw new IllegalArgumentException(
                    "set one of penstock.keystore.transit.token and penstock.keystore.transit.token-file");
        }
        this.settings = settings;
        this.base = url.toString().replaceFirst("/+$", "");
        this.http = http;
    }

    /** Throws {@link VaultAwayException} unless the request itself is at fault. */
    JsonNode post(String path, Map<String, String> body) {
        HttpResponse<String> response = send(path, body);
        JsonNode answer = parse(response.body());
        if (response.statusCode() == 200) {
            return answer;
        }
        String message =
                "Vault at %s answers %s with %d: %s".formatted(base, path, response.statusCode(), errors(answer));
        throw response.statusCode() == 400 ? new VaultException(message) : new VaultAwayException(message, null);
    }

    /** Renews the token when half of its time has passed. */
    synchronized void renewIfDue(Instant now) {
        String token = token();
        if (token.equals(renewedToken) && now.isBefore(nextRenewal)) {
            return;
        }
        HttpResponse<String> response = send("auth/token/renew-self", Map.of());
        JsonNode answer = parse(response.body());
        if (response.statusCode() == 200) {
            nextRenewal = now.plusSeconds(answer.at("/auth/lease_duration").asLong() / 2);
            if (!token.equals(renewedToken) && !answer.at("/auth/orphan").asBoolean(true)) {
                LOG.warn("the token for Vault has a parent and is revoked when that expires:"
                        + " replace it with one from \"vault token create -orphan\"");
            }
        } else if (response.statusCode() == 400 || response.statusCode() == 403) {
            LOG.infof("Vault does not renew the token: %s", errors(answer));
            nextRenewal = now.plus(PAUSE_AFTER_REFUSED_RENEWAL);
        } else {
            return;
        }
        renewedToken = token;
    }

    private HttpResponse<String> send(String path, Map<String, String> body) {
        HttpRequest.Builder request = HttpRequest.newBuilder(URI.create(base + "/v1/" + path))
                .timeout(TIMEOUT)
                .header("X-Vault-Token", token())
                .header("X-Vault-Request", "true")
                .POST(HttpRequest.BodyPublishers.ofString(JSON.valueToTree(body).toString()));
        settings.namespace().ifPresent(namespace -> request.header("X-Vault-Namespace", namespace));
        try {
            try {
                return http.send(request.build(), HttpResponse.BodyHandlers.ofString());
            } catch (HttpTimeoutException e) {
                throw e;
            } catch (IOException _) {
                // Vault may have closed a pooled connection. Every call is safe to repeat.
                return http.send(request.build(), HttpResponse.BodyHandlers.ofString());
            }
        } catch (IOException e) {
            throw new VaultAwayException("Vault at " + base + " cannot be reached: " + e, e);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new VaultAwayException("interrupted while waiting for Vault at " + base, e);
        }
    }

    private String token() {
        String token;
        try {
            token = settings.token().isPresent()
                    ? settings.token().get().strip()
                    : Files.readString(settings.tokenFile().orElseThrow()).strip();
        } catch (IOException e) {
            throw new VaultAwayException("penstock.keystore.transit.token-file cannot be read: " + e, e);
        }
        // The HTTP client would quote a malformed value in its error.
        if (!token.matches("[!-~]+")) {
            throw new VaultAwayException("the token for Vault is empty or is not one word", null);
        }
        return token;
    }

    private static String errors(JsonNode answer) {
        return answer.path("errors")
                .valueStream()
                .map(error -> error.asText().strip().replaceAll("\\s+", " "))
                .collect(Collectors.joining("; "));
    }

    private static JsonNode parse(String body) {
        try {
            return JSON.readTree(body);
        } catch (JsonProcessingException _) {
            return JSON.missingNode();
        }
    }
}
