package io.penstock.controlplane.delivery;

import static io.penstock.controlplane.PlanTest.await;
import static io.penstock.controlplane.PlanTest.succeeded;
import static org.assertj.core.api.Assertions.assertThat;

import io.nats.client.Connection;
import io.nats.client.ErrorListener;
import io.nats.client.Message;
import io.nats.client.Nats;
import io.nats.client.Options;
import io.penstock.connectorapi.Assignment;
import io.penstock.connectorapi.ConnectorNames;
import io.penstock.connectorapi.ConnectorSecrets;
import io.penstock.connectorapi.Grant;
import io.penstock.connectorapi.TestRequest;
import io.penstock.connectorapi.TestResult;
import io.penstock.controlplane.ApiTest;
import io.penstock.controlplane.testing.ApiClient;
import io.penstock.controlplane.testing.Await;
import io.penstock.controlplane.testing.PostgresResource;
import io.penstock.controlplane.testing.QuickProfile;
import io.penstock.controlplane.testing.RealBrokerProfile;
import io.penstock.controlplane.testing.RealBrokerResource;
import io.penstock.controlplane.testing.RealClient;
import io.penstock.controlplane.testing.Tenant;
import io.penstock.controlplane.testing.TestingWorker;
import io.quarkus.test.junit.QuarkusTest;
import io.quarkus.test.junit.TestProfile;
import java.io.IOException;
import java.net.URI;
import java.net.http.HttpResponse;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import org.eclipse.microprofile.config.ConfigProvider;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Connectors' secrets, NATS users and consumers, with a real account-service and a real node. */
@Tag("e2e")
@QuarkusTest
@TestProfile(RealBrokerProfile.class)
class RealConnectorsTest extends ApiTest {
    private final List<String> errors = new CopyOnWriteArrayList<>();
    private final List<Connection> connections = new ArrayList<>();

    private Tenant tenant;
    private TestingWorker worker;
    private String path;

    @BeforeEach
    void prepare() {
        tenant = Tenant.signedUp(base, "real-connectors");
        succeeded(
                tenant.api().post(tenant.accountPath() + "/streams", Map.of("name", "S", "subjects", List.of("s.>"))));
        succeeded(
                tenant.api().post(tenant.accountPath() + "/streams", Map.of("name", "D", "subjects", List.of("dead"))));
        worker = new TestingWorker(base, "first", 8);
    }

    @AfterEach
    void close() throws InterruptedException {
        worker.leave();
        for (Connection connection : connections) {
            connection.close();
        }
    }

    @Test
    void onlyTheLeaseholderGetsTheSecretsAndOnlyForTheirDestination() {
        Assignment held = create(ConnectorsTest.webhook());
        Grant.Request right = Grant.Request.of(worker.id(), held);
        ConnectorSecrets secrets = grant(held).secrets();
        assertThat(secrets.url()).isEqualTo("https://hooks.test/hush-path");
        assertThat(secrets.authorization()).isEqualTo("Bearer hush-1");

        assertThat(ask(held, Grant.Request.of("second", held)).body()).contains("lease_lost");
        assertThat(ask(held, new Grant.Request(worker.id(), false, held.epoch(), "elsewhere"))
                        .body())
                .contains("secret_mismatch");
        for (String issuer : List.of("control-plane", ConnectorNames.ISSUER)) {
            assertThat(TestingWorker.call(TestingWorker.signed(grants(held), issuer, QuickProfile.SECRET, right))
                            .statusCode())
                    .isEqualTo(401);
        }

        succeeded(tenant.api()
                .patch(
                        path,
                        Map.of(
                                "webhook",
                                Map.of("url", "https://new.test/x"),
                                "secrets",
                                Map.of("authorization", "new")),
                        "If-Match",
                        "*"));
        assertThat(grant(assignment()).secrets())
                .isEqualTo(
                        new ConnectorSecrets(null, null, "new", "https://new.test/x", secrets.signingSecret(), null));
        assertThat(ask(held, right).body()).contains("lease_lost");

        var answer = CompletableFuture.supplyAsync(() -> tenant.api().post(path + "/actions/test", Map.of()));
        TestRequest test = Await.until(
                RealClient.PATIENCE, () -> worker.tests().stream().findFirst().orElse(null));
        Grant forTest = TestingWorker.read(ask(held, Grant.Request.of(worker.id(), test)), Grant.class);
        assertThat(forTest.secrets().authorization()).isEqualTo("new");
        assertThat(forTest.credentials()).isNull();
        worker.tests(new TestResult(test.connector(), test.number(), null, "Connected."));
        assertThat(answer.join().text("ok")).isEqualTo("true");
    }

