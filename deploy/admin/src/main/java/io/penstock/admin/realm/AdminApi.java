package io.penstock.admin.realm;

import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.databind.JsonNode;
import io.penstock.admin.support.AdminException;
import io.penstock.admin.support.Json;
import java.io.IOException;
import java.net.URI;
import java.net.URLEncoder;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.locks.LockSupport;
import java.util.function.Consumer;
import java.util.stream.Collectors;
import javax.net.ssl.SSLHandshakeException;

/** Calls Keycloak's admin API. Paths are below {@code /admin}. For one thread. */
final class AdminApi {
    /** The client with which the control plane calls the admin API. */
    static final String CONTROL_PLANE = "penstock-control-plane";

    /** Keycloak 26.8.2 and later refuse a token without this client scope. Earlier versions do not have the scope. */
    static final String SCOPE = "kc-admin-api";

    private static final Duration CALL_LIMIT = Duration.ofMinutes(2);
    private static final Duration RETRY_GAP = Duration.ofSeconds(1);
    private static final int SHOWN_CHARACTERS = 300;

    private final HttpClient http;
    private final String url;
    private final String loginRealm;
    private final Map<String, String> grant;
    private String token;

    AdminApi(HttpClient http, String url, String loginRealm, Map<String, String> grant) {
        this.http = http;
        this.url = url;
        this.loginRealm = loginRealm;
        this.grant = grant;
    }

    /** Signs in, and waits for a Keycloak that is still starting. */
    void await(Duration patience, Consumer<String> report) {
        long end = System.nanoTime() + patience.toNanos();
        for (boolean first = true; ; first = false) {
            try {
                signIn();
                return;
            } catch (SSLHandshakeException e) {
                throw new AdminException(
                        "the TLS handshake with " + url + " failed; is --ca right? " + AdminException.reason(e), e);
            } catch (IOException e) {
                if (System.nanoTime() - end >= 0) {
                    throw unreachable(e);
                }
                if (first) {
                    report.accept("Waiting for Keycloak at " + url + ": " + AdminException.reason(e));
                }
                LockSupport.parkNanos(RETRY_GAP.toNanos());
            }
        }
    }

    boolean hasLoginTheme(String name) {
        return get("/serverinfo").at("/themes/login").findValuesAsText("name").contains(name);
    }

    JsonNode get(String path) {
        return json(accepted(call("GET", path, null)));
    }

    /** Empty for 404. */
    Optional<JsonNode> find(String path) {
        HttpResponse<String> answer = call("GET", path, null);
        return answer.statusCode() == 404 ? Optional.empty() : Optional.of(json(accepted(answer)));
    }

    /** Returns the id of what was created, if Keycloak names one. */
    String post(String path, Object body) {
        String location = accepted(call("POST", path, body))
                .headers()
                .firstValue("Location")
                .orElse("");
        return location.substring(location.lastIndexOf('/') + 1);
    }

    void put(String path, Object body) {
        accepted(call("PUT", path, body));
    }

    void delete(String path) {
        accepted(call("DELETE", path, null));
    }

    /** A token lasts a minute, and lacks the rights for a realm that was made after it, so a refusal gets one more try. */
    private HttpResponse<String> call(String method, String path, Object body) {
        try {
            HttpResponse<String> answer = send(request(method, path, body));
            if (answer.statusCode() != 401 && answer.statusCode() != 403) {
                return answer;
            }
            signIn();
            answer = send(request(method, path, body));
            if (answer.statusCode() == 401) {
                throw newTokenRefused();
            }
            return answer;
        } catch (IOException e) {
            throw unreachable(e);
        }
    }

    private AdminException newTokenRefused() {
        String client = grant.get("client_id");
        String remedy = CONTROL_PLANE.equals(client)
                ? "Run penstock-admin realm apply or helm upgrade, which adds it."
                : "Add it in the realm " + loginRealm + ", under Clients > " + client + " > Client scopes.";
        return new AdminException("Keycloak issues a token to the client " + client
                + ", but its admin API refuses that token with 401. Since Keycloak 26.8.2, the client needs " + SCOPE
                + " as a default client scope. " + remedy);
    }

    private HttpRequest.Builder request(String method, String path, Object body) {
        return HttpRequest.newBuilder(URI.create(url + "/admin" + path))
                .header("Authorization", "Bearer " + token)
                .header("Content-Type", "application/json")
                .method(
                        method,
                        body == null
                                ? HttpRequest.BodyPublishers.noBody()
                                : HttpRequest.BodyPublishers.ofByteArray(Json.bytes(body)));
    }

    private void signIn() throws IOException {
        String form = grant.entrySet().stream()
                .map(field -> field.getKey() + "=" + URLEncoder.encode(field.getValue(), StandardCharsets.UTF_8))
                .collect(Collectors.joining("&"));
        HttpResponse<String> answer = send(
                HttpRequest.newBuilder(URI.create(url + "/realms/" + loginRealm + "/protocol/openid-connect/token"))
                        .header("Content-Type", "application/x-www-form-urlencoded")
                        .POST(HttpRequest.BodyPublishers.ofString(form)));
        if (answer.statusCode() >= 500) {
            throw new IOException("status " + answer.statusCode());
        }
        if (answer.statusCode() == 400 || answer.statusCode() == 401) {
            throw new AdminException("Keycloak refuses the credentials of "
                    + grant.getOrDefault("username", grant.get("client_id")) + ": " + shown(answer));
        }
        token = json(accepted(answer)).path("access_token").asText();
    }

    private HttpResponse<String> send(HttpRequest.Builder request) throws IOException {
        try {
            return http.send(request.timeout(CALL_LIMIT).build(), HttpResponse.BodyHandlers.ofString());
        } catch (InterruptedException e) {
            throw AdminException.interrupted(e);
        }
    }

    private AdminException unreachable(IOException cause) {
        return new AdminException("Keycloak does not answer at " + url + ": " + AdminException.reason(cause), cause);
    }

    private static HttpResponse<String> accepted(HttpResponse<String> answer) {
        if (answer.statusCode() >= 300) {
            throw new AdminException("Keycloak answered " + answer.request().method() + " "
                    + answer.uri().getPath() + " with " + answer.statusCode() + ": " + shown(answer));
        }
        return answer;
    }

    private static JsonNode json(HttpResponse<String> answer) {
        try {
            return Json.MAPPER.readTree(answer.body());
        } catch (JsonProcessingException e) {
            throw new AdminException(answer.uri() + " does not answer with JSON; is --url Keycloak's address?", e);
        }
    }

    private static String shown(HttpResponse<String> answer) {
        String body = answer.body().strip().replaceAll("\\s+", " ");
        return body.substring(0, Math.min(body.length(), SHOWN_CHARACTERS));
    }
}
