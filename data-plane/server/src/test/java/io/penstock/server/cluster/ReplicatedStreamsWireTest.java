package io.penstock.server.cluster;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assumptions.assumeThat;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import io.nats.client.Connection;
import io.nats.client.ObjectStoreOptions;
import io.penstock.consensus.link.VersionRange;
import io.penstock.server.TestingClient;
import io.penstock.server.TestingNodeProcess;
import io.penstock.server.TestingProcessCluster;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.net.InetAddress;
import java.net.Socket;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Base64;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.regex.Pattern;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.MethodOrderer;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestMethodOrder;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * Three node processes in three zones, made by configuration files alone, and the real command-line client. One cluster for
 * all, since to form one takes longer than most of what is tried on it.
 */
@Tag("wire")
@TestMethodOrder(MethodOrderer.OrderAnnotation.class)
class ReplicatedStreamsWireTest {
    private static final String USER = ",\"user\":\"a\",\"pass\":\"a\"";

    /** Requests that wait for a process that stands still: too few to fill the buffer of its socket. */
    private static final int GETS = 100;

    private static final ObjectStoreOptions PATIENT = ObjectStoreOptions.builder()
            .jsRequestTimeout(TestingClient.PATIENCE)
            .build();

    private static final ObjectMapper JSON = new ObjectMapper();

    @TempDir
    private static Path directory;

    @AutoClose
    private static TestingProcessCluster nodes;

    @BeforeAll
    static void form() throws IOException {
        assumeThat(TestingProcessCluster.cli())
                .as("the nats command is installed")
                .isNotNull();
        nodes = new TestingProcessCluster(directory, 3, null, null);
        nodes.startAll();
    }

    /** An earlier test may have restarted a node. */
    @BeforeEach
    void awaitReady() {
        nodes.awaitReady();
    }

    /** A stream with three replicas, all of them there. */
    private static void create(String stream) {
        nodes.succeed(0, "stream", "add", stream, "--subjects=" + stream + ".>", "--replicas=3", "--defaults");
        nodes.awaitWhole(0, stream, 3);
    }

    @Test
    void aHealthyClusterAllowsNoRepeatedCommands() {
        assertThatThrownBy(() -> nodes.duringFault(() -> {})).hasMessageContaining("must succeed at once");
    }

    @Test
    void losesNothingWhileTwoOfThreeAreAway() throws IOException, InterruptedException {
        create("L");
        nodes.awaitShown(0, List.of("\"name\": \"C1\"", "\"raft_group\": \"S-R3F-"), "stream", "info", "L", "--json");
        nodes.assertAcknowledged("three take it", 0, "L.1", "one");
        Awaitility.await("the last replica has it")
                .atMost(TestingProcessCluster.PATIENCE)
                .until(() -> nodes.node(2).get("healthz?account=A&stream=L").statusCode() == 200
                        && directGet(2, "L", "").equals("one"));
        awaitJoined(2);
        nodes.kill(0);
        nodes.kill(1);
        Awaitility.await("no leader")
                .atMost(TestingProcessCluster.PATIENCE)
                .until(() -> nodes.info(2, "L").path("cluster"), left -> left.has("raft_group") && !left.has("leader"));
        nodes.awaitShown(2, List.of("n0, outdated, OFFLINE", "n1, outdated, OFFLINE"), "stream", "info", "L");
        try (TestingNodeProcess.Client stranger = nodes.node(2).connect(",\"user\":\"b\",\"pass\":\"b\"")) {
            assertThat(stranger.request("$JS.API.STREAM.INFO.L", ""))
                    .contains("10008")
                    .doesNotContain("raft_group");
        }
        assertThat(directGet(2, "L", "")).isEqualTo("one");
        assertThat(directGet(2, "L", "linearizable")).isEqualTo("NATS/1.0 503 No Leader");
        assertThat(staleList(2, "a")).contains("\"name\":\"L\"");
        assertThat(staleList(2, "b")).contains("\"total\":0").doesNotContain("raft_group");
        nodes.assertRefused(Duration.ofSeconds(2), "L.1", 2);
        assertThat(nodes.node(2).get("healthz?joined=1").statusCode())
                .as("a node that had joined stays ready without a quorum")
                .isEqualTo(200);
        nodes.start(0);
        awaitJoined(0);
        nodes.duringFault(() -> nodes.assertAcknowledged("two go on", 2, "L.1", "two"));
        JsonNode replicas = nodes.info(2, "L").path("cluster").path("replicas");
        assertThat(replicas.valueStream()
                        .filter(r -> r.path("name").asText().equals("n1"))
                        .allMatch(r -> r.path("offline").asBoolean()
                                || !r.path("current").asBoolean()))
                .as("n1 is away in " + replicas)
                .isTrue();
        nodes.start(1);
        nodes.awaitWhole(2, "L", 3);
        nodes.awaitShown(0, List.of("one"), "stream", "get", "L", "1");
    }