    @Test
    void aKafkaOutGetsASmallerWindowWhereItsStreamDemandsOne() {
        String streams = tenant.accountPath() + "/streams";
        succeeded(tenant.api()
                .post(
                        streams,
                        Map.of(
                                "name",
                                "L",
                                "subjects",
                                List.of("l"),
                                "consumer_limits",
                                Map.of("max_ack_pending", 50))));
        Assignment held = create(Map.of(
                "name",
                "out",
                "type",
                "kafka_out",
                "stream",
                "L",
                "kafka",
                Map.of("bootstrap_servers", List.of("kafka.test"), "topic", "t")));
        assertThat(tenant.api()
                        .get(streams + "/L/consumers/" + ConnectorNames.consumer(held.id()))
                        .body()
                        .findValuesAsText("max_ack_pending"))
                .containsOnly("50");
    }

    @Test
    void theUserReachesOnlyItsSubjectsAndEndsWithItsLeaseOrAccount() throws Exception {
        Assignment held = create(Map.of(
                "name",
                "in",
                "type",
                "rabbitmq_in",
                "stream",
                "S",
                "subject_prefix",
                "s.in",
                "rabbitmq",
                Map.of("hosts", List.of("amqps://app:pw@rabbit.test"), "queue", "q")));
        Connection old = connect(held);
        assertThat(grant(held).secrets().password()).isEqualTo("pw");
        assertThat(old.request("s.in.a", null, RealClient.PATIENCE).getData())
                .asString()
                .contains("\"seq\"");
        old.publish("s.other", null);
        old.publish("$JS.API.STREAM.DELETE.S", null);
        old.subscribe("s.>");
        await(() -> errors.stream()
                        .filter(error -> error.contains("Permissions Violation"))
                        .count()
                == 3);

        worker.leave();
        worker = new TestingWorker(base, "second", 8);
        Connection next = connect(assignment());
        await(() -> old.getStatus() == Connection.Status.CLOSED);
        assertThat(next.request("s.in.a", null, RealClient.PATIENCE)).isNotNull();
        assertThat(succeeded(tenant.api().get(tenant.accountPath() + "/revocations"))
                        .body()
                        .path("data"))
                .isEmpty();
        succeeded(tenant.api().delete(tenant.accountPath(), "If-Match", "*"));
        await(() -> next.getStatus() == Connection.Status.CLOSED);
    }

    @Test
    void theConsumerFollowsItsConnector() throws Exception {
        Assignment held = create(ConnectorsTest.webhook());
        String name = ConnectorNames.consumer(held.id());
        String consumer = tenant.accountPath() + "/streams/S/consumers/" + name;
        try (RealClient client = RealClient.of(tenant)) {
            client.ask("s.a", "one");
            client.ask("s.b", "two");
        }
        succeeded(tenant.api()
                .patch(
                        path,
                        Map.of(
                                "filter_subjects",
                                List.of("s.b"),
                                "on_error",
                                "dead_letter",
                                "dead_letter_subject",
                                "dead"),
                        "If-Match",
                        "*"));
        Connection runner = connect(assignment());
        pull(runner, held).term();
        RealClient.until(tenant.api(), tenant.accountPath() + "/streams/D", "state.messages", "1");

        succeeded(tenant.api().post(path + "/actions/reset", Map.of()));
        await(() -> runner.getStatus() == Connection.Status.CLOSED);
        Connection restarted = connect(assignment());
        assertThat(pull(restarted, held).getSubject()).isEqualTo("s.b");

        succeeded(tenant.api().get(consumer));
        succeeded(tenant.api().delete(path));
        assertThat(tenant.api().get(consumer).status()).isEqualTo(404);
        PostgresResource.force("update due_task set due_at = now() where kind = 'connector.cleanup'");
        await(() -> restarted.getStatus() == Connection.Status.CLOSED);
    }

