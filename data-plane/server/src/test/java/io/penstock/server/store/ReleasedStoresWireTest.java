package io.penstock.server.store;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import io.nats.client.Connection;
import io.nats.client.Message;
import io.nats.client.Nats;
import io.nats.client.Options;
import io.nats.client.Subscription;
import io.nats.client.impl.Headers;
import io.penstock.consensus.link.VersionRange;
import io.penstock.server.TestingClient;
import io.penstock.server.TestingNodeProcess;
import io.penstock.server.TestingProcessCluster;
import io.penstock.testkit.FreePorts;
import io.penstock.testkit.mqtt.Connect;
import io.penstock.testkit.mqtt.MqttWireClient;
import io.penstock.testkit.mqtt.Packet;
import io.penstock.testkit.mqtt.Publish;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Base64;
import java.util.List;
import java.util.Set;
import java.util.function.Consumer;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.FieldSource;

/** Opens the stores and the backups that a release wrote and compares them with its answers: docs/internals/release-fixtures.md. */
@Tag("wire")
@SuppressWarnings("try") // Closing a jnats connection may throw InterruptedException.
class ReleasedStoresWireTest {
    private static final String FIRST_RELEASE = "096f7c5";
    static final List<String> RELEASES =
            List.of(FIRST_RELEASE, "8a3009f", "f0606c88", "f74a985a", "3b18ff09", "306e877b", "46cede61");
    private static final List<Integer> CLUSTER_VERSIONS = List.of(0, 3, 8, 10, 16, 16, 17);
    static final List<String> WITH_REGIONS = RELEASES.subList(1, RELEASES.size());
    static final List<String> WITH_ARCHIVE = RELEASES.subList(2, RELEASES.size());
    static final List<String> WITH_FAILOVER_AND_HOLDS = RELEASES.subList(3, RELEASES.size());
    static final List<String> WITH_SUPERSESSION = RELEASES.subList(6, RELEASES.size());
    private static final Path FIXTURES = Path.of("../../tests/releases").toAbsolutePath();
    private static final ObjectMapper JSON = new ObjectMapper();
    private static final Duration ANSWER = Duration.ofSeconds(30);
    private static final String MQTT = "mqtt { listen: '127.0.0.1:-1', consumer_inactive_threshold: '876000h' }\n";
    private static final String GATEWAY =
            "gateway { name: %s, listen: '127.0.0.1:%d', gateways: [{ name: %s, url: 'nats://127.0.0.1:%d' }] }";

    /** Fields that describe the running server or the present moment, not what is stored. */
    private static final Set<String> TRANSIENT = Set.of(
            "ts", "cluster", "active", "last_active", "copied_at", "pause_remaining", "_nats.ver", "_nats.level");

    @TempDir
    private Path directory;

    @ParameterizedTest
    @FieldSource("RELEASES")
    void opensTheStoreOfOneNode(String release) throws Exception {
        try (TestingNodeProcess node = startOn(release + "/store-single", "");
                Connection client = connect(node)) {
            assertRecordedAnswers(client, release + "/store-single", "");
            assertSealedSegments(client);
            assertFeaturesGoOn(node, client, release);
            assertWorkGoesOn(client);
            assertNewWritesSurviveAKill("ORDERS", "orders.0", node);
        }
    }

    @ParameterizedTest
    @FieldSource("RELEASES")
    void opensAnEncryptedStore(String release) throws Exception {
        try (TestingNodeProcess node = startOn(release + "/store-encrypted", "key: \"test-key-not-a-secret\"");
                Connection client = connect(node)) {
            assertRecordedAnswers(client, release + "/store-encrypted", "");
            assertFeaturesGoOn(node, client, release);
            assertWorkGoesOn(client);
            assertNewWritesSurviveAKill("ORDERS", "orders.0", node);
        }
    }

    @ParameterizedTest
    @FieldSource("RELEASES")
    void opensTheStoresOfACluster(String release) throws Exception {
        try (TestingProcessCluster nodes = unpackCluster(release)) {
            nodes.startAll();
            try (Connection client = connect(nodes.node(0))) {
                assertRecordedAnswers(client, release + "/store-cluster", "");
                nodes.awaitWhole(0, "ORDERS", 3);
                assertFeaturesGoOn(nodes.node(0), client, release);
                assertWorkGoesOn(client);
            }
            assertNewWritesSurviveAKill("ORDERS", "orders.0", nodes.node(0), nodes.node(1), nodes.node(2));
        }
    }