    private static void awaitJoined(int node) {
        Awaitility.await("n" + node + " has joined")
                .atMost(TestingProcessCluster.PATIENCE)
                .until(() -> nodes.node(node).get("healthz?joined=1").statusCode() == 200);
    }

    /** The nodes let clients without a name in as user {@code a}. */
    @ParameterizedTest
    @ValueSource(
            strings = {
                "SUB > 1\r\n",
                "RS+ A >\r\n",
                "RMSG A L.1 1\r\nx\r\n",
                "CONNECT {\"name\":\"X\",\"cluster\":\"C1\"}\r\nRS+ A >\r\n",
                "CONNECT {\"name\":\"X\",\"cluster\":\"C1\",\"user\":\"a\",\"pass\":\"a\"}\r\nRS+ A >\r\n"
            })
    void theUserForClientsWithoutANameOpensNothingOnTheClusterPort(String first) throws IOException {
        nodes.node(0).allowError("authentication error");
        try (Socket socket = new Socket(InetAddress.getLoopbackAddress(), nodes.routePort(0))) {
            socket.setSoTimeout((int) TestingProcessCluster.PATIENCE.toMillis());
            socket.getOutputStream().write((first + "PING\r\n").getBytes(StandardCharsets.US_ASCII));
            String heard = new String(socket.getInputStream().readAllBytes(), StandardCharsets.US_ASCII);
            assertThat(heard.lines().filter(line -> !line.startsWith("INFO ")))
                    .singleElement()
                    .asString()
                    .startsWith("-ERR ");
        }
    }

    @Test
    void raftzOfALeaderShowsItsGroupItsVoteAndItsPeers() {
        create("RAFTZ");
        Awaitility.await("the leader's page")
                .atMost(TestingProcessCluster.PATIENCE)
                .untilAsserted(() -> {
                    String name = nodes.info(0, "RAFTZ")
                            .path("cluster")
                            .path("raft_group")
                            .asText();
                    int leader = Integer.parseInt(nodes.awaitLeader(0, "RAFTZ").substring(1));
                    JsonNode group = JSON.readTree(nodes.node(leader)
                                    .get("raftz?group=" + name)
                                    .body())
                            .findPath(name);

                    assertThat(group.path("state").asText()).isEqualTo("LEADER");
                    assertThat(group.path("voted_for").asText())
                            .isNotEmpty()
                            .isEqualTo(group.path("id").asText());
                    assertThat(group.path("quorum_needed").asInt()).isEqualTo(2);
                    assertThat(group.path("peers").size()).isEqualTo(2);
                });
    }

    @Test
    void everyNodeShowsAnAccountsUsageCopiesAndGroups() {
        create("USED");
        nodes.succeed(0, "stream", "add", "USEDM", "--mirror=USED", "--replicas=3", "--defaults");
        nodes.succeed(0, "stream", "add", "USEDS", "--source=USED", "--replicas=3", "--defaults");
        nodes.assertAcknowledged("a message", 0, "USED.1", "hello");
        nodes.awaitMessages(0, "USEDM", 1);

        Awaitility.await("the pages")
                .atMost(TestingProcessCluster.PATIENCE)
                .ignoreExceptions()
                .untilAsserted(() -> {
                    JsonNode info;
                    try (TestingNodeProcess.Client client = nodes.node(0).connect(USER)) {
                        info = JSON.readTree(client.request("$JS.API.INFO", ""));
                    }
                    String group =
                            nodes.info(0, "USED").at("/cluster/raft_group").asText();
                    Map<String, JsonNode> led = new HashMap<>();
                    for (int i = 0; i < 3; i++) {
                        JsonNode account = nodes.node(i)
                                .json("jsz?acc=A&consumers=1&stream-leader-only=1")
                                .at("/account_details/0");
                        assertThat(account.path("storage").asLong())
                                .isPositive()
                                .isEqualTo(info.path("storage").asLong());
                        assertThat(account.path("reserved_storage").asText()).isEqualTo("18446744073709551615");
                        account.path("stream_detail")
                                .forEach(stream -> led.put(stream.path("name").asText(), stream));
                        assertThat(nodes.node(i).json("raftz?acc=A").path("A").fieldNames())
                                .toIterable()
                                .contains(group)
                                .doesNotContain("_meta_");
                    }
                    assertThat(led.get("USEDM").at("/mirror/name").asText()).isEqualTo("USED");
                    assertThat(led.get("USEDS").at("/sources/0/lag").asText()).isEqualTo("0");
                    assertThat(info.path("consumers").asInt())
                            .isEqualTo(led.values().stream()
                                    .mapToInt(stream ->
                                            stream.path("consumer_detail").size())
                                    .sum());
                });
        nodes.succeed(0, "stream", "rm", "USEDM", "-f");
        nodes.succeed(0, "stream", "rm", "USEDS", "-f");
    }