    @Test
    void onlyAWebhookThatRetriesEachMessageHasNoAckWindow() {
        ApiClient api = tenant.api();
        Map<String, Object> body = new HashMap<>(ConnectorsTest.webhook());
        body.putAll(Map.of("on_error", "dead_letter", "dead_letter_subject", "dead"));
        String consumer = tenant.accountPath() + "/streams/S/consumers/"
                + ConnectorNames.consumer(create(body).id());

        Map<String, Object> each = Map.of("concurrency", 4, "retry_delays", List.of("90s"));
        assertThat(succeeded(api.patch(path, Map.of("webhook", each), "If-Match", "*"))
                        .body()
                        .path("webhook")
                        .toString())
                .contains("\"max_attempts\":10", "\"retry_delays\":[\"1m30s\"]", "\"timeout\":\"10s\"");
        assertThat(assignment().definition().webhook().retryDelays()).containsExactly("1m30s");
        assertThat(api.get(consumer).body().findValuesAsText("max_ack_pending")).containsOnly("-1");

        Map<String, Object> ordered = Map.of("concurrency", 1, "retry_delays", List.of("10s", "60s", "5m"));
        succeeded(api.patch(path, Map.of("webhook", ordered), "If-Match", "*"));
        assertThat(api.get(consumer).body().findValuesAsText("max_ack_pending")).containsOnly("1000");
    }

    @Test
    void onlyTheConnectorTakesFromItsConsumer() throws Exception {
        Assignment held = create(ConnectorsTest.webhook());
        String name = ConnectorNames.consumer(held.id());
        try (RealClient client = RealClient.of(tenant)) {
            client.ask("s.a", "one");
            Connection app = client.connection();
            String inbox = app.subscribe(app.createInbox()).getSubject();
            for (String pattern : List.of(
                    "API.CONSUMER.MSG.NEXT.S.@",
                    "hub.API.CONSUMER.MSG.NEXT.S.@",
                    "ACK.S.@.1.1.1.0.0",
                    "API.CONSUMER.CREATE.S.@.s.b",
                    "API.CONSUMER.DURABLE.CREATE.S.@",
                    "API.CONSUMER.PAUSE.S.@",
                    "API.CONSUMER.RESET.S.@",
                    "API.CONSUMER.DELETE.S.@")) {
                String subject = "$JS." + pattern.replace("@", name);
                app.publish(subject, inbox, new byte[0]);
                app.flush(RealClient.PATIENCE);
                assertThat(app.getLastError()).contains(subject, "belongs to a connector");
            }
            assertThat(client.ask("$JS.API.CONSUMER.INFO.S." + name, "")
                            .path("num_pending")
                            .asInt())
                    .isOne();
            assertThat(client.ask("$JS.API.CONSUMER.DELETE.S.connector-conn_mine", "")
                            .at("/error/code")
                            .asInt())
                    .isEqualTo(404);
        }
        String consumer = tenant.accountPath() + "/streams/S/consumers/" + name;
        assertThat(List.of(
                        tenant.api().patch(consumer, Map.of("max_deliver", 1), "If-Match", "*"),
                        tenant.api().post(consumer + "/actions/reset", Map.of("seq", "2")),
                        tenant.api().post(consumer + "/actions/pause", Map.of("pause_until", "2099-01-01T00:00:00Z")),
                        tenant.api().delete(consumer, "If-Match", "*")))
                .allSatisfy(
                        answer -> assertThat(answer.text("detail")).contains("belongs to the connector " + held.id()));
        assertThat(pull(connect(held), held).getData()).asString().isEqualTo("one");

        String copies = tenant.accountPath() + "/streams/D/consumers";
        succeeded(tenant.api().post(copies, Map.of("name", name)));
        succeeded(tenant.api().delete(copies + "/" + name, "If-Match", "*"));
    }

