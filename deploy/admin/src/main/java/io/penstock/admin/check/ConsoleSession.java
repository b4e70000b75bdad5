package io.penstock.admin.check;

import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.databind.JsonNode;
import io.penstock.admin.support.AdminException;
import io.penstock.admin.support.Json;
import java.io.IOException;
import java.net.InetAddress;
import java.net.URI;
import java.net.URLEncoder;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpRequest.BodyPublishers;
import java.net.http.HttpResponse;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.HashMap;
import java.util.Map;
import java.util.UUID;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** Signs in through Keycloak's form as a browser does, and calls the REST API with that session. For one thread. */
final class ConsoleSession {
    private static final Pattern FORM = Pattern.compile("action=\"([^\"]*login-actions[^\"]*)\"");
    private static final Duration CALL_LIMIT = Duration.ofSeconds(40);
    private static final int MAX_REDIRECTS = 10;

    private final HttpClient http;
    private final URI origin;
    /** By site and name. The JDK's store would keep Secure cookies from a local stack. */
    private final Map<String, Map<String, String>> cookies = new HashMap<>();

    private String csrfToken = "";

    ConsoleSession(HttpClient http, URI origin) {
        this.http = http;
        this.origin = origin;
    }

    void signIn(String email, String password) {
        HttpResponse<String> page = follow(send(origin.resolve("/auth/login?redirect=/"), HttpRequest.newBuilder()));
        Matcher form = FORM.matcher(page.body());
        if (!form.find()) {
            throw new AdminException(shown(page.uri()) + " has no sign-in form");
        }
        String fields = "username=" + URLEncoder.encode(email, StandardCharsets.UTF_8) + "&password="
                + URLEncoder.encode(password, StandardCharsets.UTF_8);
        HttpResponse<String> landing = follow(send(
                page.uri().resolve(form.group(1).replace("&amp;", "&")),
                HttpRequest.newBuilder()
                        .header("Content-Type", "application/x-www-form-urlencoded")
                        .POST(BodyPublishers.ofString(fields))));
        if (FORM.matcher(landing.body()).find()) {
            throw new AdminException("Keycloak asks for more than the password at " + shown(landing.uri()));
        }
        csrfToken = get("/v1/me").path("csrf_token").asText();
    }

    JsonNode get(String path) {
        return call(path, HttpRequest.newBuilder());
    }

    JsonNode post(String path, Map<String, ?> body) {
        return call(
                path,
                change().header("Content-Type", "application/json")
                        .header("Idempotency-Key", UUID.randomUUID().toString())
                        .POST(BodyPublishers.ofByteArray(Json.bytes(body))));
    }

    void delete(String path) {
        call(path, change().header("If-Match", "*").DELETE());
    }

    private HttpRequest.Builder change() {
        return HttpRequest.newBuilder().header("Origin", origin.toString()).header("X-CSRF-Token", csrfToken);
    }

    private JsonNode call(String path, HttpRequest.Builder request) {
        HttpResponse<String> answer = send(origin.resolve(path), request);
        try {
            return Json.MAPPER.readTree(answer.body());
        } catch (JsonProcessingException e) {
            throw new AdminException(shown(answer.uri()) + " does not answer with JSON", e);
        }
    }

    private HttpResponse<String> follow(HttpResponse<String> first) {
        HttpResponse<String> answer = first;
        for (int hop = 0; answer.statusCode() / 100 == 3; hop++) {
            if (hop == MAX_REDIRECTS) {
                throw new AdminException(shown(first.uri()) + " redirects without end");
            }
            String location = answer.headers().firstValue("Location").orElse("");
            answer = send(answer.uri().resolve(location), HttpRequest.newBuilder());
        }
        return answer;
    }

    private HttpResponse<String> send(URI address, HttpRequest.Builder request) {
        Map<String, String> jar = cookies.computeIfAbsent(address.getAuthority(), _ -> new HashMap<>());
        if (!jar.isEmpty()) {
            request.header("Cookie", String.join("; ", jar.values()));
        }
        HttpResponse<String> answer;
        try {
            // The HTTP client reports an unknown name without a message.
            var _ = InetAddress.getAllByName(address.getHost());
            answer = http.send(request.uri(address).timeout(CALL_LIMIT).build(), HttpResponse.BodyHandlers.ofString());
        } catch (IOException e) {
            throw new AdminException(shown(address) + ": " + AdminException.reason(e), e);
        } catch (InterruptedException e) {
            throw AdminException.interrupted(e);
        }
        for (String cookie : answer.headers().allValues("Set-Cookie")) {
            String pair = cookie.split(";", 2)[0];
            jar.put(pair.split("=", 2)[0], pair);
        }
        if (answer.statusCode() >= 400) {
            throw new AdminException(
                    (shown(address) + " answers " + answer.statusCode() + " " + detail(answer)).strip());
        }
        return answer;
    }

    private static String detail(HttpResponse<String> answer) {
        try {
            return Json.MAPPER.readTree(answer.body()).path("detail").asText();
        } catch (JsonProcessingException _) {
            return "";
        }
    }

    /** The query may hold a sign-in code. */
    private static String shown(URI address) {
        return address.toString().split("\\?", 2)[0];
    }
}