    /** The member that is down keeps the cluster version at the release's, while the others write today's records. */
    @ParameterizedTest
    @FieldSource("RELEASES")
    void takesNewWritesWhileAMemberIsDownAndGivesThemToItLater(String release) throws Exception {
        try (TestingProcessCluster nodes = unpackCluster(release)) {
            nodes.start(0);
            nodes.start(1);
            TestingNewWrites writes;
            try (TestingClient client = TestingClient.connect(nodes.node(0), "a")) {
                nodes.awaitLeader(0, "ORDERS");
                assertRecordedAnswers(client.nats(), release + "/store-cluster", ".ORDERS");
                assertWorkGoesOn(client.nats());
                writes = TestingNewWrites.write(client, "ORDERS", "orders.0");
            }
            killAndLaunch(nodes.node(0), nodes.node(1));
            writes.assertKept(nodes.node(0));
            awaitClusterVersion(nodes.node(0), CLUSTER_VERSIONS.get(RELEASES.indexOf(release)));

            nodes.start(2);
            nodes.awaitReady();
            nodes.awaitWhole(2, "ORDERS", 3);
            awaitClusterVersion(nodes.node(2), VersionRange.SUPPORTED.highest());
            try (TestingClient client = TestingClient.connect(nodes.node(2), "a")) {
                assertRecordedAnswers(client.nats(), release + "/store-cluster", "^(?!.*ORDERS)");
                if (!nodes.awaitLeader(2, "ORDERS").equals("n2")) {
                    client.require("STREAM.LEADER.STEPDOWN.ORDERS", "{'placement':{'preferred':'n2'}}");
                }
                client.await("STREAM.INFO.ORDERS", "/cluster/leader", "n2");
            }
            writes.assertKept(nodes.node(2));
        }
    }

    private TestingProcessCluster unpackCluster(String release) throws IOException, InterruptedException {
        unpack(release + "/store-cluster", directory);
        TestingProcessCluster nodes = new TestingProcessCluster(directory, 3, null, null);
        nodes.configure(MQTT);
        nodes.jetStream("archive { dir: '%s' }".formatted(directory.resolve("archive")));
        return nodes;
    }

    private static void awaitClusterVersion(TestingNodeProcess node, int version) {
        TestingClient.eventually()
                .untilAsserted(() -> assertThat(node.get("metrics")
                                .body()
                                .lines()
                                .filter(line -> line.startsWith("penstock_cluster_version")))
                        .containsExactly("penstock_cluster_version " + version));
    }

    /** Writes through the first node, and kills all. */
    private static void assertNewWritesSurviveAKill(String stream, String subject, TestingNodeProcess... nodes)
            throws IOException, InterruptedException {
        TestingNewWrites writes;
        try (TestingClient client = TestingClient.connect(nodes[0], "a")) {
            writes = TestingNewWrites.write(client, stream, subject);
        }
        killAndLaunch(nodes);
        Stream.of(nodes).forEach(TestingNodeProcess::awaitReady);
        writes.assertKept(nodes[0]);
    }

    private static void killAndLaunch(TestingNodeProcess... nodes) {
        Stream.of(nodes).forEach(TestingNodeProcess::kill);
        Stream.of(nodes).forEach(TestingNodeProcess::launch);
    }

    @ParameterizedTest
    @FieldSource("WITH_REGIONS")
    void opensTheStoresOfTwoRegions(String release) throws Exception {
        unpack(release + "/store-regions", directory);
        List<Integer> ports = FreePorts.take(2);
        try (TestingNodeProcess east = start("n0", "", GATEWAY.formatted("east", ports.get(0), "west", ports.get(1)));
                Connection client = connect(east)) {
            east.allowError("Error connecting to gateway \"west\"");
            // The west is still away, so these names come from the east's store.
            awaitAnswer(
                    client,
                    "$JS.API.STREAM.NAMES",
                    "",
                    answer -> assertThat(answer.path("streams").toString()).contains("MIRROR", "SOURCED"));
            try (TestingNodeProcess west =
                    start("n1", "", GATEWAY.formatted("west", ports.get(1), "east", ports.get(0)))) {
                // The gateway connects in the background.
                for (String copy : List.of("MIRROR", "SOURCED")) {
                    awaitMessage(client, copy, 3, "event 3");
                }
                if (WITH_FAILOVER_AND_HOLDS.contains(release)) {
                    awaitAnswer(
                            client,
                            "$JS.API.STREAM.INFO.STANDBY_WEST",
                            "",
                            info -> assertThat(info.path("failover").has("copied_at"))
                                    .isTrue());
                }
                assertRecordedAnswers(client, release + "/store-regions", "");
                assertCopiesGoOn(client);
                if (WITH_FAILOVER_AND_HOLDS.contains(release)) {
                    assertFailoverGoesOn(client);
                }
                if (WITH_SUPERSESSION.contains(release)) {
                    assertRolesStay(client);
                }
                west.allowError("Error connecting to gateway \"east\"");
                assertNewWritesSurviveAKill("EVENTS", "events.c", east, west);
            }
        }
    }

