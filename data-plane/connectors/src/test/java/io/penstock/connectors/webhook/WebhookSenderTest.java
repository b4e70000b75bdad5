package io.penstock.connectors.webhook;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.sun.net.httpserver.Headers;
import com.sun.net.httpserver.HttpServer;
import io.penstock.connectorapi.Cause;
import io.penstock.connectorapi.ConnectorSecrets;
import io.penstock.connectorapi.ConnectorType;
import io.penstock.connectorapi.Definition;
import io.penstock.connectors.spi.ConnectorContext;
import io.penstock.connectors.spi.ConnectorException;
import io.penstock.connectors.spi.Remote;
import io.penstock.connectors.stream.StreamReader;
import io.penstock.connectors.stream.TestingNats;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.security.GeneralSecurityException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Base64;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.stream.IntStream;
import javax.crypto.Mac;
import javax.crypto.spec.SecretKeySpec;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** What is posted, and what each answer of the endpoint leads to. */
class WebhookSenderTest {
    private static final byte[] KEY = "0123456789abcdef0123456789abcdef".getBytes(UTF_8);
    private static final byte[] SECOND_KEY = "fedcba9876543210fedcba9876543210".getBytes(UTF_8);

    private final TestingNats nats = new TestingNats();
    private final List<Request> requests = new CopyOnWriteArrayList<>();
    private final Queue<Integer> statuses = new ConcurrentLinkedQueue<>();
    private HttpServer server;
    private String contentType;
    private WebhookSender sender;

    @AutoClose
    private Endpoint endpoint;

    @AutoClose
    private StreamReader reader;

    private record Request(String line, Headers headers, String body) {}

    @BeforeEach
    void serve() throws IOException {
        server = HttpServer.create(new InetSocketAddress(InetAddress.ofLiteral("127.0.0.1"), 0), 0);
        server.createContext("/", exchange -> {
            requests.add(new Request(
                    exchange.getRequestMethod() + " " + exchange.getRequestURI(),
                    exchange.getRequestHeaders(),
                    new String(exchange.getRequestBody().readAllBytes(), UTF_8)));
            exchange.getResponseHeaders().add("Retry-After", "7");
            exchange.getResponseHeaders().add("Location", "/elsewhere");
            exchange.sendResponseHeaders(Objects.requireNonNullElse(statuses.poll(), 204), -1);
            exchange.close();
        });
        server.start();
    }

    @AfterEach
    void stop() {
        server.stop(0);
    }

    private String host() {
        return "peer.test:" + server.getAddress().getPort();
    }

    private Remote remote() {
        Base64.Encoder base64 = Base64.getEncoder();
        return nats.remote(
                ConnectorType.WEBHOOK_OUT,
                new Definition.Webhook("http://" + host(), 1, contentType),
                new ConnectorSecrets(
                        null,
                        null,
                        "Bearer token",
                        "http://" + host() + "/hook?a=b",
                        "whsec_" + base64.encodeToString(KEY),
                        "whsec_" + base64.encodeToString(SECOND_KEY)));
    }

    /** Sends what is stored, and one more message for each status. */
    private void send(List<Integer> answers) throws InterruptedException {
        answers.forEach(_ -> nats.store("a", "x"));
        statuses.addAll(answers);
        ConnectorContext context = nats.context(remote());
        endpoint = new Endpoint(context.remote());
        reader = StreamReader.open(context);
        sender = new WebhookSender(context, endpoint);
        sender.connect();
        sender.send(reader.pull(100, Duration.ZERO), reader);
    }

    private static String signature(byte[] key, String text) throws GeneralSecurityException {
        Mac mac = Mac.getInstance("HmacSHA256");
        mac.init(new SecretKeySpec(key, "HmacSHA256"));
        return "v1," + Base64.getEncoder().encodeToString(mac.doFinal(text.getBytes(UTF_8)));
    }

    @Test
    void signsWithBothSecretsAndPrefixesThePublishersHeaders() throws Exception {
        nats.store("a.50%", "body", "Authorization: forged", "webhook-id: forged", "City: Köln", "content-type: a/b");
        send(List.of());
        Request request = requests.getFirst();
        Headers headers = request.headers();
        String id = headers.getFirst("Penstock-Id");
        String signed = id + "." + headers.getFirst("webhook-timestamp") + ".body";
        assertThat(request.line() + " " + request.body()).isEqualTo("POST /hook?a=b body");
        assertThat(id).endsWith("-1");
        Map.of(
                        "Host", host(),
                        "Authorization", "Bearer token",
                        "Content-Type", "a/b",
                        "webhook-id", id,
                        "webhook-signature", signature(KEY, signed) + " " + signature(SECOND_KEY, signed),
                        "Penstock-Subject", "a.50%25",
                        "Penstock-Header-Authorization", "forged",
                        "Penstock-Header", "City=K%C3%B6ln")
                .forEach((name, value) -> assertThat(headers.get(name)).as(name).containsExactly(value));
        assertThat(headers.getFirst("Penstock-Via")).isNotEmpty();
    }

