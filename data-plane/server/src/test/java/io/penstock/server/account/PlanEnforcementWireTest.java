package io.penstock.server.account;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import io.nats.client.Connection;
import io.nats.client.ErrorListener;
import io.nats.client.JetStreamOptions;
import io.nats.client.Message;
import io.nats.client.Nats;
import io.nats.client.Options;
import io.nats.client.Subscription;
import io.nats.client.api.PublishAck;
import io.penstock.claims.AccountClaims;
import io.penstock.claims.AccountLimits;
import io.penstock.claims.Export;
import io.penstock.claims.Import;
import io.penstock.claims.JetStreamClaimLimits;
import io.penstock.claims.ShareKind;
import io.penstock.server.TestingIdentities;
import io.penstock.server.TestingProcessCluster;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.TimeUnit;
import org.awaitility.Awaitility;
import org.awaitility.core.ThrowingRunnable;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Restrictions and pooled limits from pushed claims, on three nodes, with the command-line client and jnats. */
@Tag("wire")
class PlanEnforcementWireTest {
    private static final String POOLED = "penstock.pooled_limits";
    private static final Duration ANSWER = Duration.ofSeconds(30);

    /** jnats may wait this long after a refusal. */
    private static final Duration HANDSHAKE = Duration.ofSeconds(3);

    private static final ObjectMapper JSON = new ObjectMapper();

    @TempDir
    private static Path directory;

    private static TestingIdentities identities;

    @AutoClose
    private static TestingProcessCluster nodes;

    private final List<Connection> connections = new CopyOnWriteArrayList<>();
    private final List<String> errors = new CopyOnWriteArrayList<>();

    @BeforeAll
    static void form() throws Exception {
        assertThat(TestingProcessCluster.cli())
                .as("the nats command is installed")
                .isNotNull();
        identities = new TestingIdentities(directory);
        nodes = new TestingProcessCluster(directory, 3, identities, null);
        nodes.startAll();
        push(-1, -1, -1);
        nodes.succeed(0, "stream", "add", "FIRST", "--subjects=first", "--replicas=3", "--defaults");
    }

    @AfterEach
    void reset() throws Exception {
        for (Connection connection : connections) {
            connection.close();
        }
        push(-1, -1, -1);
        Connection client = connect(0);
        JsonNode names = api(client, "STREAM.NAMES", "{}");
        assertThat(names.has("error")).as("%s", names).isFalse();
        for (JsonNode stream : names.path("streams")) {
            JsonNode deleted = api(client, "STREAM.DELETE." + stream.asText(), "");
            assertThat(deleted.has("error")).as("%s", deleted).isFalse();
        }
        client.close();
    }

    private static void await(String what, ThrowingRunnable assertion) {
        Awaitility.await(what)
                .pollInSameThread()
                .atMost(TestingProcessCluster.PATIENCE)
                .ignoreExceptions()
                .untilAsserted(assertion);
    }

    private static void push(long connections, long bytes, long consumers, String... tags) throws Exception {
        JetStreamClaimLimits jetStream = new JetStreamClaimLimits(bytes, bytes, -1, consumers, -1, -1, -1, false);
        nodes.push(identities.accountJwt(
                new AccountLimits(-1, -1, -1, -1, -1, true, false, connections, 0, jetStream, Map.of()), tags));
    }

    private Options.Builder options(int node) throws IOException {
        return Options.builder()
                .server("nats://127.0.0.1:" + nodes.node(node).port("nats"))
                .authHandler(Nats.credentials(identities.credentials("a").toString()))
                .ignoreDiscoveredServers()
                .connectionTimeout(HANDSHAKE)
                .maxReconnects(-1)
                .reconnectWait(Duration.ofMillis(500))
                .errorListener(new ErrorListener() {
                    @Override
                    public void errorOccurred(Connection connection, String error) {
                        errors.add(error);
                    }
                });
    }

    private Connection connect(int node) throws Exception {
        return connect(options(node));
    }

    private Connection connect(Options.Builder options) throws Exception {
        connections.add(Nats.connect(options.connectionTimeout(ANSWER).build()));
        return connections.getLast();
    }

    private static JsonNode api(Connection client, String subject, String body) throws Exception {
        Message answer = client.request("$JS.API." + subject, body.getBytes(UTF_8), ANSWER);
        assertThat(answer).as("an answer to " + subject).isNotNull();
        return JSON.readTree(answer.getData());
    }