    /** The east stays away, so the consumer's position and the origin's settings come from the west's store. */
    @ParameterizedTest
    @FieldSource("WITH_FAILOVER_AND_HOLDS")
    void promotesAStoredFailoverMirrorWithoutItsOrigin(String release) throws Exception {
        unpack(release + "/store-regions", directory);
        List<Integer> ports = FreePorts.take(2);
        try (TestingNodeProcess west = start("n1", "", GATEWAY.formatted("west", ports.get(1), "east", ports.get(0)));
                Connection client = connect(west)) {
            west.allowError("Error connecting to gateway \"east\"");

            JsonNode promoted = ask(client, "$JS.API.STREAM.PROMOTE.STANDBY_WEST", "");

            assertThat(promoted.at("/config/retention").asText())
                    .as("%s", promoted)
                    .isEqualTo("workqueue");
            assertThat(next(client, "STANDBY.runner").getData()).asString(UTF_8).isEqualTo("job 2");
            assertThat(publish(client, "STANDBY", null)).isGreaterThan(1_000_000);
        }
    }

    @ParameterizedTest
    @FieldSource("RELEASES")
    void restoresABackup(String release) throws Exception {
        try (TestingProcessCluster nodes = restore(release + "/backup");
                Connection client = connect(nodes.node(0))) {
            assertRecordedAnswers(client, release + "/store-single", ".ORDERS", "created");
            assertWorkGoesOn(client);
            assertNewWritesSurviveAKill("ORDERS", "orders.0", nodes.node(0));
        }
    }

    @ParameterizedTest
    @FieldSource("WITH_ARCHIVE")
    void restoresTheBackupOfAnArchivedStreamWithItsSchema(String release) throws Exception {
        try (TestingProcessCluster nodes = restore(release + "/backup-archived");
                Connection client = connect(nodes.node(0))) {
            assertRecordedAnswers(client, release + "/store-single", ".GET.ARCHIVED");
            assertSchemaHolds(client, "ARCHIVED", 15);
            killAndLaunch(nodes.node(0));
            nodes.awaitReady();
            try (Connection again = connect(nodes.node(0))) {
                assertRecordedAnswers(again, release + "/store-single", ".GET.ARCHIVED");
                assertSchemaHolds(again, "ARCHIVED", 16);
            }
        }
    }

    private TestingProcessCluster restore(String name) throws IOException, InterruptedException {
        Path backup = unpack(name, directory.resolve("backup"));
        TestingProcessCluster nodes = new TestingProcessCluster(directory, 1, null, null);
        try {
            nodes.start(0, false);
            nodes.awaitReady();
            TestingProcessCluster.Output restored =
                    nodes.user(0, "stream", "restore", backup.toString(), "--no-progress");
            assertThat(restored.code()).as(restored.text()).isZero();
            return nodes;
        } catch (RuntimeException | AssertionError e) {
            nodes.close();
            throw e;
        }
    }

    /** Repeats the recorded requests whose subject contains a match of the pattern `part`. New fields in an answer are allowed. */
    private static void assertRecordedAnswers(Connection client, String store, String part, String... ignored)
            throws IOException {
        List<String> lines = Files.readAllLines(FIXTURES.resolve(store + ".jsonl"));
        int compared = 0;
        for (String line : lines) {
            JsonNode recorded = JSON.readTree(line);
            String subject = recorded.path("subject").asText();
            if (!Pattern.compile(part).matcher(subject).find()) {
                continue;
            }
            JsonNode answer = ask(client, subject, recorded.path("body").asText());
            if (subject.equals("$JS.API.CONSUMER.INFO.STANDBY_WEST.runner")) {
                // A cut gives a copied consumer the creation time of its original.
                JsonNode original = ask(client, "$JS.API.CONSUMER.INFO.STANDBY.runner", "");
                recorded.withObjectProperty("answer").set("created", original.required("created"));
            }
            List<String> differences = new ArrayList<>();
            compare("", recorded.path("answer"), answer, List.of(ignored), differences);
            assertThat(differences).as("%s %s", subject, recorded.path("body")).isEmpty();
            compared++;
        }
        assertThat(compared).as("recorded requests").isGreaterThan(10);
    }

