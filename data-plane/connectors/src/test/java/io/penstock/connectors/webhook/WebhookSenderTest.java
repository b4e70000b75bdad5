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
import io.penstock.connectorapi.Positions;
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
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.IntStream;
import javax.crypto.Mac;
import javax.crypto.spec.SecretKeySpec;
import org.junit.jupiter.api.AfterEach;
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
    private int concurrency = 1;

    private record Request(String line, Headers headers, String body) {}

    @BeforeEach
    void serve() throws IOException {
        server = HttpServer.create(new InetSocketAddress(InetAddress.ofLiteral("127.0.0.1"), 0), 0);
        server.createContext("/", exchange -> {
            requests.add(new Request(
                    exchange.getRequestMethod() + " " + exchange.getRequestURI(),
                    exchange.getRequestHeaders(),
                    new String(exchange.getRequestBody().readAllBytes(), UTF_8)));
            exchange.getResponseHeaders().add("Retry-After", "70");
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
                new Definition.Webhook("http://" + host(), concurrency, contentType),
                new ConnectorSecrets(
                        null,
                        null,
                        "Bearer token",
                        "http://" + host() + "/hook?a=b",
                        "whsec_" + base64.encodeToString(KEY),
                        "whsec_" + base64.encodeToString(SECOND_KEY)));
    }

    /** Stores a message for each status, and runs until these are settled or one holds up the others. */
    private void send(List<Integer> answers) throws InterruptedException {
        answers.forEach(_ -> nats.store("a", "x"));
        statuses.addAll(answers);
        nats.afterAck = () -> {
            if (nats.acks.size() >= answers.size()) {
                nats.stop.request();
            }
        };
        if (concurrency == 1) {
            nats.progress.afterFailure = nats.stop::request;
        }
        new WebhookOut().run(nats.context(remote()));
    }

    private static String signature(byte[] key, String text) throws GeneralSecurityException {
        Mac mac = Mac.getInstance("HmacSHA256");
        mac.init(new SecretKeySpec(key, "HmacSHA256"));
        return "v1," + Base64.getEncoder().encodeToString(mac.doFinal(text.getBytes(UTF_8)));
    }

    @Test
    void signsWithBothSecretsAndPrefixesThePublishersHeaders() throws Exception {
        nats.store(
                "a.50%",
                "body",
                "traceparent: 00-ab-cd-01",
                "Authorization: forged",
                "webhook-id: forged",
                "City: Köln",
                "content-type: a/b");
        send(List.of());
        Request request = requests.getFirst();
        Headers headers = request.headers();
        String id = headers.getFirst("Penstock-Id");
        String signed = id + "." + headers.getFirst("webhook-timestamp") + ".body";
        assertThat(request.line() + " " + request.body()).isEqualTo("POST /hook?a=b body");
        assertThat(id).endsWith("-1");
        Map.of(
                        "Host", host(),
                        "traceparent", "00-ab-cd-01",
                        "Penstock-Header-traceparent", "00-ab-cd-01",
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
        "307, RETRY, DESTINATION",
        "401, RETRY, LOGIN",
        "403, RETRY, PERMISSION",
        "404, RETRY, NOT_FOUND",
        "410, RETRY, NOT_FOUND",
        "429, RETRY, DESTINATION",
        "500, RETRY, DESTINATION",
        "400, STALL, MESSAGE",
        "422, STALL, MESSAGE"
    })
    void laterMessagesWaitBehindAFailure(int status, ConnectorException.Kind kind, Cause cause) throws Exception {
        send(List.of(204, status, 204));
        assertThat(nats.progress.failure)
                .extracting("kind", "category", "position")
                .containsExactly(kind, cause, requests.getLast().headers().getFirst("Penstock-Id"));
        assertThat(requests).hasSize(2);
        assertThat(nats.acks).containsExactly("1");
    }

    @ParameterizedTest
    @CsvSource({"STALL, 2", "DEAD_LETTER, 2 +TERM Skipped. The endpoint answered 500."})
    void aMessageThatIsRetriedCanBeSkipped(Definition.OnError onError, String ack) throws Exception {
        nats.onError = onError;
        try (StreamReader reader = StreamReader.open(nats.context())) {
            nats.store("a", "x");
            String first = reader.pull(1, Duration.ZERO).getFirst().id();
            nats.progress.savePositions(Map.of(Positions.SKIP, first.replaceFirst("1$", "2")));
        }
        nats.answers.put("CONSUMER.INFO", "{'delivered':{'consumer_seq':1}," + TestingNats.CONSUMER.substring(1));
        send(List.of(500, 204));
        assertThat(nats.acks).containsExactly(ack, "3");
    }

    @Test
    void aFailedMessageWaitsInTheConsumerAsLongAsTheEndpointAsks() throws Exception {
        nats.onError = Definition.OnError.DEAD_LETTER;
        concurrency = 2;
        send(List.of(500, 204, 204));
        assertThat(nats.acks)
                .hasSize(3)
                .filteredOn(ack -> ack.endsWith(" -NAK {\"delay\":70000000000}"))
                .hasSize(1);
        assertThat(nats.progress.copied).hasValue(2);
    }

    /** The endpoint asks for 70 s. A sender that pauses reports its failure once more, and is then stopped. */
    @ParameterizedTest
    @CsvSource({"429, 2", "503, 2", "500, 11"})
    void aBusyOrFailingEndpointIsSparedTheBacklog(int status, int mostCalls) throws Exception {
        nats.onError = Definition.OnError.DEAD_LETTER;
        concurrency = 2;
        AtomicInteger reports = new AtomicInteger();
        nats.progress.afterFailure = () -> {
            if (reports.incrementAndGet() > nats.acks.size()) {
                nats.stop.request();
            }
        };
        send(Collections.nCopies(40, status));
        assertThat(requests).hasSizeBetween(mostCalls - 1, mostCalls);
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
    void anAnswerThatMayBeAboutTheSettingsStallsAfterTenInARow(int status) throws Exception {
        nats.onError = Definition.OnError.DEAD_LETTER;
        List<Integer> answers = new ArrayList<>(List.of(status, 204));
        answers.addAll(Collections.nCopies(11, status));
        send(answers);
        assertThat(nats.progress.failure)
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
