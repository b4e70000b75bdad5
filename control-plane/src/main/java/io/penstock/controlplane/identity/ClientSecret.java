package io.penstock.controlplane.identity;

import java.io.IOException;
import java.net.URI;
import java.net.URLEncoder;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.Optional;
import org.jboss.logging.Logger;

/** The secret of one Keycloak client. While an alternate is set, each use first asks Keycloak which one it accepts. Thread-safe. */
final class ClientSecret {
    private static final Logger LOG = Logger.getLogger(ClientSecret.class);
    private static final Duration TIMEOUT = Duration.ofSeconds(3);

    private final HttpClient http;
    private final String realmUrl;
    private final String clientId;
    private final String secret;
    private final Optional<String> alternate;
    private volatile boolean alternateInUse;

    ClientSecret(HttpClient http, String realmUrl, String clientId, String secret, Optional<String> alternate) {
        this.http = http;
        this.realmUrl = realmUrl;
        this.clientId = clientId;
        this.secret = secret;
        this.alternate = alternate.filter(value -> !value.isBlank());
    }

    String clientId() {
        return clientId;
    }

    boolean hasAlternate() {
        return alternate.isPresent();
    }

    /** May block. If Keycloak is away or refuses both secrets, the last choice stays, and the caller's own request fails. */
    String accepted() {
        boolean last = alternateInUse;
        try {
            if (hasAlternate() && status(value(last)) == 401 && status(value(!last)) == 200) {
                alternateInUse = !last;
                LOG.infof("Keycloak now accepts the %s secret of %s", last ? "main" : "alternate", clientId);
                return value(!last);
            }
        } catch (IOException away) {
            LOG.debugf("Keycloak did not say which secret of %s it accepts: %s", clientId, away.toString());
        } catch (InterruptedException interrupted) {
            Thread.currentThread().interrupt();
        }
        return value(last);
    }

    private String value(boolean ofAlternate) {
        return ofAlternate ? alternate.orElseThrow() : secret;
    }

    /** Revoking a token that does not exist changes nothing. It answers 200, or 401 for a wrong secret (RFC 7009). */
    private int status(String candidate) throws IOException, InterruptedException {
        String form = "token=none&client_id=" + URLEncoder.encode(clientId, StandardCharsets.UTF_8) + "&client_secret="
                + URLEncoder.encode(candidate, StandardCharsets.UTF_8);
        HttpRequest request = HttpRequest.newBuilder(URI.create(realmUrl + "/protocol/openid-connect/revoke"))
                .timeout(TIMEOUT)
                .header("Content-Type", "application/x-www-form-urlencoded")
                .POST(HttpRequest.BodyPublishers.ofString(form))
                .build();
        return http.send(request, HttpResponse.BodyHandlers.discarding()).statusCode();
    }
}
