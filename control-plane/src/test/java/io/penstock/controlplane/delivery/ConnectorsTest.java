package io.penstock.controlplane.delivery;

import static org.assertj.core.api.Assertions.assertThat;

import io.penstock.connectorapi.Assignment;
import io.penstock.connectorapi.Cause;
import io.penstock.connectorapi.ConnectorNames;
import io.penstock.connectorapi.ConnectorState;
import io.penstock.connectorapi.Heartbeat;
import io.penstock.connectorapi.Positions;
import io.penstock.connectorapi.Report;
import io.penstock.connectorapi.TestRequest;
import io.penstock.connectorapi.TestResult;
import io.penstock.controlplane.PlanTest;
import io.penstock.controlplane.testing.ApiClient;
import io.penstock.controlplane.testing.ApiClient.Answer;
import io.penstock.controlplane.testing.Await;
import io.penstock.controlplane.testing.LogCapture;
import io.penstock.controlplane.testing.PostgresResource;
import io.penstock.controlplane.testing.QuickProfile;
import io.penstock.controlplane.testing.Tenant;
import io.penstock.controlplane.testing.TestingAccountService;
import io.penstock.controlplane.testing.TestingBroker;
import io.penstock.controlplane.testing.TestingWorker;
import io.quarkus.test.junit.QuarkusTest;
import io.quarkus.test.junit.TestProfile;
import java.net.URI;
import java.net.http.HttpRequest;
import java.sql.SQLException;
import java.time.Duration;
import java.time.Instant;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Connectors through the API, and their leases through heartbeats. Time passes by moving the workers' rows back. */
@QuarkusTest
@TestProfile(QuickProfile.class)
public class ConnectorsTest extends PlanTest {
    private final TestingAccountService accountService = bean(TestingAccountService.class);

    private Tenant tenant;
    private TestingWorker first;
    private TestingWorker second;

    @BeforeEach
    void prepare() throws SQLException {
        PostgresResource.force("delete from connector");
        tenant = Tenant.signedUp(base, "connectors");
        succeeded(
                tenant.api().post(tenant.accountPath() + "/streams", Map.of("name", "S", "subjects", List.of("s.>"))));
        first = new TestingWorker(base, "first", 1);
        second = new TestingWorker(base, "second", 1);
    }

    @AfterEach
    void stopWorkers() {
        accountService.refuseLeases(false);
        first.leave();
        second.leave();
    }

    @Test
    void secretsAreNeitherShownNorStoredNorLogged() throws SQLException {
        try (LogCapture log = LogCapture.everything()) {
            Answer created = succeeded(tenant.api().post(connectors(), webhook(), "Idempotency-Key", "k"));
            String signing = created.text("signing_secret");
            assertThat(signing).startsWith("whsec_");
            Answer repeated = tenant.api().post(connectors(), webhook(), "Idempotency-Key", "k");
            assertThat(repeated.text("id")).isEqualTo(created.text("id"));
            Answer changed = succeeded(tenant.api()
                    .patch(path(created), Map.of("secrets", Map.of("authorization", "hush-2")), "If-Match", "*"));
            assertThat(changed.text("webhook.origin")).isEqualTo("https://hooks.test");
            assertThat(changed.body().path("secrets_set")).hasSize(3);
            assertThat(PostgresResource.dump() + log.text() + repeated.body() + changed.body() + first.beat())
                    .contains("connector.updated")
                    .doesNotContain("hush-", signing);
        }
    }

    @Test
    void aChangeNeedsThePayloadRightOfItsDirection() {
        ApiClient reader = ApiClient.withToken(base, tenant.token("developer", "connectors:write", "messages:read"));
        ApiClient blind = ApiClient.withToken(base, tenant.token("developer", "connectors:write"));
        assertThat(reader.post(connectors(), kafkaIn("in")).text("params.permission"))
                .isEqualTo("messages:write");
        assertThat(blind.post(connectors(), webhook()).text("params.permission"))
                .isEqualTo("messages:read");
        String path = path(succeeded(reader.post(connectors(), webhook())));
        assertThat(blind.patch(path, Map.of("name", "x"), "If-Match", "*").text("params.permission"))
                .isEqualTo("messages:read");
        assertThat(reader.patch(path, Map.of("dead_letter_subject", "d"), "If-Match", "*")
                        .text("params.permission"))
                .isEqualTo("messages:write");
    }