    private static void compare(String at, JsonNode old, JsonNode now, List<String> ignored, List<String> differences) {
        if (old.isObject() && now.isObject()) {
            old.properties().stream()
                    .filter(field -> !TRANSIENT.contains(field.getKey()) && !ignored.contains(field.getKey()))
                    .forEach(field -> compare(
                            at + "/" + field.getKey(),
                            field.getValue(),
                            now.path(field.getKey()),
                            ignored,
                            differences));
        } else if (old.isArray() && now.isArray() && old.size() == now.size()) {
            for (int i = 0; i < old.size(); i++) {
                compare(at + "/" + i, old.get(i), now.get(i), ignored, differences);
            }
        } else if (!old.equals(now)) {
            differences.add(at + " was " + old + " and is " + now);
        }
    }

    private static void assertSealedSegments(Connection client) {
        String payload =
                Base64.getEncoder().encodeToString("x".repeat(1_000_000).getBytes(UTF_8));
        for (String stream : List.of("BULK_none", "BULK_s2")) {
            for (int sequence : new int[] {1, 9, 18}) {
                JsonNode answer = ask(client, "$JS.API.STREAM.MSG.GET." + stream, "{\"seq\":" + sequence + "}");
                assertThat(payload.equals(answer.at("/message/data").asText()))
                        .as("message %d of %s is whole; error: %s", sequence, stream, answer.path("error"))
                        .isTrue();
            }
        }
    }

    /** Copies, counters and dead letters continue where they were. The first release has none. */
    private static void assertFeaturesGoOn(TestingNodeProcess node, Connection client, String release)
            throws IOException, InterruptedException {
        if (release.equals(FIRST_RELEASE)) {
            return;
        }
        assertCopiesGoOn(client);
        publish(client, "COUNTS", new Headers().add("Nats-Msg-Id", "new").add("Nats-Incr", "+2"));
        awaitMessage(client, "COUNTS", 2, "{\"val\":\"7\"}");
        assertThat(ask(client, "$JS.API.STREAM.CREATE.UNCLAIMED", "{\"name\":\"UNCLAIMED\"}")
                        .has("config"))
                .isTrue();
        awaitMessage(client, "UNCLAIMED", 1, "event 1");
        if (WITH_ARCHIVE.contains(release)) {
            assertSchemaHolds(client, "BOUND", 1);
            assertArchiveGoesOn(client);
            assertSessionsResume(node.port("mqtt"));
        }
        if (WITH_FAILOVER_AND_HOLDS.contains(release)) {
            assertHoldsGoOn(node, client);
        }
    }

    /** At the kill, message 1 was held and 2 was released. The ack wait is a century, so only a release redelivers. */
    private static void assertHoldsGoOn(TestingNodeProcess node, Connection client)
            throws IOException, InterruptedException {
        for (int delivery = 2; delivery <= 3; delivery++) {
            try (Connection worker = connect(node)) {
                Message job = next(worker, "HELD.holder");
                assertThat(job.getData()).asString(UTF_8).isEqualTo("job 2");
                assertThat(job.metaData().deliveredCount()).isEqualTo(delivery);
            }
        }
        JsonNode declared = ask(client, "$JS.API.CONSUMER.CREATE.HELD.holder", """
                {"stream_name":"HELD","config":{"durable_name":"holder","ack_policy":"explicit"}}""");
        assertThat(declared.at("/config/max_deliver").asInt())
                .as("a managed field of %s", declared)
                .isEqualTo(9);
    }

    /** Both queues have jobs 2 and 3 left. The mirror of MOVED was promoted, and that of STANDBY was not. */
    private static void assertFailoverGoesOn(Connection client) throws InterruptedException {
        assertThat(ask(client, "MOVED", "job 4").path("stream").asText()).isEqualTo("MOVED");
        awaitMessage(client, "MOVED_WEST", 4, "job 4");
        assertThat(next(client, "MOVED.runner").getData()).asString(UTF_8).isEqualTo("job 2");
        next(client, "STANDBY.runner").ack();
        awaitAnswer(
                client,
                "$JS.API.CONSUMER.INFO.STANDBY_WEST.runner",
                "",
                copy -> assertThat(copy.at("/ack_floor/stream_seq").asInt()).isEqualTo(2));
    }

