package io.penstock.connectors.webhook;

import static io.penstock.connectors.stream.TestingStream.await;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.sun.net.httpserver.Headers;
import com.sun.net.httpserver.HttpServer;
import com.sun.net.httpserver.HttpsConfigurator;
import com.sun.net.httpserver.HttpsParameters;
import com.sun.net.httpserver.HttpsServer;
import io.penstock.connectorapi.Cause;
import io.penstock.connectorapi.ConnectorSecrets;
import io.penstock.connectorapi.ConnectorType;
import io.penstock.connectorapi.Definition;
import io.penstock.connectors.spi.ConnectorException;
import io.penstock.connectors.spi.Remote;
import io.penstock.connectors.stream.TestingCertificate;
import io.penstock.connectors.stream.TestingStream;
import io.penstock.egress.WebhookSignature;
import io.penstock.testkit.ServerProcess;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.nio.channels.ServerSocketChannel;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.Base64;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.function.Function;
import java.util.stream.Stream;
import javax.crypto.Mac;
import javax.crypto.spec.SecretKeySpec;
import javax.net.ssl.SSLParameters;
import org.assertj.core.api.AbstractThrowableAssert;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

@Tag("connectors")
class WebhookOutTest {
    private static final byte[] KEY = "0123456789abcdef0123456789abcdef".getBytes(UTF_8);

    @AutoClose
    private static ServerProcess broker;

    @AutoClose
    private TestingStream stream;

    private final List<Request> requests = new CopyOnWriteArrayList<>();
    private final CompletableFuture<Integer> released = new CompletableFuture<>();
    private volatile Function<String, Integer> status = _ -> 204;
    private HttpServer server;
    private int port;
    private String tlsKey;
    private String contentType;
    private String secondSecret;
    private Integer maxAttempts;
    private List<String> retryDelays;
    private String timeout = "5m";

    private record Request(String uri, Headers headers, String body) {}

    @BeforeAll
    static void startBroker(@TempDir Path folder) {
        broker = TestingStream.startBroker(folder);
    }

    @BeforeEach
    void start() throws Exception {
        stream = new TestingStream(broker);
        port = ServerProcess.freePort();
        serve(HttpServer.create());
    }

    @AfterEach
    void stop() {
        released.complete(204);
        server.stop(0);
    }

    @Test
    void aFailingAndAHangingJobHoldUpNoOther() throws Exception {
        retryEach(3, "1s");
        status = body -> body.equals("11") ? 500 : body.equals("12") ? released.join() : 204;
        publish(1_002);
        run(16);
        await(() -> stream.progress.copied.get() == 1_000 && stream.progress.deadLettered.get() == 1);
        var letter = stream.message(stream.deadLetters(), 1);
        assertThat(letter.getData()).asString(UTF_8).isEqualTo("11");
        assertThat(letter.getHeaders().getFirst("Penstock-Dead-Detail"))
                .isEqualTo("3 attempts failed. The endpoint answered 500.");
        released.complete(204);
        stream.awaitDrained();
        assertThat(calls("11")).isGreaterThanOrEqualTo(3);
        assertThat(bodies())
                .filteredOn(body -> !body.equals("11"))
                .hasSize(1_001)
                .doesNotHaveDuplicates();
    }

    @Test
    void waitingRetriesFillNoWindowAndKeepTheirDelayAcrossARestart() throws Exception {
        retryEach(3, "1h");
        status = body -> Integer.parseInt(body) % 2 == 0 ? 500 : 204;
        publish(2_100);
        run(16);
        await(() -> requests.size() == 2_100 && stream.progress.lag == 1_050);
        restart(16);
        stream.publish("a", "2101");
        await(() -> stream.progress.copied.get() == 1_051 && stream.progress.lag == 1_050);
        assertThat(bodies()).hasSize(2_101);
    }

    @Test
    void anOutageMakesNoDeadLetterEvenAcrossARestart() throws Exception {
        retryEach(2, "1s");
        status = body -> body.equals("good") ? 204 : 500;
        stream.publish("a", "good");
        publish(20);
        run(16);
        await(() -> calls("1") >= 3);
        restart(16);
        long before = calls("1");
        await(() -> calls("1") >= before + 2);
        status = _ -> 204;
        stream.awaitDrained();
        assertThat(stream.progress.copied).hasValue(21);
        assertThat(stream.count(stream.deadLetters())).isZero();
    }