    @Test
    void aConnectorIsNotFoundUnderAnotherAccount() {
        String below = "/connectors/" + create().replaceAll(".*/", "");
        String sibling = succeeded(createAccount(tenant, "sibling", Map.of())).text("id");
        assertThat(tenant.api().get("/v1/accounts/" + sibling + below).status()).isEqualTo(404);
        Tenant other = Tenant.signedUp(base, "stranger");
        assertThat(other.api().delete(other.accountPath() + below).status()).isEqualTo(404);
    }

    @Test
    void thePlanLimitsConnectorsAlsoWhenAnAccountIsRestored() {
        create();
        assertThat(used(tenant, "connectors")).isOne();
        assertExceeds(tenant.api().post(connectors(), kafkaIn("more")), "connectors");
        assertThat(first.beat()).hasSize(1);
        succeeded(tenant.api().delete(tenant.accountPath(), "If-Match", "*"));
        assertThat(first.beat()).isEmpty();
        assertThat(used(tenant, "connectors")).isZero();
        allow(tenant, "connectors", 0);
        assertExceeds(act(tenant.accountPath(), "restore"), "connectors");
        allow(tenant, "connectors", 1);
        succeeded(act(tenant.accountPath(), "restore"));
        assertThat(first.beat()).hasSize(1);
    }

    @Test
    void theStreamsMustFitTheConnector() {
        Map.of("stream", "MISSING", "subject_prefix", "elsewhere", "dead_letter_subject", "s.dead")
                .forEach((field, value) -> {
                    Map<String, Object> body = kafkaIn("in");
                    body.put(field, value);
                    assertThat(tenant.api().post(connectors(), body).text("invalid_parameters.0.field"))
                            .isEqualTo(field);
                });
        String path = create();
        bean(TestingBroker.class).publish(tenant.account(), "s.x", "keeps the stream restorable");
        succeeded(tenant.api().delete(tenant.accountPath() + "/streams/S", "If-Match", "*"));
        assertThat(status(path).text("reason")).contains("stream is deleted");
        succeeded(tenant.api().delete(path));
    }

    @Test
    void aSilentWorkerLosesItsLeaseAndItsLateReportsAreIgnored() throws SQLException {
        String path = create();
        Assignment old = first.beat().getFirst();
        first.beat(running(old, 5));
        assertThat(second.beat()).isEmpty();
        assertThat(status(path).text("state")).isEqualTo("running");

        PostgresResource.force("update connector_worker set heard_since = now() - interval '1 hour'");
        PostgresResource.force(
                "update connector_worker set seen_at = now() - interval '31 seconds' where id = 'first'");
        assertThat(status(path).text("state")).isEqualTo("waiting");
        Assignment next = second.beat().getFirst();
        assertThat(next.epoch()).isGreaterThan(old.epoch());
        assertThat(next.positions()).containsEntry("0", "5");
        assertThat(accountService.lease(next.id()).worker()).isEqualTo("second");

        second.beat(running(next, 2));
        assertThat(first.beat(running(old, 100))).isEmpty();
        assertThat(status(path).text("copied")).isEqualTo("7");
    }

    @Test
    void leasesOutlastOutagesOfTheServices() throws SQLException {
        create();
        accountService.refuseLeases(true);
        assertThat(first.beat()).isEmpty();
        accountService.refuseLeases(false);
        Assignment held = first.beat().getFirst();
        second.beat();

        accountService.refuseLeases(true);
        PostgresResource.force("update connector set registered_at = now() - interval '1 hour'");
        PostgresResource.force(
                "update connector_worker set seen_at = now() - interval '1 hour', heard_since = now() - interval '2 hours'");
        assertThat(second.beat()).isEmpty();
        assertThat(first.beat()).containsExactly(held);
    }

    @Test
    void connectorsBeyondAWorkersRoomWaitForAnother() {
        allow(tenant, "connectors", 9);
        for (int i = 0; i < 9; i++) {
            succeeded(tenant.api().post(connectors(), kafkaIn("in-" + i)));
        }
        assertThat(first.beat()).hasSize(8);
        assertThat(second.beat()).hasSize(1);
        first.leave();
        assertThat(second.beat()).hasSize(8);
    }

