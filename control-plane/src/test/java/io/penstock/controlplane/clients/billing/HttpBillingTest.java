package io.penstock.controlplane.clients.billing;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.sun.net.httpserver.Headers;
import com.sun.net.httpserver.HttpExchange;
import com.sun.net.httpserver.HttpServer;
import io.penstock.controlplane.clients.accountservice.AccountService.Reason;
import io.penstock.controlplane.testing.QuickProfile;
import io.penstock.statement.StatementRejectedException;
import io.penstock.statement.StatementSecret;
import io.penstock.statement.StatementSigner;
import io.penstock.statement.StatementVerifier;
import io.penstock.support.problem.ErrorCode;
import io.penstock.support.problem.ProblemException;
import io.penstock.support.tls.OutgoingTls;
import io.quarkus.test.junit.QuarkusTest;
import io.quarkus.test.junit.TestProfile;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.time.Clock;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** The calls to billing, against an HTTP server that answers late or not at all. */
@QuarkusTest
@TestProfile(QuickProfile.class)
class HttpBillingTest {
    private static final String SECRET = "AAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAA=";
    private static final Reason WHY = new Reason("usrp_1", "billing.read", "req_1");
    private static final Duration PATIENCE = Duration.ofMinutes(1);

    private final ExecutorService threads = Executors.newVirtualThreadPerTaskExecutor();
    private final Semaphore hanging = new Semaphore(0);
    private final Semaphore released = new Semaphore(0);
    private final StatementVerifier verifier =
            new StatementVerifier("control-plane", StatementSecret.parse("secret", SECRET), PATIENCE, PATIENCE);
    private volatile byte[] received;
    private volatile Headers receivedHeaders;
    private HttpServer server;
    private HttpBilling billing;