    private static void create(Connection client, String name, String more) throws Exception {
        JsonNode made = api(client, "STREAM.CREATE." + name, "{\"name\":\"" + name + "\"," + more + "}");
        assertThat(made.has("error")).as(made.toString()).isFalse();
    }

    private static void refused(String reason, int node, String... arguments) {
        TestingProcessCluster.Output output = nodes.user(node, arguments);
        assertThat(output.text()).contains(reason);
        assertThat(output.code()).as(output.text()).isNotZero();
    }

    /** Starts a subscriber of the command-line client, which writes to the file. */
    private static Process subscriber(Path output) throws IOException {
        return new ProcessBuilder(
                        TestingProcessCluster.cli().toString(),
                        "--no-context",
                        "--server=nats://127.0.0.1:" + nodes.node(1).port("nats"),
                        "--creds=" + identities.credentials("a"),
                        "subscribe",
                        "news")
                .redirectErrorStream(true)
                .redirectOutput(output.toFile())
                .start();
    }

    /** The messages of a stream and the position of its consumer {@code c}. */
    private static List<String> contents(Connection client, String stream) throws Exception {
        List<String> all = new ArrayList<>();
        JsonNode state = api(client, "STREAM.INFO." + stream, "").get("state");
        all.add(state.toString());
        for (int sequence = 1; sequence <= state.get("last_seq").asInt(); sequence++) {
            all.add(api(client, "STREAM.MSG.GET." + stream, "{\"seq\":" + sequence + "}")
                    .get("message")
                    .toString());
        }
        JsonNode consumer = api(client, "CONSUMER.INFO." + stream + ".c", "");
        for (String field : List.of(
                "/delivered/consumer_seq",
                "/delivered/stream_seq",
                "/ack_floor/consumer_seq",
                "/ack_floor/stream_seq",
                "/num_ack_pending",
                "/num_redelivered",
                "/num_pending")) {
            all.add(field + " " + consumer.requiredAt(field));
        }
        return all;
    }

    private static Message pull(Connection client, String stream) throws InterruptedException {
        Subscription inbox = client.subscribe(client.createInbox());
        client.publish("$JS.API.CONSUMER.MSG.NEXT." + stream + ".c", inbox.getSubject(), new byte[0]);
        Message message = inbox.nextMessage(ANSWER);
        inbox.unsubscribe();
        return message;
    }

    private static void consumeSome(Connection client, String stream) throws Exception {
        api(
                client,
                "CONSUMER.CREATE." + stream + ".c",
                "{\"stream_name\":\"" + stream + "\",\"config\":{\"durable_name\":\"c\",\"ack_policy\":\"explicit\"}}");
        for (int i = 0; i < 20; i++) {
            assertThat(client.request(stream, ("message " + i).getBytes(UTF_8), ANSWER))
                    .isNotNull();
        }
        for (int i = 0; i < 8; i++) {
            Message message = pull(client, stream);
            if (i != 3 && i != 5) {
                assertThat(client.request(message.getReplyTo(), null, ANSWER)).isNotNull();
            }
        }
    }

    private static long egressWaits(int node) throws Exception {
        return nodes.node(node)
                .get("metrics")
                .body()
                .lines()
                .filter(line -> line.startsWith("penstock_account_rate_limited") && line.contains("egress_bytes"))
                .mapToLong(line -> (long) Double.parseDouble(line.substring(line.lastIndexOf(' ') + 1)))
                .sum();
    }

    @Test
    void outputAboveTheEgressRateWaitsUntilTheRateIsLifted() throws Exception {
        push(-1, -1, -1, "penstock.egress_bytes_per_second:1000");
        Connection client = connect(0);
        Subscription received = client.subscribe("news");
        long before = egressWaits(0);
        client.publish("news", new byte[1_000_000]);
        assertThat(received.nextMessage(ANSWER)).isNotNull();
        client.publish("news", new byte[1]);

        await("the connection waits", () -> assertThat(egressWaits(0)).isGreaterThan(before));
        assertThat(received.nextMessage(Duration.ofMillis(200))).isNull();
        push(-1, -1, -1);
        assertThat(received.nextMessage(ANSWER).getData()).hasSize(1);
    }