    @Test
    void freeRoomGoesToTheOrganisationWithTheFewestConnectors() {
        allow(tenant, "connectors", 9);
        for (int i = 0; i < 9; i++) {
            succeeded(tenant.api().post(connectors(), kafkaIn("in-" + i)));
        }
        assertThat(first.beat()).hasSize(8);
        tenant = Tenant.signedUp(base, "latecomer");
        succeeded(
                tenant.api().post(tenant.accountPath() + "/streams", Map.of("name", "S", "subjects", List.of("s.>"))));
        create();
        assertThat(second.beat()).extracting(Assignment::account).containsExactly(tenant.account());
    }

    @Test
    void anOrganisationRunsOneTestAtATime() throws SQLException {
        allow(tenant, "connectors", 2);
        create();
        succeeded(tenant.api().post(connectors(), kafkaIn("other")));
        PostgresResource.force(
                "insert into connector_test (connector_id, number, org_id, account_id) select id, 1, org_id, account_id from connector");
        List<TestRequest> taken = first.tests();
        assertThat(taken).hasSize(1);
        assertThat(second.tests()).isEmpty();
        assertThat(first.tests(new TestResult(taken.getFirst().connector(), 1, null, "Connected.")))
                .hasSize(1);
    }

    @Test
    void pausingKeepsThePositionAndAResetForgetsIt() {
        String path = create();
        Assignment started = first.beat().getFirst();
        first.beat(running(started, 5));
        succeeded(tenant.api().patch(path, Map.of("name", "renamed"), "If-Match", "*"));
        assertThat(first.beat().getFirst().epoch()).isEqualTo(started.epoch());

        assertThat(act(path, "pause").text("status.state")).isEqualTo("paused");
        assertThat(first.beat(running(started, 7))).isEmpty();
        succeeded(act(path, "resume"));
        assertThat(first.beat()).hasSize(1);
        restrict(tenant, "active", "stop_all", "budget_exceeded");
        assertThat(first.beat()).isEmpty();
        assertThat(status(path).text("state")).isEqualTo("paused");
        restrict(tenant, "active", "none", null);
        Assignment resumed = first.beat().getFirst();
        assertThat(resumed.positions()).containsEntry("0", "7");

        assertThat(act(path, "reset").text("status.copied")).isEqualTo("0");
        assertThat(accountService.lease(started.id()).worker()).isNull();
        assertThat(first.beat().getFirst().resets()).isOne();
        assertThat(first.beat(running(resumed, 9)).getFirst().positions()).isEmpty();
    }

    @ParameterizedTest
    @CsvSource({"STALLED, MESSAGE", "RETRYING, DESTINATION"})
    void aSkipReachesTheWorkerOnlyForThePositionThatHoldsItUp(ConnectorState state, Cause cause) {
        String path = create();
        Assignment held = first.beat().getFirst();
        Map<String, Object> body = Map.of("position", "0:5");
        assertThat(tenant.api().post(path + "/actions/skip", body).status()).isEqualTo(409);
        Report stalled = new Report(
                held.id(),
                held.epoch(),
                state,
                cause,
                "Too large.",
                1L,
                null,
                0,
                0,
                0,
                Map.of("0", "5", Positions.BLOCKED, "0:5", Positions.SKIP, "0:2"));
        first.beat(stalled);
        assertThat(status(path).text("blocked_at")).isEqualTo("0:5");
        assertThat(tenant.api()
                        .post(path + "/actions/skip", Map.of("position", "0:4"))
                        .status())
                .isEqualTo(409);
        Tenant other = Tenant.signedUp(base, "stranger");
        assertThat(other.api()
                        .post(other.accountPath() + "/connectors/" + held.id() + "/actions/skip", body)
                        .status())
                .isEqualTo(404);

        succeeded(tenant.api().post(path + "/actions/skip", body));
        Assignment next = first.beat(stalled).getFirst();
        assertThat(next.epoch()).isGreaterThan(held.epoch());
        assertThat(next.positions()).containsEntry(Positions.SKIP, "0:5").containsEntry("0", "5");
        assertThat(tenant.api().post(path + "/actions/skip", body).status()).isEqualTo(409);
    }