    @Test
    void aRestoredStreamKeepsOnlyThePrivateConsumersOfItsOwnReaders() throws Exception {
        ApiClient api = tenant.api();
        String streams = tenant.accountPath() + "/streams";
        succeeded(api.post(streams, Map.of("name", "I", "retention", "interest")));
        Map<String, Object> body = new HashMap<>(ConnectorsTest.webhook());
        body.putAll(Map.of("stream", "I", "filter_subjects", List.of()));
        String consumer = ConnectorNames.consumer(create(body).id());
        try (RealClient client = RealClient.of(tenant)) {
            client.ask("I", "unsent");
        }
        succeeded(api.post(streams + "/I/consumers", Map.of("name", "own", "deliver_policy", "new")));
        succeeded(api.post(streams, Map.of("name", "MIRROR", "mirror", Map.of("name", "I"))));
        RealClient.until(api, streams + "/MIRROR", "state.messages", "1");
        String snapshot = api.post(tenant.accountPath() + "/snapshots", Map.of("stream", "I"))
                .header("Location")
                .replaceAll(".*/v1/", "/v1/");
        assertThat(RealClient.until(api, snapshot, "state", "ready").text("consumers"))
                .isEqualTo("3");
        succeeded(api.delete(streams + "/MIRROR?permanent=true", "If-Match", "*"));

        assertThat(api.post(snapshot + "/actions/restore?dry_run=true", Map.of("name", "COPY"))
                        .text("affected.consumers"))
                .isEqualTo("1");
        succeeded(api.post(snapshot + "/actions/restore", Map.of("name", "COPY")));
        RealClient.until(api, snapshot, "restore.state", "done");
        assertThat(api.get(streams + "/COPY/consumers").body().path("data"))
                .extracting(one -> one.path("name").asText())
                .containsExactly("own");
        succeeded(api.delete(streams + "/COPY/consumers/own", "If-Match", "*"));
        assertThat(api.get(streams + "/COPY").text("state.messages")).isEqualTo("1");

        succeeded(api.delete(streams + "/I?permanent=true", "If-Match", "*"));
        assertThat(api.post(snapshot + "/actions/restore?dry_run=true", Map.of("name", "I"))
                        .text("affected.consumers"))
                .isEqualTo("3");
        succeeded(api.post(snapshot + "/actions/restore", Map.of("name", "I")));
        RealClient.until(api, snapshot, "restore.state", "done");
        assertThat(api.get(streams + "/I/consumers/" + consumer).text("num_pending"))
                .isEqualTo("1");
        assertThat(api.get(streams + "/I/consumers").body().path("data")).hasSize(3);
    }

    @Test
    void aFilterOrStartThatTheStreamCannotServeIsRefused() throws Exception {
        String streams = tenant.accountPath() + "/streams";
        succeeded(
                tenant.api().post(streams, Map.of("name", "Q", "subjects", List.of("old"), "retention", "workqueue")));
        try (RealClient client = RealClient.of(tenant)) {
            client.ask("old", "stored");
        }
        succeeded(tenant.api().patch(streams + "/Q", Map.of("subjects", List.of("q.*")), "If-Match", "*"));
        Map<String, Object> body = new HashMap<>(ConnectorsTest.webhook());
        body.putAll(Map.of("stream", "Q", "filter_subjects", List.of("old", "q.>")));
        create(body);
        assertThat(tenant.api()
                        .patch(path, Map.of("filter_subjects", List.of("Q.>")), "If-Match", "*")
                        .text("detail"))
                .contains("Q.> matches no subject");
        assertThat(tenant.api()
                        .patch(path, Map.of("start", "new"), "If-Match", "*")
                        .text("detail"))
                .contains("work queue");
    }