    @Test
    void aClientConnectsAndIsAnsweredWhileAnotherHasUsedUpTheEgressRate() throws Exception {
        push(-1, -1, -1, "penstock.egress_bytes_per_second:1000");
        Connection greedy = connect(0);
        Subscription received = greedy.subscribe("news");
        greedy.publish("news", new byte[1_000_000]);
        assertThat(received.nextMessage(ANSWER)).isNotNull();

        Connection modest = connect(0);
        for (int i = 0; i < 10; i++) {
            modest.flush(ANSWER);
        }
        push(-1, -1, -1);
    }

    @Test
    void aStreamIsNotMovedWhilePublishingIsStopped() throws Exception {
        Connection client = connect(0);
        create(client, "STAYS", "\"num_replicas\":1");
        push(-1, -1, -1, "penstock-restriction:stop_publish:allowance_used");

        String moved = "{\"name\":\"STAYS\",\"num_replicas\":1,\"placement\":{\"tags\":[\"az:b\"]}}";
        await(
                "the refusal",
                () -> assertThat(api(client, "STREAM.UPDATE.STAYS", moved).toString())
                        .contains("stop_publish is in force: allowance_used"));
        push(-1, -1, -1);
    }

    /** The pull asks for more than a connection may have waiting. */
    @Test
    void aLargePullUnderTheEgressRateMakesNoSlowConsumer() throws Exception {
        int count = 130;
        Connection client = connect(0);
        create(client, "LARGE", "\"num_replicas\":1");
        for (int i = 0; i < count; i++) {
            assertThat(client.request("LARGE", new byte[1_000_000], ANSWER)).isNotNull();
        }
        api(client, "CONSUMER.CREATE.LARGE.c", "{\"stream_name\":\"LARGE\",\"config\":{\"durable_name\":\"c\"}}");
        push(-1, -1, -1, "penstock.egress_bytes_per_second:20000000");

        Subscription inbox = client.subscribe(client.createInbox());
        client.publish("$JS.API.CONSUMER.MSG.NEXT.LARGE.c", inbox.getSubject(), "{\"batch\":500}".getBytes(UTF_8));
        for (int i = 0; i < count; i++) {
            assertThat(inbox.nextMessage(ANSWER)).as("message %d", i).isNotNull();
        }
        assertThat(errors).isEmpty();
        assertThat(egressWaits(0) + egressWaits(1) + egressWaits(2)).isPositive();
    }

    @Test
    void aSuspensionOutlastsARestartLosesNothingAndClientsReturnByThemselves() throws Exception {
        Connection client = connect(0);
        create(client, "R3", "\"num_replicas\":3");
        create(client, "R1", "\"num_replicas\":1");
        consumeSome(client, "R3");
        consumeSome(client, "R1");
        List<List<String>> before = List.of(contents(client, "R3"), contents(client, "R1"));
        Path heard = directory.resolve("subscriber.txt");
        Process subscriber = subscriber(heard);
        try {
            awaitHeard(client, heard, "before");

            push(0, -1, -1, "penstock-restriction:stop_all:payment_overdue");
            await("both clients are told", () -> {
                assertThat(errors).contains("Permissions Violation: Account Suspended: payment_overdue");
                assertThat(heard).content().contains("Account Suspended: payment_overdue");
            });
            for (int node = 0; node < 3; node++) {
                nodes.kill(node);
            }
            nodes.startAll();
            for (int node = 0; node < 3; node++) {
                refused("Account Suspended: payment_overdue", node, "publish", "news", "x");
            }
            push(-1, -1, -1);

            awaitHeard(client, heard, "after");
            await(
                    "all is as before",
                    () -> assertThat(List.of(contents(client, "R3"), contents(client, "R1")))
                            .isEqualTo(before));
        } finally {
            subscriber.destroyForcibly();
        }
    }

    private static void awaitHeard(Connection publisher, Path heard, String text) {
        await("the subscriber hears " + text, () -> {
            publisher.publish("news", ("news from " + text).getBytes(UTF_8));
            assertThat(heard).content().contains("news from " + text);
        });
    }