    @Test
    void countsAnAccountsTrafficOverRoutes() throws IOException {
        try (TestingNodeProcess.Client subscriber = nodes.node(0).connect(USER);
                TestingNodeProcess.Client publisher = nodes.node(1).connect(USER)) {
            subscriber.send("SUB routed 77\r\n");
            Awaitility.await("the counts")
                    .atMost(TestingProcessCluster.PATIENCE)
                    .untilAsserted(() -> {
                        publisher.send("PUB routed 5\r\nhello\r\n");
                        for (JsonNode counted : List.of(
                                trafficOfA(0).path("received"), trafficOfA(1).path("sent"))) {
                            assertThat(counted.at("/routes/bytes").asLong())
                                    .isPositive()
                                    .isLessThanOrEqualTo(counted.path("bytes").asLong());
                        }
                    });
        }
    }

    private static JsonNode trafficOfA(int node) throws Exception {
        return nodes.node(node)
                .json("accstatz?unused=1")
                .path("account_statz")
                .valueStream()
                .filter(account -> account.path("acc").asText().equals("A"))
                .findFirst()
                .orElseThrow();
    }

    @Test
    void healthzFindsAStreamOnItsLeaderAndItsFollowers() {
        create("HEALTH");
        Awaitility.await("all three have it")
                .atMost(TestingProcessCluster.PATIENCE)
                .untilAsserted(() -> {
                    for (int i = 0; i < 3; i++) {
                        assertThat(nodes.node(i)
                                        .get("healthz?account=A&stream=HEALTH")
                                        .statusCode())
                                .isEqualTo(200);
                        assertThat(nodes.node(i)
                                        .get("healthz?account=A&stream=HEALTH&consumer=none")
                                        .statusCode())
                                .isEqualTo(404);
                    }
                });
    }

    @Test
    void aNodeWhoseStoreWasRenamedStepsDownAndSaysSoUntilItIsBack() throws IOException, InterruptedException {
        create("R");
        nodes.assertAcknowledged("three take it", 0, "R.1", "one");
        int leader = Integer.parseInt(nodes.awaitLeader(0, "R").substring(1));
        int other = (leader + 1) % 3;
        Path store = nodes.home(leader).resolve("store");
        Path away = nodes.home(leader).resolve("away");
        // A checkpoint that is under way fails on its files, and its group restarts.
        nodes.node(leader).allowError(store.toString()).allowError("Fail to save snapshot");
        Files.move(store, away);
        Awaitility.await("it says so")
                .atMost(TestingProcessCluster.PATIENCE)
                .until(() -> nodes.node(leader).get("healthz").statusCode() == 503);
        assertThat(nodes.node(leader).get("healthz").body())
                .contains(store.resolve("jetstream").toString());
        Awaitility.await("another leads").atMost(TestingProcessCluster.PATIENCE).until(() -> {
            String now = nodes.leader(other, "R");
            return !now.isEmpty() && !now.equals("n" + leader);
        });
        nodes.duringFault(() -> nodes.assertAcknowledged("the others go on", other, "R.1", "two"));
        assertThat(nodes.node(leader).isAlive()).isTrue();
        assertThat(nodes.node(leader).get("healthz").statusCode()).isEqualTo(503);

        Files.move(away, store);
        nodes.kill(leader);
        nodes.start(leader);
        nodes.awaitWhole(other, "R", 3);
        Awaitility.await("it is well again")
                .atMost(TestingProcessCluster.PATIENCE)
                .until(() -> nodes.node(leader).get("healthz").statusCode() == 200);
        assertThat(nodes.user(leader, "stream", "get", "R", "1").text()).contains("one");
        assertThat(nodes.user(leader, "stream", "get", "R", "2").text()).contains("two");
    }

