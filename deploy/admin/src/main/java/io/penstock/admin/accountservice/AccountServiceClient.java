package io.penstock.admin.accountservice;

import com.fasterxml.jackson.databind.JsonNode;
import io.penstock.admin.support.AdminException;
import io.penstock.admin.support.Json;
import io.penstock.admin.support.Pause;
import io.penstock.statement.Statement;
import io.penstock.statement.StatementSecret;
import io.penstock.statement.StatementSigner;
import io.penstock.support.tls.OutgoingTls;
import java.io.IOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.UUID;

/** Sends a request to one replica after another until one serves it. Every route must be safe to repeat. Thread-safe. */
public final class AccountServiceClient {
    private static final String BASE = "/internal/v1";
    private static final Duration PATIENCE = Duration.ofSeconds(30);
    private static final Duration CONNECT_TIMEOUT = Duration.ofSeconds(4);
    private static final Duration ANSWER_TIMEOUT = Duration.ofSeconds(70);
    private static final Duration PAUSE = Duration.ofSeconds(1);
    private static final Set<Integer> PASSING = Set.of(0, 429, 502, 503, 504);

    private final List<URI> urls;
    private final Optional<StatementSigner> signer;
    private final Duration patience;
    private final Duration answerTimeout;
    private final HttpClient http;
    private volatile int current;

    public AccountServiceClient(List<URI> urls, Optional<Path> caFile, String base64Secret) {
        this(urls, caFile, Optional.of(signer(base64Secret)), PATIENCE, ANSWER_TIMEOUT);
    }

    private AccountServiceClient(
            List<URI> urls,
            Optional<Path> caFile,
            Optional<StatementSigner> signer,
            Duration patience,
            Duration answerTimeout) {
        this.urls = List.copyOf(urls);
        this.signer = signer;
        this.patience = patience;
        this.answerTimeout = answerTimeout;
        try {
            this.http = HttpClient.newBuilder()
                    .version(HttpClient.Version.HTTP_1_1)
                    .connectTimeout(CONNECT_TIMEOUT)
                    .sslContext(OutgoingTls.of(caFile).sslContext())
                    .build();
        } catch (IllegalArgumentException e) {
            throw new AdminException(e.getMessage(), e);
        }
    }

    /** A client for the public routes, which asks each replica once. */
    public static AccountServiceClient anonymous(List<URI> urls, Optional<Path> caFile) {
        return new AccountServiceClient(urls, caFile, Optional.empty(), Duration.ZERO, CONNECT_TIMEOUT);
    }

    private static StatementSigner signer(String base64Secret) {
        try {
            return new StatementSigner("operator", StatementSecret.parse("operator-secret", base64Secret));
        } catch (IllegalArgumentException e) {
            throw new AdminException(e.getMessage(), e);
        }
    }

    /** @param path below {@code /internal/v1}, with its query */
    public JsonNode get(String path) throws AccountServiceException {
        return call("GET", path, new byte[0]);
    }

    public JsonNode post(String path, Object body) throws AccountServiceException {
        return call("POST", path, Json.bytes(body));
    }

    private JsonNode call(String method, String path, byte[] body) throws AccountServiceException {
        long deadline = System.nanoTime() + patience.toNanos();
        int first = current;
        for (int attempt = 1; ; attempt++) {
            int replica = (first + attempt - 1) % urls.size();
            try {
                JsonNode answer = send(urls.get(replica), method, BASE + path, body);
                current = replica;
                return answer;
            } catch (AccountServiceException e) {
                boolean allAsked = attempt % urls.size() == 0;
                if (!PASSING.contains(e.status()) || (allAsked && System.nanoTime() - deadline >= 0)) {
                    throw e;
                }
                if (allAsked) {
                    Pause.of(PAUSE);
                }
            }
        }
    }

    private JsonNode send(URI url, String method, String path, byte[] body) throws AccountServiceException {
        HttpRequest.Builder request = HttpRequest.newBuilder(url.resolve(path))
                .timeout(answerTimeout)
                .header("Content-Type", "application/json")
                .method(method, HttpRequest.BodyPublishers.ofByteArray(body));
        Statement statement = new Statement(
                "operator:" + System.getProperty("user.name"),
                "admin",
                UUID.randomUUID().toString());
        signer.ifPresent(
                one -> request.header(StatementSigner.HEADER, one.sign(statement, method, path, body, Instant.now())));
        HttpResponse<byte[]> response;
        try {
            response = http.send(request.build(), HttpResponse.BodyHandlers.ofByteArray());
        } catch (IOException e) {
            throw new AccountServiceException(0, "", "account-service at " + url + ": " + AdminException.reason(e));
        } catch (InterruptedException e) {
            throw AdminException.interrupted(e);
        }
        JsonNode answer = parse(response.body());
        if (response.statusCode() / 100 == 2 && (answer.isObject() || response.body().length == 0)) {
            return answer;
        }
        String code = answer.path("code").asText("");
        String detail = code.equals("statement_invalid")
                ? answer.path("detail").asText() + "; is operator-secret its penstock.statement.operator-secret?"
                : answer.path("detail").asText("the answer is not one of account-service");
        throw new AccountServiceException(
                response.statusCode(),
                code,
                "account-service at %s answers %d: %s".formatted(url, response.statusCode(), detail));
    }

    private static JsonNode parse(byte[] body) {
        try {
            return Json.MAPPER.readTree(body);
        } catch (IOException _) {
            return Json.MAPPER.missingNode();
        }
    }
}