    @Test
    void blockGrowthRefusesWritesAndLetsKeysAndObjectsBeDeleted() throws Exception {
        String file =
                Files.writeString(directory.resolve("object.txt"), "content").toString();
        String backup = directory.resolve("blocked").toString();
        nodes.succeed(0, "kv", "add", "K", "--replicas=3");
        nodes.succeed(0, "kv", "put", "K", "key", "value");
        nodes.succeed(0, "object", "add", "O");
        nodes.succeed(0, "object", "put", "O", file, "--name=o", "--no-progress");
        nodes.succeed(0, "stream", "add", "GONE", "--subjects=gone", "--defaults");
        nodes.succeed(0, "stream", "backup", "GONE", backup, "--no-progress");

        push(-1, -1, -1, "penstock-restriction:block_growth:budget_exceeded");

        String reason = "block_growth is in force: budget_exceeded";
        refused(reason, 1, "kv", "put", "K", "key", "other");
        refused(reason, 2, "object", "put", "O", file, "--name=p", "--no-progress");
        refused(reason, 1, "stream", "edit", "GONE", "--replicas=3", "-f");
        nodes.succeed(1, "stream", "rm", "GONE", "-f");
        refused(reason, 1, "stream", "restore", backup, "--no-progress");
        assertThat(nodes.succeed(2, "kv", "get", "K", "key", "--raw")).isEqualTo("value");
        nodes.succeed(1, "kv", "purge", "K", "key", "-f");
        nodes.succeed(2, "object", "del", "O", "o", "-f");
        nodes.succeed(0, "publish", "core", "goes on");
    }

    @Test
    void anotherAccountCannotWriteThroughAnImport() throws Exception {
        create(connect(0), "IN", "\"num_replicas\":3");
        var exporter = AccountClaims.builder(identities.account(), "A")
                .limits(AccountLimits.UNLIMITED.withJetStream(
                        new JetStreamClaimLimits(-1, -1, -1, -1, -1, -1, -1, false)))
                .exports(List.of(Export.of("in", "IN", ShareKind.SERVICE)));
        nodes.push(identities.signed(exporter.build()));
        nodes.push(identities.signed(AccountClaims.builder(identities.addAccount("b"), "B")
                .imports(List.of(Import.of("in", "IN", identities.account(), ShareKind.SERVICE)))
                .build()));
        Options.Builder asNeighbour = options(1)
                .authHandler(Nats.credentials(identities.credentials("b").toString()));
        Connection neighbour = connect(asNeighbour);
        assertThat(neighbour.request("IN", null, ANSWER).getData())
                .asString(UTF_8)
                .doesNotContain("error");

        nodes.push(identities.signed(
                exporter.tags(List.of("penstock-restriction:stop_all:legal")).build()));

        assertThat(neighbour.request("IN", null, ANSWER).getData())
                .asString(UTF_8)
                .contains("10002");
        assertThat(neighbour.getStatistics().getReconnects()).isZero();
    }

    @Test
    void stopPublishRefusesPublishesOnALiveConnectionWhichGoesOnConsuming() throws Exception {
        Connection client = connect(2);
        create(client, "S", "\"num_replicas\":3");
        consumeSome(client, "S");
        var subscription = client.subscribe("core");
        var jetStream = client.jetStream(
                JetStreamOptions.builder().requestTimeout(ANSWER).build());

        push(-1, -1, -1, "penstock-restriction:stop_publish:allowance_used");

        String reason = "stop_publish is in force: allowance_used";
        client.publish("core", "refused".getBytes(UTF_8));
        await(
                "the client is told",
                () -> assertThat(errors).contains("Permissions Violation for Publish to \"core\": " + reason));
        assertThatThrownBy(() -> jetStream.publish("S", new byte[1])).hasMessageContainingAll(reason, "10002");
        assertThat(nodes.user(0, "publish", "core", "refused").text()).contains(reason);
        Message next = pull(client, "S");
        assertThat(client.request(next.getReplyTo(), null, ANSWER)).isNotNull();

        push(-1, -1, -1);
        client.publish("core", "taken".getBytes(UTF_8));
        assertThat(subscription.nextMessage(ANSWER).getData()).asString(UTF_8).isEqualTo("taken");
        assertThat(client.getStatistics().getReconnects()).isZero();
    }