    /**
     * The process of a leader stands still while another is elected. What then waits in its sockets it finds before it can
     * have heard of that.
     */
    @Test
    void aLeaderThatStoodStillShowsNothingOldAndAcknowledgesNothingTheOthersDoNotHave() throws Exception {
        create("P");
        nodes.assertAcknowledged("three take it", 0, "P.1", "old");
        int leader = Integer.parseInt(nodes.awaitLeader(0, "P").substring(1));
        int other = (leader + 1) % 3;
        List<String> lines = new ArrayList<>();
        try (TestingNodeProcess.Client client = nodes.node(leader).connect(USER)) {
            client.send("SUB values 1\r\nSUB acks 2\r\n");
            client.ping();
            int before = linksLost(other, leader);
            nodes.node(leader).signal("STOP");
            try {
                Awaitility.await("another leads")
                        .atMost(TestingProcessCluster.PATIENCE)
                        .until(() -> {
                            String now = nodes.leader(other, "P");
                            return !now.isEmpty() && !now.equals("n" + leader);
                        });
                nodes.duringFault(() -> nodes.assertAcknowledged("two go on", other, "P.1", "new"));
                // Then it hears of the other only when there is a link again.
                Awaitility.await("its links are lost")
                        .atMost(TestingProcessCluster.PATIENCE)
                        .until(() -> linksLost(other, leader) > before);
                String last = "{\"last_by_subj\":\"P.1\"}";
                String get = "PUB $JS.API.STREAM.MSG.GET.P values " + last.length() + "\r\n" + last + "\r\n";
                client.send(get.repeat(GETS) + "PUB P.2 acks 4\r\nlate\r\n");
            } finally {
                nodes.node(leader).signal("CONT");
            }
            nodes.awaitWhole(other, "P", 3);
            // It follows now: what it had to say as a leader is said.
            client.send("PING\r\n");
            for (String line = client.await(""); !line.equals("PONG"); line = client.await("")) {
                lines.add(line);
            }
        }
        String old = Base64.getEncoder().encodeToString("old".getBytes(StandardCharsets.UTF_8));
        assertThat(lines).noneMatch(line -> line.contains("\"" + old + "\""));
        for (String line : lines) {
            long sequence =
                    line.startsWith("{\"") ? JSON.readTree(line).path("seq").asLong() : 0;
            if (sequence > 0) {
                nodes.awaitShown(other, List.of("late"), "stream", "get", "P", Long.toString(sequence));
            }
        }
        nodes.awaitShown(leader, List.of("new"), "stream", "get", "P", "--last-for=P.1");
    }

    /** One restart for both, since it takes seconds. */
    @Test
    void aFollowerRestartsWithoutNoRespondersAndObjectsPutMeanwhileStayApart() throws Exception {
        create("F");
        nodes.succeed(0, "object", "add", "O", "--replicas=3");
        nodes.awaitWhole(0, "OBJ_O", 3);
        int leader = Integer.parseInt(nodes.awaitLeader(0, "F").substring(1));
        int follower = (leader + 1) % 3;
        int other = (leader + 2) % 3;
        String group = nodes.info(other, "F").at("/cluster/raft_group").asText("none");
        int logged = nodes.node(leader).log().length();
        try (TestingLoad load = new TestingLoad()) {
            load.publish(nodes.node(other), "F.1");
            for (int i = 0; i < 8; i++) {
                load.put(nodes.node(i % 3), "O", "client" + i, 3);
            }
            nodes.node(follower).terminate();
            assertThat(nodes.node(follower).awaitExit()).isZero();
            nodes.start(follower);
            nodes.awaitWhole(other, "F", 3);
            nodes.awaitWhole(other, "OBJ_O", 3);
            load.finish();
            nodes.awaitReady();
            assertReadBack(follower, "O", load.objects);
            assumeThat(nodes.node(leader).log().substring(logged))
                    .as("inconclusive: another leader was wanted meanwhile")
                    .doesNotContain(group + ": this node leads no more");
            assertThat(load.answers).isNotEmpty().allMatch(answer -> answer.contains("\"seq\""));
        }
    }