    @Test
    void aStreamThatWouldLoseThePositionIsRefused() {
        String streams = tenant.accountPath() + "/streams";
        succeeded(tenant.api().post(streams, Map.of("name", "M", "subjects", List.of("m.>"), "storage", "memory")));
        Map<String, Object> inbound = kafkaIn("in");
        inbound.putAll(Map.of("stream", "M", "subject_prefix", "m"));
        assertThat(tenant.api().post(connectors(), inbound).text("detail")).contains("file storage");

        Map<String, Object> limit = Map.of("consumer_limits", Map.of("inactive_threshold", "1h"));
        succeeded(tenant.api().patch(streams + "/M", limit, "If-Match", "*"));
        Map<String, Object> outbound = new HashMap<>(webhook());
        outbound.put("stream", "M");
        succeeded(tenant.api().post(connectors(), outbound));
    }

    @Test
    void anOddReasonIsCleanedAndStaysAsTheLastError() {
        String path = create();
        Assignment held = first.beat().getFirst();
        first.beat(new Report(
                held.id(),
                held.epoch(),
                ConnectorState.STALLED,
                Cause.MESSAGE,
                "no\0" + "😀".repeat(600),
                -3L,
                null,
                0,
                0,
                0,
                null));
        assertThat(status(path).text("cause")).isEqualTo("message");
        assertThat(status(path).text("lag")).isEqualTo("0");
        first.beat(running(held, 1));
        assertThat(status(path).text("last_error")).startsWith("no 😀").hasSize(1_000);
    }

    @Test
    void aWorkerAnswersSixTestsAMinute() {
        String path = create();
        assertThat(act(path, "test").text("message")).contains("No connector worker");
        first.beat();
        for (int i = 0; i < 6; i++) {
            CompletableFuture<Answer> answer = CompletableFuture.supplyAsync(() -> act(path, "test"));
            TestRequest test = Await.until(
                    Duration.ofSeconds(60),
                    () -> first.tests().stream().findFirst().orElse(null));
            assertThat(second.tests(new TestResult(test.connector(), test.number(), null, "Not its test.")))
                    .isEmpty();
            first.tests(new TestResult(test.connector(), test.number(), Cause.LOGIN, "Wrong password."));
            assertThat(answer.join().text("cause")).isEqualTo("login");
        }
        assertThat(act(path, "test").status()).isEqualTo(429);
    }

    @Test
    void aHeartbeatNeedsAFreshStatementOfAWorker() {
        Heartbeat beat = new Heartbeat(null, 1, false, List.of(), List.of());
        URI uri = base.resolve(Heartbeat.path("first"));
        assertThat(tenant.api()
                        .unchecked("POST", uri.getPath(), Map.of(), Map.of())
                        .status())
                .isEqualTo(401);
        assertThat(TestingWorker.call(TestingWorker.signed(uri, ConnectorNames.ISSUER, QuickProfile.ALTERNATE, beat))
                        .statusCode())
                .isEqualTo(401);
        HttpRequest valid = TestingWorker.signed(uri, ConnectorNames.ISSUER, QuickProfile.SECRET, beat);
        assertThat(TestingWorker.call(valid).statusCode()).isEqualTo(200);
        assertThat(TestingWorker.call(valid).statusCode()).isEqualTo(401);
    }

    private static Report running(Assignment held, long copied) {
        return new Report(
                held.id(),
                held.epoch(),
                ConnectorState.RUNNING,
                null,
                null,
                0L,
                Instant.now(),
                copied,
                0,
                0,
                Map.of("0", Long.toString(copied)));
    }

    private String create() {
        return path(succeeded(tenant.api().post(connectors(), kafkaIn("in"))));
    }

    private Answer act(String path, String action) {
        return tenant.api().post(path + "/actions/" + action, Map.of());
    }

    private Answer status(String path) {
        return tenant.api().get(path + "/status");
    }

    private String connectors() {
        return tenant.accountPath() + "/connectors";
    }

    private String path(Answer created) {
        return connectors() + "/" + created.text("id");
    }

    public static Map<String, Object> webhook() {
        return Map.of(
                "name",
                "hook",
                "type",
                "webhook_out",
                "stream",
                "S",
                "webhook",
                Map.of("url", "https://hooks.test/hush-path"),
                "secrets",
                Map.of("authorization", "Bearer hush-1"));
    }

    private static Map<String, Object> kafkaIn(String name) {
        return new HashMap<>(Map.of(
                "name",
                name,
                "type",
                "kafka_in",
                "stream",
                "S",
                "subject_prefix",
                "s.in",
                "kafka",
                Map.of("bootstrap_servers", List.of("kafka.test"), "topic", "orders")));
    }
}
