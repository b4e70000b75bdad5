package io.penstock.controlplane.clients.accountservice;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.sun.net.httpserver.HttpExchange;
import com.sun.net.httpserver.HttpServer;
import io.penstock.controlplane.clients.accountservice.AccountService.LedgerEntry;
import io.penstock.controlplane.clients.accountservice.AccountService.Reason;
import io.penstock.controlplane.platform.web.Outages;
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
import io.smallrye.mutiny.TimeoutException;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.URI;
import java.time.Clock;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** The client against an HTTP server that checks each statement and gives prepared answers. */
@QuarkusTest
@TestProfile(QuickProfile.class)
class HttpAccountServiceTest {
    private static final Reason WHY = new Reason("usrp_1", "test.call", "req_1");
    private static final Duration PATIENCE = Duration.ofMinutes(1);

    private final StatementVerifier verifier = new StatementVerifier(
            "control-plane", StatementSecret.parse("secret", QuickProfile.SECRET), PATIENCE, PATIENCE);
    private final Queue<Reply> replies = new ConcurrentLinkedQueue<>();
    private final List<String> requests = new CopyOnWriteArrayList<>();
    private HttpServer server;

    /** A null body never arrives. */
    private record Reply(int status, String body) {}

    @BeforeEach
    void start() throws IOException {
        server = HttpServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 0);
        server.createContext("/", this::answer);
        server.start();
    }

    @AfterEach
    void stop() {
        server.stop(0);
    }

    private void answer(HttpExchange exchange) throws IOException {
        URI uri = exchange.getRequestURI();
        byte[] body = exchange.getRequestBody().readAllBytes();
        try {
            verifier.verify(
                    exchange.getRequestHeaders().getFirst(StatementSigner.HEADER),
                    new StatementVerifier.Request(
                            exchange.getRequestMethod(), uri.getRawPath(), uri.getRawQuery(), body),
                    Instant.now());
        } catch (StatementRejectedException refused) {
            throw new IOException(refused);
        }
        requests.add((exchange.getRequestMethod() + " " + uri + " " + new String(body, UTF_8)).strip());
        Reply reply = replies.remove();
        exchange.getResponseHeaders()
                .add("Content-Type", reply.status() < 300 ? "application/json" : "application/problem+json");
        exchange.sendResponseHeaders(reply.status(), 0);
        exchange.getResponseBody().flush();
        if (reply.body() != null) {
            exchange.getResponseBody().write(reply.body().getBytes(UTF_8));
            exchange.close();
        }
    }

    private AccountService client(Duration timeout) {
        URI url = URI.create("http://127.0.0.1:" + server.getAddress().getPort());
        return new HttpAccountService(
                url, QuickProfile.SECRET, OutgoingTls.of(Optional.empty()), Clock.systemUTC(), timeout);
    }

    @Test
    void signsTheBodyThatItSendsAndIgnoresNewFieldsInTheAnswer() {
        replies.add(new Reply(201, "{\"revoked_at\":7,\"a_later_field\":true}"));

        assertThat(client(PATIENCE).revoke(WHY, "a", "U1", "Łódź", null)).isEqualTo(Instant.ofEpochSecond(7));
        assertThat(requests)
                .containsExactly(
                        "POST /internal/v1/accounts/a/revocations {\"user_public_key\":\"U1\",\"reason\":\"Łódź\"}");
    }

    @Test
    void deletingAnUnknownGroupSucceedsButAnotherRefusalDoesNot() {
        replies.add(new Reply(404, "{\"code\":\"not_found\"}"));
        replies.add(new Reply(404, "{\"message\":\"no route\"}"));
        replies.add(new Reply(409, "{\"code\":\"group_removed\"}"));
        AccountService client = client(PATIENCE);

        client.deleteGroup(WHY, "a", "g");
        assertThatThrownBy(() -> client.deleteGroup(WHY, "a", "g")).isInstanceOf(ProblemException.class);
        assertThatThrownBy(() -> client.deleteGroup(WHY, "a", "g"))
                .isInstanceOfSatisfying(
                        ProblemException.class,
                        refused -> assertThat(refused.params()).containsKey(AccountService.GROUP_REMOVED));
    }

    @Test
    void followsTheLedgersCursor() {
        replies.add(new Reply(200, "{\"data\":[{\"issuance_id\":\"i2\"}],\"next_cursor\":\"c\"}"));
        replies.add(new Reply(200, "{\"data\":[{\"issuance_id\":\"i1\"}],\"next_cursor\":null}"));

        assertThat(client(PATIENCE).ledger(WHY, "a"))
                .extracting(LedgerEntry::issuanceId)
                .containsExactly("i2", "i1");
        assertThat(requests)
                .containsExactly(
                        "GET /internal/v1/accounts/a/issuances", "GET /internal/v1/accounts/a/issuances?cursor=c");
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            422 | {"code":"validation_failed","detail":"too long"} | VALIDATION_FAILED     | too long
            409 | {"code":"version_mismatch"}                      | OPERATION_IN_PROGRESS | (account-service: version_mismatch).
            409 | {"code":"key_in_use","detail":"node-b"}          | STATE_CONFLICT        | node-b
            409 | {"code":"secret_already_delivered"}              | SECRET_ALREADY_DELIVERED | delivered).
            409 | {"code":"account_suspended"}                     | ACCOUNT_SUSPENDED     | (account-service: account_suspended).
            429 | {"code":"rate_limited"}                          | RATE_LIMITED          | (account-service: rate_limited).
            404 | ''                                               | DEPENDENCY_FAILED     | (account-service: 404).
            503 | {"code":"restoring"}                             | UNAVAILABLE           | restored from a backup.
            503 | {"code":"issuing_disabled"}                      | UNAVAILABLE           | issuing of credentials.
            503 | {"code":"broker_unavailable"}                    | UNAVAILABLE           | do not answer.
            302 | ''                                               | DEPENDENCY_FAILED     | (account-service: 302).
            """)
    void refusalBecomesAProblem(int status, String body, ErrorCode code, String detail) {
        replies.add(new Reply(status, body));

        assertThatThrownBy(() -> client(PATIENCE).deleteAccount(WHY, "a"))
                .isInstanceOfSatisfying(
                        ProblemException.class,
                        problem -> assertThat(problem.code()).isEqualTo(code))
                .hasMessageEndingWith(detail);
    }

    @ParameterizedTest
    @CsvSource({"503, {}", "200, <html>", "404, <html>"})
    void failureOrUnreadableAnswerIsAnIoFailure(int status, String body) {
        replies.add(new Reply(status, body));

        assertThatThrownBy(() -> client(PATIENCE).getAccount(WHY, "a")).isInstanceOf(UncheckedIOException.class);
        assertThat(requests).hasSize(1);
    }

    @ParameterizedTest
    @CsvSource({"503, {\"code\":\"database_unavailable\"}", "502, <html>"})
    void failureOfTheServiceOrItsProxyIsAnOutage(int status, String body) {
        replies.add(new Reply(status, body));

        assertThatThrownBy(() -> client(PATIENCE).getAccount(WHY, "a"))
                .isInstanceOfSatisfying(
                        UncheckedIOException.class,
                        failed -> assertThat(Outages.of(failed)).isPresent());
    }

    @Test
    void answerThatStopsAfterItsHeadersTimesOut() {
        replies.add(new Reply(200, null));

        assertThatThrownBy(() -> client(Duration.ofMillis(200)).getAccount(WHY, "a"))
                .isInstanceOf(UncheckedIOException.class)
                .hasRootCauseInstanceOf(TimeoutException.class);
    }

    @Test
    void liftsOnlyARevocationThatExists() {
        String listed =
                "{\"revocations\":[{\"user_public_key\":\"U2\",\"revoked_at\":7,\"reason\":\"r\"},{\"user_public_key\":\"U1\",\"revoked_at\":8}]}";
        List.of(listed, listed, listed, "{}").forEach(body -> replies.add(new Reply(200, body)));
        AccountService client = client(PATIENCE);

        assertThat(client.revocations(WHY, "a"))
                .containsExactly(
                        new AccountService.Revocation("U1", Instant.ofEpochSecond(8), "", null),
                        new AccountService.Revocation("U2", Instant.ofEpochSecond(7), "r", null));
        client.liftRevocation(WHY, "a", "U3");
        client.liftRevocation(WHY, "a", "U2");

        assertThat(requests).hasSize(4).endsWith("DELETE /internal/v1/accounts/a/revocations/U2");
    }

    @Test
    void eachCallHasItsRouteAndArguments() {
        IntStream.range(0, 9).forEach(_ -> replies.add(new Reply(200, "{\"token\":\"t\",\"jwt\":\"j\"}")));
        AccountService client = client(PATIENCE);

        assertThat(client.activate(
                        WHY,
                        "a",
                        new AccountService.ActivationCommand("AKEY", "s", "stream", 3, Instant.ofEpochSecond(4))))
                .isEqualTo("t");
        assertThat(client.accountJwt(WHY, "a")).isEqualTo("j");
        client.rotateGroup(WHY, "a", "g", 60);
        client.revoke(WHY, "a", "U1", null, Instant.ofEpochSecond(5));
        client.sentinel(WHY, "a");
        client.deleteCallout(WHY, "a");
        client.deleteAccount(WHY, "a");
        client.clusters(WHY);
        client.keptItems(WHY);

        assertThat(requests)
                .map(request -> request.replace("/internal/v1", "").replace('"', '\''))
                .containsExactly(
                        "POST /accounts/a/activations {'importer_public_key':'AKEY','subject':'s','type':'stream','not_before':3,'expires_at':4}",
                        "GET /accounts/a",
                        "POST /accounts/a/signing-key-groups/g/actions/rotate {'keep_previous_seconds':60}",
                        "POST /accounts/a/revocations {'user_public_key':'U1','reason':'','before':5}",
                        "GET /accounts/a/auth-callout",
                        "DELETE /accounts/a/auth-callout",
                        "DELETE /accounts/a",
                        "GET /clusters",
                        "GET /clusters/kept-items");
    }
}