    private static void assertReadBack(int node, String bucket, Collection<String> names) throws Exception {
        Connection connection = TestingLoad.connect(nodes.node(node));
        try {
            for (String name : names) {
                ByteArrayOutputStream read = new ByteArrayOutputStream();
                connection.objectStore(bucket, PATIENT).get(name, read);
                assertThat(read.toByteArray()).isEqualTo(TestingLoad.content(name));
            }
        } finally {
            connection.close();
        }
    }

    private static int linksLost(int node, int to) {
        return nodes.node(node).log().split("link to n" + to + " is down", -1).length;
    }

    /** Acknowledgements without an answer are not in the log yet when the signal comes. The last: a node is away then. */
    @Test
    @Order(Integer.MAX_VALUE)
    void whoTakesOverFromATerminatedLeaderKnowsWhatWasAcknowledgedThere() throws Exception {
        create("T");
        nodes.publish(0, "T.1", 4);
        nodes.succeed(0, "consumer", "add", "T", "c", "--pull", "--ack=explicit", "--defaults");
        int leader = Integer.parseInt(nodes.awaitLeader(0, "T").substring(1));
        int other = (leader + 1) % 3;
        String group = nodes.info(other, "T").at("/cluster/raft_group").asText("none");
        try (TestingNodeProcess.Client client = nodes.node(leader).connect(USER)) {
            client.send("SUB four 1\r\nPUB $JS.API.CONSUMER.MSG.NEXT.T.c four 1\r\n4\r\n");
            StringBuilder acks = new StringBuilder();
            for (int i = 1; i <= 4; i++) {
                String[] words = client.await("HMSG T.1 1 ").split(" ");
                // The last one is not acknowledged.
                acks.append(i == 4 ? "" : "PUB " + words[3] + " 0\r\n\r\n");
            }
            client.send(acks.toString());
            client.ping();
            nodes.node(leader).terminate();
            assertThat(nodes.node(leader).awaitExit()).isZero();
        }
        String log = nodes.node(leader).log();
        assumeThat(log.substring(log.indexOf("Trapped")))
                .as("inconclusive: another leader was wanted before the signal")
                .contains(group + ": this node leads no more");
        JsonNode[] info = new JsonNode[1];
        Awaitility.await("the consumer").atMost(TestingProcessCluster.PATIENCE).until(() -> {
            info[0] = nodes.read(other, "CONSUMER.INFO.T.c");
            return info[0].has("num_pending");
        });
        assertThat(info[0].path("num_pending").asInt()).as(info[0].toString()).isZero();
        assertThat(info[0].path("num_ack_pending").asInt())
                .as(info[0].toString())
                .isOne();
        assertThat(info[0].at("/ack_floor/stream_seq").asInt())
                .as(info[0].toString())
                .isEqualTo(3);
    }

    @Test
    void showsTheClusterToTheSystemAccount() {
        String version = "\"cluster_version\":" + VersionRange.SUPPORTED.highest();
        awaitSystem(List.of(version), "request", "$SYS.REQ.SERVER.PING.IDZ", "{}", "--raw");
        awaitSystem(List.of("n0", "n1", "n2", "RAFT Meta Group Information", "C1"), "server", "report", "jetstream");
        TestingProcessCluster.Output stepDown = nodes.system(1, "server", "cluster", "step-down", "--force");
        assertThat(stepDown.code()).as(stepDown.text()).isZero();
        awaitSystem(List.of("meta_cluster"), "server", "request", "jetstream", "--all");
        awaitSystem(List.of("\"meta_cluster\"", "\"replicas\""), "server", "request", "jetstream", "--leader");
        assertThat(nodes.system(
                                1,
                                "request",
                                "$SYS.REQ.SERVER.PING.JSZ",
                                "{\"leader_only\":true}",
                                "--replies=0",
                                "--reply-timeout=1s",
                                "--raw")
                        .text())
                .as("the others are silent")
                .doesNotContain("not leader");
        for (int i = 0; i < 3; i++) {
            awaitSystem(
                    List.of("\"jetstream\":{\"config\"", "\"quorum_needed\":2"),
                    "request",
                    "$SYS.REQ.SERVER.PING.STATSZ",
                    "{\"server_name\":\"n" + i + "\",\"exact_match\":true}",
                    "--raw");
        }
    }