    @Test
    void renewalsDoNotFillTheAuditChain() throws Exception {
        Assignment held = create(ConnectorsTest.webhook());
        for (int i = 0; i < 4; i++) {
            grant(held);
        }
        // Midnight may have added a second entry.
        assertThat(RealBrokerResource.auditEntries("connector.granted", held.id()))
                .isBetween(1L, 2L);
    }

    @Test
    void aResetKeepsTheUnsentMessagesOfAnInterestStream() throws Exception {
        String streams = tenant.accountPath() + "/streams";
        succeeded(tenant.api().post(streams, Map.of("name", "I", "subjects", List.of("i"), "retention", "interest")));
        Map<String, Object> body = new HashMap<>(ConnectorsTest.webhook());
        body.put("stream", "I");
        Assignment held = create(body);
        try (RealClient client = RealClient.of(tenant)) {
            client.ask("i", "unsent");
        }
        succeeded(tenant.api().post(path + "/actions/reset", Map.of()));
        assertThat(tenant.api().get(streams + "/I/consumers").body().path("data"))
                .singleElement()
                .satisfies(consumer -> {
                    assertThat(consumer.findPath("name").asText()).isEqualTo(ConnectorNames.consumer(held.id()));
                    assertThat(consumer.findPath("num_pending").asInt()).isOne();
                });
    }

    private static Message pull(Connection connection, Assignment held) throws InterruptedException {
        var inbox = connection.subscribe(connection.createInbox());
        connection.publish(
                "$JS.API.CONSUMER.MSG.NEXT.S." + ConnectorNames.consumer(held.id()), inbox.getSubject(), new byte[0]);
        return inbox.nextMessage(RealClient.PATIENCE);
    }

    private Assignment create(Map<String, Object> body) {
        path = tenant.accountPath() + "/connectors/"
                + succeeded(tenant.api().post(tenant.accountPath() + "/connectors", body))
                        .text("id");
        return assignment();
    }

    private Assignment assignment() {
        return Await.until(
                RealClient.PATIENCE,
                () -> worker.beat().stream()
                        .filter(one -> path.endsWith(one.id()))
                        .findFirst()
                        .orElse(null));
    }

    private Grant grant(Assignment held) {
        return TestingWorker.read(ask(held, Grant.Request.of(worker.id(), held)), Grant.class);
    }

    private static HttpResponse<String> ask(Assignment held, Grant.Request request) {
        return TestingWorker.call(
                TestingWorker.signed(grants(held), ConnectorNames.ISSUER, QuickProfile.ALTERNATE, request));
    }

    private static URI grants(Assignment held) {
        return ConfigProvider.getConfig()
                .getValue("penstock.account-service.url", URI.class)
                .resolve(Grant.path(held.id()));
    }

    private Connection connect(Assignment held) throws IOException, InterruptedException {
        connections.add(Nats.connect(Options.builder()
                .server(RealBrokerResource.nodeUrl())
                .authHandler(Nats.staticCredentials(grant(held).credentials().getBytes(StandardCharsets.US_ASCII)))
                .inboxPrefix(ConnectorNames.inboxPrefix(held.id()))
                .connectionTimeout(RealClient.PATIENCE)
                .noReconnect()
                .errorListener(new ErrorListener() {
                    @Override
                    public void errorOccurred(Connection connection, String error) {
                        errors.add(error);
                    }
                })
                .build()));
        return connections.getLast();
    }
}