    @ParameterizedTest
    @CsvSource({", application/octet-stream", "application/json, application/json"})
    void anySuccessIsAcknowledgedAndTheContentTypeHasADefault(String configured, String sent) throws Exception {
        contentType = configured;
        send(List.of(200, 299));
        assertThat(nats.acks).containsExactly("1", "2");
        assertThat(nats.progress.copied).hasValue(2);
        assertThat(requests.getFirst().headers().get("Content-Type")).containsExactly(sent);
    }

    @ParameterizedTest
    @CsvSource({
        "307, RETRY, DESTINATION, 7",
        "401, RETRY, LOGIN, 7",
        "403, RETRY, PERMISSION, 7",
        "404, RETRY, NOT_FOUND, 7",
        "410, RETRY, NOT_FOUND, 7",
        "429, RETRY, DESTINATION, 7",
        "500, RETRY, DESTINATION, 7",
        "400, STALL, MESSAGE, 0",
        "422, STALL, MESSAGE, 0"
    })
    void laterMessagesWaitBehindAFailure(int status, ConnectorException.Kind kind, Cause cause, long pause)
            throws Exception {
        assertThatThrownBy(() -> send(List.of(204, status, 204)))
                .extracting("kind", "category")
                .containsExactly(kind, cause);
        assertThat(requests).hasSize(2);
        assertThat(nats.acks).containsExactly("1");
        assertThat(sender.retryAfter()).hasSeconds(pause);
        sender.connect();
        assertThat(sender.retryAfter()).isZero();
    }

    @ParameterizedTest
    @ValueSource(ints = {413, 422, 431})
    void anyNumberOfRefusedMessagesBecomeDeadLetters(int status) throws Exception {
        nats.onError = Definition.OnError.DEAD_LETTER;
        send(Collections.nCopies(11, status));
        assertThat(nats.acks).hasSize(11).endsWith("11 +TERM the endpoint answered " + status);
        assertThat(nats.progress.deadLettered).hasValue(11);
    }

    @ParameterizedTest
    @ValueSource(ints = {400, 415})
    void anAnswerThatMayBeAboutTheSettingsStallsAfterTenInARow(int status) {
        nats.onError = Definition.OnError.DEAD_LETTER;
        List<Integer> answers = new ArrayList<>(List.of(status, 204));
        answers.addAll(Collections.nCopies(11, status));
        assertThatThrownBy(() -> send(answers))
                .hasMessageContaining("to message 13 too")
                .hasFieldOrPropertyWithValue("kind", ConnectorException.Kind.STALL);
        assertThat(nats.progress.deadLettered).hasValue(11);
    }

    @ParameterizedTest
    @CsvSource({"204, 0,", "413, 0,", "415, 0,", "400, 204,", "400, 400, LOGIN", "404, 0, NOT_FOUND"})
    void theTestTriesJsonAfterA400(int first, int second, Cause cause) throws Exception {
        statuses.addAll(List.of(first, second));
        if (cause == null) {
            new WebhookOut().test(remote());
        } else {
            assertThatThrownBy(() -> new WebhookOut().test(remote())).hasFieldOrPropertyWithValue("category", cause);
        }
        List<String> both = List.of("true application/octet-stream ", "true application/json {}");
        assertThat(requests)
                .map(request -> request.headers().getFirst("Penstock-Test") + " "
                        + request.headers().getFirst("Content-Type") + " " + request.body())
                .isEqualTo(both.subList(0, second == 0 ? 1 : 2));
    }

    @Test
    void aRunCopiesBatchAfterBatchUntilItIsStopped() throws Exception {
        for (int i = 0; i < 40; i++) {
            nats.store("a", Integer.toString(i));
        }
        nats.progress.afterCopy = () -> {
            if (nats.progress.copied.get() == 20) {
                nats.stop.request();
            }
        };
        new WebhookOut().run(nats.context(remote()));
        assertThat(requests)
                .map(Request::body)
                .isEqualTo(IntStream.range(0, 20).mapToObj(Integer::toString).toList());
        assertThat(nats.acks).hasSize(20);
    }

    @Test
    void anUnknownFailureQuotesNothing() {
        assertThat(Endpoint.explain(new IllegalStateException("/hook?token=secret")))
                .hasMessageNotContaining("secret")
                .hasFieldOrPropertyWithValue("category", Cause.UNREACHABLE);
    }
}