    /** Polls an operator's report until it ends well and shows all of these. */
    private void awaitSystem(List<String> texts, String... arguments) {
        Awaitility.await(String.join(" ", arguments))
                .atMost(TestingProcessCluster.PATIENCE)
                .untilAsserted(() -> {
                    TestingProcessCluster.Output output = nodes.system(1, arguments);
                    assertThat(output.code()).as(output.text()).isZero();
                    for (String text : texts) {
                        assertThat(output.text()).contains(text);
                    }
                });
    }

    @Test
    void scalesAStreamUpAndDownWithItsMessages() {
        nodes.succeed(0, "stream", "add", "M", "--subjects=M.>", "--replicas=1", "--defaults");
        nodes.publish(0, "M.1", 50);
        nodes.succeed(0, "stream", "edit", "M", "--replicas=3", "--force");
        nodes.awaitWhole(0, "M", 3);
        nodes.awaitMessages(0, "M", 50);
        nodes.succeed(0, "consumer", "add", "M", "C", "--pull", "--replicas=3", "--defaults");
        everyReplicaIsShown("M", "C");
        nodes.succeed(0, "stream", "cluster", "step-down", "M");
        nodes.succeed(0, "stream", "edit", "M", "--replicas=1", "--subjects=M.1", "--force");
        nodes.awaitWhole(0, "M", 1);
        nodes.awaitMessages(0, "M", 50);
        nodes.awaitShown(0, List.of("\"num_replicas\": 1"), "consumer", "info", "M", "C", "--json");
        nodes.assertRefused(Duration.ZERO, "M.2", 0);
        nodes.succeed(0, "stream", "edit", "M", "--replicas=3", "--subjects=M.1,M.2", "--force");
        nodes.awaitWhole(0, "M", 3);
        nodes.assertAcknowledged("what it had", 1, "M.1", "x");
        nodes.assertAcknowledged("what is new", 2, "M.2", "y");
    }

    /** The tools that compare replicas find three in step, of the stream and of its consumer. */
    private void everyReplicaIsShown(String stream, String consumer) {
        Awaitility.await("three replicas in step")
                .atMost(TestingProcessCluster.PATIENCE)
                .until(() -> nodes.system(1, "server", "stream-check", "--stream=" + stream)
                                .text()
                                .split("IN SYNC", -1)
                                .length
                        == 4);
        String group = "." + stream + "." + consumer + " ";
        Awaitility.await("its consumer on three nodes")
                .atMost(TestingProcessCluster.PATIENCE)
                .until(() -> nodes.system(1, "server", "consumer-check", "--stream=" + stream)
                                .text()
                                .split(Pattern.quote(group), -1)
                                .length
                        == 4);
        Awaitility.await("its health on three nodes")
                .atMost(TestingProcessCluster.PATIENCE)
                .until(() -> nodes.system(
                                        1,
                                        "server",
                                        "request",
                                        "jetstream-health",
                                        "--account=A",
                                        "--stream=" + stream,
                                        "--consumer=" + consumer)
                                .text()
                                .split("\"status\":\"ok\"", -1)
                                .length
                        == 4);
    }

    /** The last value of a stream's subject 1, or the status. */
    private static String directGet(int node, String stream, String consistency) throws IOException {
        String headers = "NATS/1.0\r\nPenstock-Consistency: " + consistency + "\r\n\r\n";
        try (TestingNodeProcess.Client client = nodes.node(node).connect(USER)) {
            client.send("SUB got 1\r\nHPUB $JS.API.DIRECT.GET.%s.%s.1 got %d %d\r\n%s\r\n"
                    .formatted(stream, stream, headers.length(), headers.length(), headers));
            String line = client.await("NATS/1.0");
            if (!line.equals("NATS/1.0")) {
                return line;
            }
            while (!line.isEmpty()) {
                line = client.await("");
            }
            return client.await("");
        }
    }

    private String staleList(int node, String user) throws IOException {
        String headers = "NATS/1.0\r\nPenstock-Consistency: stale\r\n\r\n";
        try (TestingNodeProcess.Client client =
                nodes.node(node).connect(",\"user\":\"" + user + "\",\"pass\":\"" + user + "\"")) {
            client.send("SUB list 1\r\nHPUB $JS.API.STREAM.LIST list " + headers.length() + " " + headers.length()
                    + "\r\n" + headers + "\r\n");
            return client.await("{");
        }
    }
}