    @BeforeEach
    void start() throws IOException {
        server = HttpServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 200);
        server.setExecutor(threads);
        server.createContext("/", this::answer);
        server.start();
        URI url = URI.create("http://127.0.0.1:" + server.getAddress().getPort());
        billing = new HttpBilling(
                Optional.of(url), Optional.of(SECRET), OutgoingTls.of(Optional.empty()), Clock.systemUTC());
    }

    @AfterEach
    void stop() {
        released.release(1000);
        billing.close();
        server.stop(0);
        threads.close();
    }

    /** Checks the statement and echoes the address. For a path that ends in "hang" it sends the headers and then waits. */
    private void answer(HttpExchange exchange) throws IOException {
        try (exchange) {
            URI address = exchange.getRequestURI();
            received = exchange.getRequestBody().readAllBytes();
            receivedHeaders = exchange.getRequestHeaders();
            verifier.verify(
                    exchange.getRequestHeaders().getFirst(StatementSigner.HEADER),
                    new StatementVerifier.Request(
                            exchange.getRequestMethod(), address.getRawPath(), address.getRawQuery(), received),
                    Instant.now());
            exchange.getResponseHeaders().add("ETag", "\"v1\"");
            if (address.getPath().endsWith("empty")) {
                exchange.sendResponseHeaders(204, -1);
                return;
            }
            exchange.getResponseHeaders().add("Content-Type", "application/json");
            exchange.sendResponseHeaders(address.getPath().endsWith("ok") ? 200 : 409, 0);
            if (exchange.getRequestURI().getPath().endsWith("hang")) {
                exchange.getResponseBody().flush();
                hanging.release();
                released.acquireUninterruptibly();
            }
            exchange.getResponseBody().write(exchange.getRequestURI().toString().getBytes(StandardCharsets.UTF_8));
        } catch (StatementRejectedException refused) {
            throw new IOException(refused);
        }
    }

    @Test
    void callIsSignedItsQueryEncodedAndAnyStatusIsReturned() {
        Billing.Answer answer = billing.call(get("/staff/tenants").withQuery(Map.of("query", "a&b=Ł +#")));
        assertThat(answer.status()).isEqualTo(409);
        assertThat(answer.header("ETag")).isEqualTo("\"v1\"");
        assertThat(answer.body())
                .asString(StandardCharsets.UTF_8)
                .isEqualTo("/internal/v1/staff/tenants?query=a%26b%3D%C5%81%20%2B%23");
    }

    @Test
    void bodyAndHeadersAreForwardedAsTheyAre() {
        byte[] body = "{ \"name\" : \"Łódź\" }\r\n".getBytes(StandardCharsets.UTF_8);
        for (String method : List.of("POST", "PUT", "PATCH", "DELETE")) {
            Billing.Call call = Billing.Call.of(WHY, method, "/orgs/a/budgets")
                    .withBody(body)
                    .withHeaders(Map.of("If-Match", "\"v1\""))
                    .withTimeout(PATIENCE);
            assertThat(billing.call(call).status()).isEqualTo(409);
            assertThat(received).isEqualTo(body);
            assertThat(receivedHeaders.get("If-Match")).containsExactly("\"v1\"");
            assertThat(receivedHeaders.get("Content-Type")).containsExactly("application/json");
        }
        assertThat(billing.call(Billing.Call.of(WHY, "POST", "/orgs/a/lift").withTimeout(PATIENCE))
                        .status())
                .isEqualTo(409);
        assertThat(received).isEmpty();
    }

    @Test
    void successfulAnswerKeepsItsBytes() {
        assertThat(billing.call(get("/ok")).body())
                .asString(StandardCharsets.UTF_8)
                .isEqualTo("/internal/v1/ok");
        assertThat(billing.call(get("/empty")).body()).isEmpty();
    }

    @Test
    void answerThatStopsAfterItsHeadersTimesOut() {
        assertRefused(get("/orgs/a/hang").withTimeout(Duration.ofMillis(200)), ErrorCode.UNAVAILABLE);
    }

    @Test
    void hangingCallsOfOneOrganisationHoldUpNoOther() throws Exception {
        List<Future<Billing.Answer>> calls = hang("a");

        assertRefused(get("/orgs/a/usage"), ErrorCode.RATE_LIMITED);
        assertThat(billing.call(get("/orgs/b/usage")).status()).isEqualTo(409);

        released.release(calls.size());
        for (Future<Billing.Answer> call : calls) {
            call.get();
        }
        assertThat(billing.call(get("/orgs/a/usage")).status()).isEqualTo(409);
    }

    @Test
    void tenantsTogetherAreBoundedAndLeaveRoomForTheFeedAndStaff() throws InterruptedException {
        for (int org = 0; org < CallLimits.MAX_TENANT_CALLS / CallLimits.MAX_CALLS_PER_GROUP; org++) {
            hang("org" + org);
        }
        assertRefused(get("/orgs/another/usage"), ErrorCode.UNAVAILABLE);
        assertThat(billing.call(get("/entitlements")).status()).isEqualTo(409);
        assertThat(billing.call(get("/staff/tenants")).status()).isEqualTo(409);
    }

    @Test
    void urlWithoutASecretIsRefusedByName() {
        Optional<URI> url =
                Optional.of(URI.create("http://127.0.0.1:" + server.getAddress().getPort()));
        assertThatThrownBy(() ->
                        new HttpBilling(url, Optional.empty(), OutgoingTls.of(Optional.empty()), Clock.systemUTC()))
                .hasMessageContaining("penstock.billing.secret");
    }

    /** Fills the organisation's share with calls that hang. */
    private List<Future<Billing.Answer>> hang(String org) throws InterruptedException {
        List<Future<Billing.Answer>> calls = new ArrayList<>();
        for (int i = 0; i < CallLimits.MAX_CALLS_PER_GROUP; i++) {
            calls.add(threads.submit(() -> billing.call(get("/orgs/" + org + "/hang"))));
        }
        assertThat(hanging.tryAcquire(calls.size(), PATIENCE.toSeconds(), TimeUnit.SECONDS))
                .isTrue();
        return calls;
    }

    private void assertRefused(Billing.Call call, ErrorCode code) {
        assertThatThrownBy(() -> billing.call(call)).isInstanceOfSatisfying(ProblemException.class, problem -> {
            assertThat(problem.code()).isEqualTo(code);
            assertThat(problem.headers()).containsKey("Retry-After");
        });
    }

    private static Billing.Call get(String path) {
        return Billing.Call.of(WHY, "GET", path).withTimeout(PATIENCE);
    }
}