    @Test
    void publishersOnThreeNodesDoNotPassAPooledLimit() throws Exception {
        long limit = 1_000_000;
        push(-1, limit, -1, POOLED);
        List<Connection> clients = List.of(connect(0), connect(1), connect(2));
        create(clients.getFirst(), "RESERVED", "\"num_replicas\":3,\"max_bytes\":100000");
        for (int node = 0; node < 3; node++) {
            create(clients.getFirst(), "S" + node, "\"placement\":{\"tags\":[\"az:" + "abc".charAt(node) + "\"]}");
        }

        List<CompletableFuture<PublishAck>> acks = new ArrayList<>();
        JetStreamOptions patient =
                JetStreamOptions.builder().requestTimeout(ANSWER).build();
        for (int i = 0; i < 3000; i++) {
            acks.add(clients.get(i % 3).jetStream(patient).publishAsync("S" + i % 3, new byte[1000]));
        }
        var _ = CompletableFuture.allOf(acks.toArray(CompletableFuture[]::new))
                .exceptionally(refusal -> null)
                .get(2, TimeUnit.MINUTES);

        long stored = api(clients.getFirst(), "INFO", "").path("storage").asLong();
        assertThat(stored + 300_000).isBetween(limit * 8 / 10, limit);
        await("every node reports its capacity and its replica's reservation", () -> {
            String answers = nodes.system(0, "request", "$SYS.REQ.SERVER.PING.STATSZ", "{}", "--raw", "--replies=3")
                    .text();
            List<JsonNode> all =
                    JSON.readerFor(JsonNode.class).<JsonNode>readValues(answers).readAll();
            assertThat(all).hasSize(3).allSatisfy(answer -> {
                JsonNode figures = answer.at("/statsz/jetstream");
                assertThat(figures.at("/config/max_storage").asLong()).isPositive();
                assertThat(figures.at("/stats/reserved_storage").asLong()).isEqualTo(100_000);
            });
        });
    }

    @Test
    void aRestoreNeedsRoomBesideReservationsAndPlacesForItsConsumers() throws Exception {
        String backup = directory.resolve("pooled").toString();
        Connection client = connect(0);
        create(client, "S", "\"num_replicas\":3");
        consumeSome(client, "S");
        long bytes = api(client, "STREAM.INFO.S", "").at("/state/bytes").asLong();
        nodes.succeed(0, "stream", "backup", "S", backup, "--no-progress");
        api(client, "STREAM.DELETE.S", "");
        create(client, "OTHER", "\"max_bytes\":10000");
        consumeSome(client, "OTHER");

        push(-1, 10_000 + 3 * bytes - 1, 2, POOLED);
        refused("insufficient storage", 1, "stream", "restore", backup, "--no-progress");
        push(-1, 10_000 + 3 * bytes, 1, POOLED);
        refused("maximum consumers", 1, "stream", "restore", backup, "--no-progress");
        push(-1, 10_000 + 3 * bytes, 2, POOLED);
        nodes.succeed(1, "stream", "restore", backup, "--no-progress");

        // The restore holds no room any more.
        api(client, "STREAM.DELETE.S", "");
        create(client, "ALL", "\"max_bytes\":" + 3 * bytes);
    }

    @Test
    void aDeletedStreamsRoomIsFreeForItsRestoreAtOnce() throws Exception {
        push(-1, 100_000, -1, POOLED);
        Connection client = connect(0);
        // In two of the zones, the metadata leader knows the stream's size from another node's reports.
        for (String zone : List.of("a", "b", "c")) {
            String backup = directory.resolve("deleted-" + zone).toString();
            create(client, "S", "\"placement\":{\"tags\":[\"az:" + zone + "\"]}");
            client.request("S", new byte[60_000], ANSWER);
            nodes.succeed(0, "stream", "backup", "S", backup, "--no-progress");
            assertThat(api(client, "INFO", "").path("storage").asLong()).isGreaterThan(60_000);
            api(client, "STREAM.DELETE.S", "");

            nodes.succeed(0, "stream", "restore", backup, "--no-progress");

            JsonNode state = api(client, "STREAM.INFO.S", "").path("state");
            assertThat(state.path("messages").asInt()).isOne();
            api(client, "STREAM.DELETE.S", "");
        }
    }

    @Test
    void connectionsToThreeNodesAtOnceEndAtTheLimit() throws Exception {
        push(4, -1, -1);

        try (ExecutorService threads = Executors.newCachedThreadPool()) {
            for (int i = 0; i < 18; i++) {
                Options options = options(i % 3).noReconnect().build();
                var _ = threads.submit(() -> connections.add(Nats.connect(options)));
            }
        }

        await(
                "the excess is closed",
                () -> assertThat(connections)
                        .filteredOn(connection -> connection.getStatus() == Connection.Status.CONNECTED)
                        .hasSizeBetween(1, 4));
        assertThat(errors).contains("maximum account active connections exceeded");
    }
}