    /** The consumer `reader` was created on the standby, and the successor of ORPHAN was deleted. */
    private static void assertRolesStay(Connection client) throws InterruptedException {
        Message job = next(client, "MOVED_WEST.reader");
        assertThat(client.request(job.getReplyTo(), null, ANSWER)).isNotNull();
        awaitMessage(client, "MOVED_WEST", 2, "job 2");
        assertThat(client.request("ORPHAN", null, ANSWER)).as("a PubAck").isNull();
        assertThat(ask(client, "$JS.API.STREAM.PROMOTE.ORPHAN", "").has("error"))
                .isFalse();
        assertThat(next(client, "ORPHAN.runner").getData()).asString(UTF_8).isEqualTo("job 2");
    }

    private static void assertSchemaHolds(Connection client, String stream, int next) {
        assertThat(ask(client, stream, "{}").at("/error/err_code").asInt()).isEqualTo(19001);
        assertThat(ask(client, stream, "{\"id\":0}").path("seq").asInt()).isEqualTo(next);
    }

    /** ARCHIVED has 14 messages of one producer, and keeps 1 KiB on disk. The recorded answers have read them all. */
    private static void assertArchiveGoesOn(Connection client) {
        String info = "$JS.API.STREAM.INFO.ARCHIVED";
        long archived = ask(client, info, "").at("/state/archived_bytes").asLong();
        assertThat(archived).isGreaterThan(6000);
        Headers repeat = new Headers().add("Penstock-Producer", "meter").add("Penstock-Producer-Sequence", "14");
        assertThat(request(client, "ARCHIVED", repeat, "{\"id\":14}")
                        .path("duplicate")
                        .asBoolean())
                .isTrue();
        assertSchemaHolds(client, "ARCHIVED", 15);
        for (int sequence = 16; sequence < 20; sequence++) {
            assertThat(ask(client, "ARCHIVED", "{\"id\":\"" + "x".repeat(600) + "\"}")
                            .path("seq")
                            .asInt())
                    .isEqualTo(sequence);
        }
        awaitAnswer(
                client,
                info,
                "",
                answer ->
                        assertThat(answer.at("/state/archived_bytes").asLong()).isGreaterThan(archived));
    }

    /** `press` subscribed before a clean stop, and `oven` in the journal's tail. */
    private static void assertSessionsResume(int port) {
        try (MqttWireClient press = resume(port, Connect.of(MqttWireClient.V3, "press"));
                MqttWireClient oven = resume(port, Connect.of(MqttWireClient.V5, "oven"))) {
            assertThat(receiveTwo(press)).containsExactly("commands/a queued 1", "commands/b queued 2");
            assertThat(oven.receive().payload()).isEqualTo("queued 2");
            press.send(Publish.of("commands/c", "new", 1), 1);
            assertThat(oven.receive().payload())
                    .as("by its stored subscription")
                    .isEqualTo("new");
            oven.subscribe("state/#", 1);
            assertThat(receiveTwo(oven)).containsExactly("state/a retained 1", "state/b retained 2");
        }
    }

    private static MqttWireClient resume(int port, Connect connect) {
        MqttWireClient client =
                MqttWireClient.connect(port, connect.persistent().login("a", "a"));
        assertThat(client.connack().sessionPresent()).isTrue();
        return client;
    }

    /** Reads without acknowledging, because the second message may arrive before the first one's exchange ends. */
    private static List<String> receiveTwo(MqttWireClient client) {
        return Stream.generate(() -> client.expect(Packet.Type.PUBLISH))
                .limit(2)
                .map(message -> message.topic() + " " + message.payload())
                .toList();
    }

    /** A copy that had lost its position would store an old event as its fourth message. */
    private static void assertCopiesGoOn(Connection client) {
        assertThat(publish(client, "events.c", new Headers().add("Nats-Msg-Id", "new")))
                .isEqualTo(4);
        awaitMessage(client, "MIRROR", 4, "");
        awaitMessage(client, "SOURCED", 4, "");
    }

    private static void awaitMessage(Connection client, String stream, int sequence, String payload) {
        awaitAnswer(client, "$JS.API.STREAM.MSG.GET." + stream, "{\"seq\":" + sequence + "}", answer -> {
            assertThat(answer.at("/message/seq").asInt()).as("%s", answer).isEqualTo(sequence);
            assertThat(Base64.getDecoder().decode(answer.at("/message/data").asText()))
                    .asString(UTF_8)
                    .isEqualTo(payload);
        });
    }