    @Test
    void aLoneBadJobWaitsForItsDelayAndCanBeSkipped() throws Exception {
        retryEach(2, "1h");
        status = _ -> 500;
        publish(1);
        run(16);
        ConnectorException failure = stream.awaitFailure(Cause.DESTINATION);
        // An idle connector reports again after each empty pull.
        stream.progress.failure = null;
        assertThat(stream.awaitFailure(Cause.DESTINATION).position()).isEqualTo(failure.position());
        assertThat(requests).hasSize(1);

        stream.finishConnectors();
        stream.skip(failure);
        restart(16);
        assertThat(stream.message(stream.deadLetters(), 1).getHeaders().getFirst("Penstock-Dead-Detail"))
                .isEqualTo("Skipped. The endpoint answered 500.");
        assertThat(requests).hasSize(2);
    }

    @Test
    void aChangeToOneCallAtATimeDoesNotWaitForDelays() throws Exception {
        retryEach(2, "1h");
        status = _ -> 500;
        publish(3);
        run(16);
        await(() -> requests.size() == 3);
        stream.finishConnectors();
        requests.clear();
        status = _ -> 204;
        stream.publish("a", "4");
        restart(1);
        stream.awaitDrained();
        assertThat(bodies()).containsExactly("1", "2", "3", "4");
    }

    @Test
    void aCallPastTheTimeOutFails() throws Exception {
        timeout = "1s";
        status = _ -> released.join();
        publish(1);
        run(1);
        assertThat(stream.awaitFailure(Cause.UNREACHABLE)).hasMessage("The endpoint did not answer within 1 s.");
    }

    @Test
    void postsASignedRequestWhoseOwnHeadersAPublisherCannotSet() throws Exception {
        stream.publish(
                "köln",
                "grüße",
                "content-type: text/plain",
                "Authorization: forged",
                "Penstock-Id: forged",
                "City: Köln");
        run(1);
        stream.awaitDrained();

        assertThat(bodies()).containsExactly("grüße");
        assertThat(requests.getFirst().uri()).isEqualTo("/hook?token=hidden");
        Headers headers = requests.getFirst().headers();
        assertThat(headers.get("Host")).containsExactly("peer.test:" + port);
        assertThat(headers.get("Content-Type")).containsExactly("text/plain");
        assertThat(headers.get("Authorization")).containsExactly("Bearer hidden");
        assertThat(headers.get("Penstock-Header-Authorization")).containsExactly("forged");
        assertThat(headers.get("Penstock-Header")).containsExactly("City=K%C3%B6ln");
        assertThat(headers.get("Penstock-Subject")).containsExactly(stream.name + ".k%C3%B6ln");
        assertThat(headers.get("Penstock-Id")).isEqualTo(headers.get("webhook-id"));
        Mac mac = Mac.getInstance("HmacSHA256");
        mac.init(new SecretKeySpec(KEY, "HmacSHA256"));
        String signed = headers.getFirst("webhook-id") + "." + headers.getFirst("webhook-timestamp") + ".grüße";
        assertThat(headers.getFirst("webhook-signature"))
                .isEqualTo("v1," + Base64.getEncoder().encodeToString(mac.doFinal(signed.getBytes(UTF_8))));
    }

    @Test
    void retriesOnlyTheFailedMessageAndKeepsTheOrder() throws Exception {
        status = _ -> requests.size() == 2 ? 503 : 200;
        publish(3);
        run(1);
        stream.awaitDrained();
        assertThat(bodies()).containsExactly("1", "2", "2", "3");
        await(() -> stream.progress.lag == 0);
    }

    @ParameterizedTest
    @EnumSource
    void anEndpointSlowerThanAckWaitGetsNoRepeatsAndNoMoreThanItsConcurrency(Definition.OnError onError)
            throws Exception {
        stream.onError = onError;
        stream.ackWait = Duration.ofSeconds(1);
        status = _ -> released.join();
        publish(6);
        run(4);
        await(() -> requests.size() >= 4);
        Instant overdue = Instant.now().plus(stream.ackWait.multipliedBy(2));
        await(() -> Instant.now().isAfter(overdue));
        assertThat(requests).hasSize(4);
        released.complete(200);
        stream.awaitDrained();
        assertThat(bodies()).hasSize(6).doesNotHaveDuplicates();
    }

    @Test
    void aRefusedMessageStallsUntilItIsDeleted() throws Exception {
        status = body -> body.equals("2") ? 422 : 200;
        publish(3);
        run(1);
        assertThat(stream.awaitFailure(Cause.MESSAGE)).hasMessageContainingAll("Message 2", "422");
        assertThat(bodies()).doesNotContain("3");
        stream.call("STREAM.MSG.DELETE." + stream.name, "{'seq':2}");
        stream.awaitDrained();
        assertThat(bodies()).containsOnlyOnce("1", "3");
    }

    @Test
    void aSkipPassesOnlyTheMessageThatStalled() throws Exception {
        status = body -> body.equals("2") ? 200 : 422;
        publish(3);
        run(1);
        stream.skip(stream.awaitFailure(Cause.MESSAGE));
        await(() -> stream.progress.failure.getMessage().contains("Message 3"));
        assertThat(stream.progress.skipped).hasValue(1);
        assertThat(stream.consumer("ack_floor/stream_seq")).isEqualTo(2);
    }

