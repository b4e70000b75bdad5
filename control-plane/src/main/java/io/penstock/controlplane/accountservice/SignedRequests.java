package io.penstock.controlplane.accountservice;

import io.penstock.controlplane.problem.ErrorCode;
import io.penstock.controlplane.problem.ProblemException;
import io.penstock.statement.Statement;
import io.penstock.statement.StatementSecret;
import io.penstock.statement.StatementSigner;
import java.io.IOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.net.http.HttpTimeoutException;
import java.time.Clock;
import java.time.Duration;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;

/** Sends requests with a signed statement to the internal API of account-service or billing. Thread-safe. */
public final class SignedRequests {
    private static final String BASE = "/internal/v1";
    private static final Duration CONNECT = Duration.ofSeconds(2);

    private final HttpClient http = HttpClient.newBuilder()
            .version(HttpClient.Version.HTTP_1_1)
            .connectTimeout(CONNECT)
            .build();
    private final URI url;
    private final StatementSigner signer;
    private final Clock clock;

    public SignedRequests(URI url, StatementSecret secret, Clock clock) {
        this.url = url;
        this.signer = new StatementSigner("control-plane", secret);
        this.clock = clock;
    }

    /**
     * Blocks until the whole answer has arrived or {@code timeout} has passed. {@code target} is the encoded path and query below the
     * API's base; {@code body} is JSON or null.
     */
    public HttpResponse<byte[]> send(
            AccountService.Reason why,
            String method,
            String target,
            Map<String, String> headers,
            byte[] body,
            Duration timeout)
            throws IOException {
        URI uri = url.resolve(BASE + target);
        byte[] signed = body == null ? new byte[0] : body;
        Statement statement = new Statement(why.principal(), why.action(), why.requestId());
        HttpRequest.Builder request = HttpRequest.newBuilder(uri)
                .header("X-Request-Id", why.requestId())
                .header(
                        StatementSigner.HEADER,
                        signer.sign(statement, method, uri.getRawPath(), signed, clock.instant()));
        headers.forEach(request::header);
        if (body == null) {
            request.method(method, HttpRequest.BodyPublishers.noBody());
        } else {
            request.method(method, HttpRequest.BodyPublishers.ofByteArray(body))
                    .header("Content-Type", "application/json");
        }
        // The timeout of a request ends with the answer's headers; waiting on the future bounds the body too.
        CompletableFuture<HttpResponse<byte[]>> answer =
                http.sendAsync(request.build(), HttpResponse.BodyHandlers.ofByteArray());
        try {
            return answer.get(timeout.toMillis(), TimeUnit.MILLISECONDS);
        } catch (ExecutionException failed) {
            throw new IOException(failed.getCause());
        } catch (TimeoutException late) {
            answer.cancel(true);
            throw new HttpTimeoutException("no answer within " + timeout.toMillis() + " ms");
        } catch (InterruptedException interrupted) {
            answer.cancel(true);
            Thread.currentThread().interrupt();
            throw ProblemException.of(ErrorCode.UNAVAILABLE, "The call was interrupted.");
        }
    }
}