    /** ORDERS ends at 8, and its consumer `worker` has 2 and 4 pending: see tests/releases/make/stores.sh. */
    private static void assertWorkGoesOn(Connection client) throws InterruptedException {
        assertThat(publish(client, "id1")).as("an id from a segment").isEqualTo(1);
        assertThat(publish(client, "id8")).as("an id from the journal").isEqualTo(8);
        assertThat(publish(client, "new")).isEqualTo(9);
        for (int[] step : new int[][] {{2, 1, 3}, {4, 0, 4}}) {
            String ack = "$JS.ACK.ORDERS.worker.1.%d.%d.0.0".formatted(step[0], step[0]);
            assertThat(client.request(ack, null, ANSWER)).as(ack).isNotNull();
            JsonNode info = ask(client, "$JS.API.CONSUMER.INFO.ORDERS.worker", "");
            assertThat(info.path("num_ack_pending").asInt(-1)).isEqualTo(step[1]);
            assertThat(info.at("/ack_floor/stream_seq").asInt()).isEqualTo(step[2]);
        }
        assertThat(next(client, "ORDERS.worker").metaData().streamSequence()).isEqualTo(5);
    }

    private static Message next(Connection client, String consumer) throws InterruptedException {
        Subscription inbox = client.subscribe(client.createInbox());
        client.publish("$JS.API.CONSUMER.MSG.NEXT." + consumer, inbox.getSubject(), null);
        Message message = inbox.nextMessage(ANSWER);
        assertThat(message).as("a message of %s", consumer).isNotNull();
        return message;
    }

    /** The sequence that a message with this id has in ORDERS. */
    private static long publish(Connection client, String id) {
        return publish(client, "orders.0", new Headers().add("Nats-Msg-Id", id));
    }

    private static long publish(Connection client, String subject, Headers headers) {
        JsonNode answer = request(client, subject, headers, "");
        assertThat(answer.path("seq").asLong()).as("%s: %s", subject, answer).isPositive();
        return answer.path("seq").asLong();
    }

    /** Polls a read for what the node does in the background, such as copying and uploading. */
    private static void awaitAnswer(Connection client, String subject, String body, Consumer<JsonNode> check) {
        Awaitility.await(subject)
                .pollDelay(Duration.ZERO)
                .atMost(TestingProcessCluster.PATIENCE)
                .untilAsserted(() -> check.accept(ask(client, subject, body)));
    }

    private static JsonNode ask(Connection client, String subject, String body) {
        return request(client, subject, null, body);
    }

    private static JsonNode request(Connection client, String subject, Headers headers, String body) {
        try {
            Message answer = client.request(subject, headers, body.getBytes(UTF_8), ANSWER);
            assertThat(answer).as("an answer on %s", subject).isNotNull();
            return JSON.readTree(answer.getData());
        } catch (IOException | InterruptedException e) {
            throw new IllegalStateException(subject, e);
        }
    }

    private TestingNodeProcess startOn(String store, String key) throws IOException, InterruptedException {
        unpack(store, directory);
        return start("n0", key, MQTT);
    }

    private TestingNodeProcess start(String name, String key, String more) throws IOException {
        Path home = directory.resolve(name);
        Path file = home.resolve("node.conf");
        Files.writeString(file, """
                server_name: %s
                listen: "127.0.0.1:-1"
                http: "127.0.0.1:-1"
                jetstream { store_dir: "%s", max_file: 1G
                  %s
                }
                accounts { A { jetstream: enabled, users: [ { user: a, password: a } ] } }
                %s
                """.formatted(name, home.resolve("store"), key, more));
        TestingNodeProcess node = TestingNodeProcess.start(home, "-c", file.toString());
        node.awaitReady();
        return node;
    }

    private static Connection connect(TestingNodeProcess node) throws IOException, InterruptedException {
        return Nats.connect(Options.builder()
                .server("nats://a:a@127.0.0.1:" + node.port("nats"))
                .connectionTimeout(Duration.ofMinutes(1))
                .build());
    }

    private static Path unpack(String name, Path target) throws IOException, InterruptedException {
        Files.createDirectories(target);
        Path archive = FIXTURES.resolve(name + ".tar.gz");
        Process tar = new ProcessBuilder("tar", "-xzf", archive.toString(), "-C", target.toString())
                .redirectErrorStream(true)
                .start();
        String output = new String(tar.getInputStream().readAllBytes(), UTF_8);
        assertThat(tar.waitFor()).as(output).isZero();
        return target;
    }
}