    @Test
    void aWrongSecretFailsTheTestAndMakesOnlyAFewDeadLetters() throws Exception {
        status = body -> body.isEmpty() ? 400 : 200;
        new WebhookOut().test(remote("http://peer.test", 1));
        status = _ -> 400;
        assertTestFails("http://peer.test", Cause.LOGIN).hasMessageContaining("signing secret");

        stream.onError = Definition.OnError.DEAD_LETTER;
        publish(WebhookSender.MAX_DEAD_LETTERS_IN_A_ROW + 3);
        run(1);
        assertThat(stream.awaitFailure(Cause.MESSAGE)).hasMessageContaining("signing secret");
        status = _ -> 200;
        stream.awaitDrained();
        assertThat(stream.progress.deadLettered).hasValue(WebhookSender.MAX_DEAD_LETTERS_IN_A_ROW);
        assertThat(stream.progress.copied).hasValue(3);
    }

    @Test
    void usesTheDefaultContentTypeAndSignsWithBothSecrets() throws Exception {
        byte[] second = new byte[32];
        secondSecret = WebhookSignature.secret(second);
        contentType = "application/json";
        publish(1);
        run(1);
        stream.awaitDrained();
        Headers headers = requests.getFirst().headers();
        assertThat(headers.get("Content-Type")).containsExactly("application/json");
        Instant time = Instant.ofEpochSecond(Long.parseLong(headers.getFirst("webhook-timestamp")));
        assertThat(headers.getFirst("webhook-signature").split(" ", -1))
                .containsExactlyElementsOf(Stream.of(KEY, second)
                        .map(key -> WebhookSignature.headers(key, headers.getFirst("webhook-id"), time, "1")
                                .get("webhook-signature"))
                        .toList());
    }

    @Test
    void waitsForTheFinalAnswerAfterInterimOnes() throws Exception {
        server.stop(0);
        try (ServerSocket plain = new ServerSocket(port, 0, InetAddress.ofLiteral("127.0.0.1"));
                Endpoint endpoint = new Endpoint(remote("http://peer.test", 1))) {
            plain.setSoTimeout(60_000);
            endpoint.locate();
            plain.accept().close();
            CompletableFuture<Answer> answer = endpoint.post("id", List.of(), new byte[0], Endpoint.MAX_WAIT);
            try (Socket peer = plain.accept()) {
                assertThat(peer.getInputStream().read()).isEqualTo('P');
                peer.getOutputStream()
                        .write(("HTTP/1.1 102 Processing\r\n\r\nHTTP/1.1 199 Other\r\n\r\n"
                                        + "HTTP/1.1 200 OK\r\nContent-Length: 0\r\n\r\n")
                                .getBytes(UTF_8));
                assertThat(answer.get().status()).isEqualTo(200);
            }
        }
    }

    @Test
    void aRefusedMessageBecomesADeadLetter() throws Exception {
        stream.onError = Definition.OnError.DEAD_LETTER;
        status = body -> body.equals("2") ? 400 : 200;
        publish(3);
        run(1);
        stream.awaitDrained();
        assertThat(bodies()).containsExactly("1", "2", "3");
        assertThat(stream.message(stream.deadLetters(), 1).getHeaders().getFirst("Penstock-Dead-Detail"))
                .isEqualTo("the endpoint answered 400");
    }

    @Test
    void aFailingEndpointIsNeverRunningAndOnlyOneBatchIsHeld() throws Exception {
        status = _ -> 500;
        publish(40);
        run(1);
        await(() -> requests.size() >= 2);
        assertThat(stream.progress.everRunning).isFalse();
        assertThat(stream.progress.lag).isEqualTo(40);
        assertThat(stream.consumer("delivered/consumer_seq")).isLessThanOrEqualTo(16);
    }

    @Test
    void aDeadEndpointIsNotRunningEvenWithoutMessages() throws Exception {
        server.stop(0);
        run(1);
        stream.awaitFailure(Cause.UNREACHABLE);
        assertThat(stream.progress.everRunning).isFalse();
    }

    @Test
    void aDeniedAddressGetsNoConnectionByRedirectOrByANewLookUp() throws Exception {
        try (ServerSocketChannel denied =
                ServerSocketChannel.open().bind(new InetSocketAddress(InetAddress.ofLiteral("127.0.0.2"), port))) {
            denied.configureBlocking(false);
            status = _ -> 303;
            publish(1);
            run(1);
            assertThat(stream.awaitFailure(Cause.DESTINATION)).hasMessageContaining("Redirects are not followed");
            stream.names.put("peer.test", "127.0.0.2");
            server.stop(0);
            stream.awaitFailure(Cause.NAME_LOOKUP);
            assertThatThrownBy(() -> new WebhookOut().test(remote("http://127.0.0.2", 1)))
                    .hasFieldOrPropertyWithValue("category", Cause.ADDRESS_DENIED);
            assertThat(denied.accept()).isNull();
        }
    }

    @Test
    void theTestNamesTheCause(@TempDir Path folder) throws Exception {
        TestingCertificate own = TestingCertificate.create(folder);
        HttpsServer secure = HttpsServer.create();
        secure.setHttpsConfigurator(new HttpsConfigurator(own.serverContext()) {
            @Override
            public void configure(HttpsParameters parameters) {
                SSLParameters ssl = getSSLContext().getDefaultSSLParameters();
                ssl.setNeedClientAuth(true);
                parameters.setSSLParameters(ssl);
            }
        });
        server.stop(0);
        serve(secure);
        assertTestFails("https://unknown.test", Cause.NAME_LOOKUP);
        assertTestFails("https://peer.test", Cause.TLS).hasMessageContaining("tls.ca");
        stream.tls = new Definition.Tls(true, own.certificate(), own.certificate());
        tlsKey = own.key();
        assertTestFails("https://other.test", Cause.TLS);
        new WebhookOut().test(remote("https://peer.test", 1));
        assertThat(requests.getFirst().headers().getFirst("Penstock-Test")).isEqualTo("true");
        Map.of(401, Cause.LOGIN, 403, Cause.PERMISSION, 404, Cause.NOT_FOUND).forEach((code, cause) -> {
            status = _ -> code;
            assertTestFails("https://peer.test", cause);
        });
    }

    @Test
    void theTestNamesAPortWithoutTls() throws Exception {
        server.stop(0);
        try (ServerSocket plain = new ServerSocket(port, 0, InetAddress.ofLiteral("127.0.0.1"))) {
            var test = CompletableFuture.runAsync(
                    () -> assertTestFails("https://peer.test", Cause.TLS).hasMessageContaining("does not use TLS"));
            plain.setSoTimeout(60_000);
            try (Socket peer = plain.accept()) {
                peer.getOutputStream().write("HTTP/1.1 400 Bad Request\r\n\r\n".getBytes(UTF_8));
                test.join();
            }
        }
    }

    private AbstractThrowableAssert<?, ?> assertTestFails(String origin, Cause cause) {
        return assertThatThrownBy(() -> new WebhookOut().test(remote(origin, 1)))
                .hasFieldOrPropertyWithValue("category", cause)
                .hasMessageNotContaining("hidden");
    }

    private void serve(HttpServer unbound) throws IOException {
        server = unbound;
        server.bind(new InetSocketAddress(InetAddress.ofLiteral("127.0.0.1"), port), 0);
        server.setExecutor(Thread::startVirtualThread);
        server.createContext("/", exchange -> {
            try (exchange) {
                String body = new String(exchange.getRequestBody().readAllBytes(), UTF_8);
                requests.add(new Request(exchange.getRequestURI().toString(), exchange.getRequestHeaders(), body));
                exchange.getResponseHeaders().add("Location", "http://127.0.0.2:" + port + "/");
                exchange.getResponseHeaders().add("Retry-After", "1");
                exchange.sendResponseHeaders(status.apply(body), -1);
            }
        });
        server.start();
    }

    private Remote remote(String schemeAndHost, int concurrency) {
        String origin = schemeAndHost + ":" + port;
        return stream.remote(
                ConnectorType.WEBHOOK_OUT,
                null,
                new Definition.Webhook(origin, concurrency, contentType, maxAttempts, retryDelays, timeout),
                new ConnectorSecrets(
                        null,
                        tlsKey,
                        "Bearer hidden",
                        origin + "/hook?token=hidden",
                        WebhookSignature.secret(KEY),
                        secondSecret));
    }

    private void run(int concurrency) throws InterruptedException {
        stream.run(new WebhookOut(), remote("http://peer.test", concurrency));
    }

    private void restart(int concurrency) {
        stream.restart(new WebhookOut(), remote("http://peer.test", concurrency));
    }

    private void retryEach(int attempts, String delay) {
        stream.onError = Definition.OnError.DEAD_LETTER;
        maxAttempts = attempts;
        retryDelays = List.of(delay);
    }

    private long calls(String body) {
        return bodies().stream().filter(body::equals).count();
    }

    private void publish(int count) throws InterruptedException {
        for (int i = 1; i <= count; i++) {
            stream.publish("a", Integer.toString(i));
        }
    }

    private List<String> bodies() {
        return requests.stream().map(Request::body).toList();
    }
}
