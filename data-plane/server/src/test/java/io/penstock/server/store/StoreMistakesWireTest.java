package io.penstock.server.store;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import io.penstock.consensus.raft.log.GroupTable;
import io.penstock.server.TestingClient;
import io.penstock.server.TestingNodeProcess;
import io.penstock.server.TestingProcessCluster;
import io.penstock.storage.disk.FileDisk;
import io.penstock.testkit.FreePorts;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.MethodOrderer;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestMethodOrder;
import org.junit.jupiter.api.io.TempDir;

/** An operator's mistakes with the stores of one cluster of three. {@code ONE} has its only replica on the last node. */
@Tag("wire")
@TestMethodOrder(MethodOrderer.OrderAnnotation.class)
class StoreMistakesWireTest {
    private static final String REFUSED = "Can't start JetStream";
    private static final int LAST = 2;
    private static final String ON_LAST = "'num_replicas':1,'placement':{'tags':['az:c']}";

    @TempDir
    private static Path directory;

    @AutoClose
    private static TestingProcessCluster nodes;

    @BeforeAll
    static void form() throws Exception {
        nodes = new TestingProcessCluster(directory, 3, null, null);
        nodes.jetStream("loops: 1");
        nodes.startAll();
        nodes.allowError(REFUSED);
        try (TestingClient client = nodes.connect(0, "a")) {
            create(client, "ONE", ON_LAST);
            create(client, "TWO", "\"num_replicas\":2,\"placement\":{\"tags\":[\"!az:b\"]}");
            create(client, "THREE", "\"num_replicas\":3");
        }
    }

    private static void create(TestingClient client, String name, String settings) throws IOException {
        client.require(
                "STREAM.CREATE." + name, "{\"name\":\"%s\",\"subjects\":[\"%1$s\"],%s}".formatted(name, settings));
        client.publish(name, 1, 50);
    }

    @BeforeEach
    void awaitReady() {
        nodes.awaitReady();
    }

    private static Path store(int node) {
        return nodes.home(node).resolve("store/jetstream");
    }

    private static void stop(int node) {
        nodes.node(node).terminate();
        assertThat(nodes.node(node).awaitExit()).isZero();
    }

    /** Starts a node that must refuse its store; returns the setting that would adopt it. */
    private static String assertRefuses(int node, boolean clustered, String... texts) throws IOException {
        nodes.start(node, clustered);
        assertThat(nodes.node(node).awaitExit()).isOne();
        assertThat(nodes.node(node).log()).contains(texts);
        Matcher setting = Pattern.compile("adopt_store: \"\\w+\"")
                .matcher(nodes.node(node).log());
        assertThat(setting.find()).isTrue();
        return setting.group();
    }

    private static void copy(Path from, Path to) throws IOException {
        try (Stream<Path> files = Files.walk(from)) {
            for (Path file : files.toList()) {
                Files.copy(file, to.resolve(from.relativize(file)));
            }
        }
    }

    /** Puts another store into a stopped node's place, and keeps the present one under a name. */
    private static void exchange(int node, String keptAs, String replacement) throws IOException {
        Files.move(store(node), directory.resolve(keptAs));
        if (replacement != null) {
            Files.move(directory.resolve(replacement), store(node));
        }
    }

    private static JsonNode awaitItem(int node, String kind, String stream) throws Exception {
        TestingClient.eventually()
                .atMost(TestingProcessCluster.PATIENCE)
                .until(() -> nodes.node(node).get("healthz").body().contains("penstock-admin store list"));
        return TestingClient.eventually()
                .until(
                        () -> nodes.ask(node, "META.STORE.LIST", "{}")
                                .path("items")
                                .valueStream()
                                .filter(item -> item.path("kind").asText().equals(kind)
                                        && item.path("stream").asText().equals(stream))
                                .findFirst(),
                        found -> found.isPresent())
                .orElseThrow();
    }

    private static boolean restore(int node, String name, JsonNode item, String stream) {
        String body = "{'node':'%s','id':'%s','name':'%s'}"
                .formatted(name, item.path("id").asText(), stream);
        return nodes.ask(node, "META.STORE.RESTORE", body).path("success").asBoolean();
    }

    private static void assertServed(String stream, long messages) {
        assertThat(nodes.info(0, stream).at("/state/messages").asLong(-1)).isEqualTo(messages);
    }

    @Test
    @Order(1)
    void refusesAnotherNameAMissingBlockAndAMissingFolder() throws Exception {
        stop(LAST);

        nodes.rename(LAST, "n2b");
        assertRefuses(LAST, true, "belongs to node 'n2' of cluster 'C1', but this is node 'n2b'");
        // An earlier release wrote no identity.
        Files.delete(store(LAST).resolve("identity"));
        assertRefuses(LAST, true, "belongs to node 'n2' of cluster 'C1', but this is node 'n2b'");
        nodes.rename(LAST, "n2");
        assertRefuses(LAST, false, "has no cluster block");
        for (String folder : List.of("streams", "journal", "raft")) {
            Files.move(store(LAST).resolve(folder), directory.resolve(folder));
            assertRefuses(LAST, true, "lacks the folders [" + folder + "]");
            Files.move(directory.resolve(folder), store(LAST).resolve(folder));
        }

        nodes.start(LAST);
        nodes.awaitReady();
        assertServed("ONE", 50);
    }

    @Test
    @Order(2)
    void keepsAStreamWithDamagedManifestsOfflineUntilTheyAreBack() throws Exception {
        stop(LAST);
        List<Path> manifests;
        try (Stream<Path> files = Files.walk(store(LAST).resolve("streams"))) {
            manifests = files.filter(file -> file.getFileName().toString().startsWith("manifest"))
                    .toList();
        }
        assertThat(manifests).hasSize(2);
        flipLastByte(manifests);
        nodes.node(LAST).allowError("manifest").allowError("stays offline");

        nodes.start(LAST);

        awaitItem(LAST, "missing_stream", "ONE");
        assertThat(nodes.info(0, "ONE").at("/error/err_code").asInt()).isEqualTo(10118);
        stop(LAST);
        flipLastByte(manifests);
        nodes.start(LAST);
        nodes.awaitReady();
        assertServed("ONE", 50);
    }

    private static void flipLastByte(List<Path> files) throws IOException {
        for (Path file : files) {
            byte[] bytes = Files.readAllBytes(file);
            bytes[bytes.length - 1] ^= 1;
            Files.write(file, bytes);
        }
    }

    @Test
    @Order(3)
    void rebuildsAnEmptiedStoreAndTakesTheOldOneBack() throws Exception {
        nodes.kill(LAST);
        exchange(LAST, "original", null);
        nodes.node(LAST).allowError("stays offline");

        nodes.start(LAST);

        awaitItem(LAST, "missing_stream", "ONE");
        nodes.awaitWhole(0, "TWO", 2);
        TestingClient.eventually()
                .until(() -> nodes.node(LAST).get("healthz?joined=1").statusCode() == 200);
        assertThat(nodes.assertAcknowledged("it is rebuilt", 0, "TWO", "51")).isEqualTo(51);
        stop(LAST);
        exchange(LAST, "interim", "original");
        nodes.start(LAST);
        nodes.awaitReady();
        assertServed("ONE", 50);
        assertServed("TWO", 51);
    }

    @Test
    @Order(4)
    void refusesASecondProcessUnderARunningNodesName() throws Exception {
        Path home = Files.createDirectories(directory.resolve("twin"));
        List<Integer> ports = FreePorts.take(2);
        String configuration = Files.readString(nodes.home(LAST).resolve("node.conf"))
                .replace(nodes.home(LAST).toString(), home.toString())
                .replace("listen: \"127.0.0.1:" + nodes.routePort(LAST), "listen: \"127.0.0.1:" + ports.getFirst())
                .replaceFirst("listen: \".*", "listen: \"127.0.0.1:" + ports.getLast() + '"');
        Path file = Files.writeString(home.resolve("node.conf"), configuration);
        nodes.allowError("duplicate name");

        try (TestingNodeProcess twin = TestingNodeProcess.start(home, "-c", file.toString())) {
            twin.allowError(REFUSED).allowError("duplicate name");
            assertThat(twin.awaitExit()).isOne();
            stop(LAST);
            twin.launch();
            assertThat(twin.awaitExit()).isOne();
            assertThat(twin.log()).contains("was connected to another process of that name");
        }

        nodes.start(LAST);
        nodes.awaitReady();
        assertServed("ONE", 50);
    }

    @Test
    @Order(5)
    void refusesAnOlderCopyAndTakesTheNewestBack() throws Exception {
        stop(LAST);
        copy(store(LAST), directory.resolve("older"));
        nodes.start(LAST);
        nodes.awaitReady();
        nodes.assertAcknowledged("after the copy", 0, "ONE", "51");
        stop(LAST);
        exchange(LAST, "newest", "older");

        assertRefuses(LAST, true, "is an older copy");

        exchange(LAST, "tried", "newest");
        nodes.start(LAST);
        nodes.awaitReady();
        assertServed("ONE", 51);
    }

    @Test
    @Order(6)
    void renamesANodeThatAdoptsItsStore() throws Exception {
        stop(LAST);
        nodes.rename(LAST, "n2b");
        nodes.jetStream("loops: 1, " + assertRefuses(LAST, true, "but this is node 'n2b'"));

        nodes.start(LAST);

        nodes.jetStream("loops: 1");
        nodes.awaitReady();
        nodes.awaitShownAt(0, "ONE", "/cluster/leader");
        assertServed("ONE", 51);
        for (String stream : List.of("TWO", "THREE")) {
            TestingClient.eventually()
                    .atMost(TestingProcessCluster.PATIENCE)
                    .until(() -> nodes.replicas(0, stream), names -> names.contains("n2b") && !names.contains("n2"));
        }
        nodes.awaitWhole(0, "TWO", 2);
        nodes.awaitWhole(0, "THREE", 3);
        assertServed("TWO", 51);
    }

    @Test
    @Order(7)
    void keepsTheCopyOfAReplicaWhoseMajorityWasRolledBack() throws Exception {
        stop(LAST);
        stop(0);
        copy(store(0), directory.resolve("before"));
        nodes.start(0);
        nodes.duringFault(() -> nodes.publish(1, "THREE", 60));
        stop(0);
        stop(1);
        exchange(0, "after", "before");
        nodes.allowError("ALARM");
        nodes.start(0);
        nodes.start(LAST);
        nodes.node(0).ports();
        nodes.duringFault(() -> assertThat(nodes.assertAcknowledged("on the older history", 0, "THREE", "other"))
                .isEqualTo(51));

        nodes.start(1);

        JsonNode item = awaitItem(1, "diverged_copy", "THREE");
        assertThat(item.path("messages").asLong()).isEqualTo(110);
        nodes.awaitWhole(0, "THREE", 3);
        assertServed("THREE", 51);
        assertThat(nodes.node(0).log()).contains("is an older copy");
        assertThat(restore(1, "n1", item, "KEPT")).isTrue();
        nodes.awaitMessages(0, "KEPT", 110);
    }

    @Test
    @Order(8)
    void givesAReplicaItsVoteBackThatStoppedBeforeItReportedItsLoss() throws Exception {
        stop(1);
        // The state of a replica that was opened empty after its files were set aside.
        GroupTable table = new GroupTable(FileDisk.INSTANCE, store(1).resolve("raft"));
        List<GroupTable.Row> rows =
                table.rows().stream().filter(row -> row.name().startsWith("S-")).toList();
        assertThat(rows).isNotEmpty();
        rows.forEach(row -> table.update(row.waitingAbove(-1)));

        nodes.start(1);

        nodes.awaitReady();
        nodes.awaitWhole(0, "THREE", 3);
        assertThat(nodes.node(1).log()).contains("this replica rejoined");
        assertServed("THREE", 51);
    }

    @Test
    @Order(9)
    void recoversFromTheLastNodeAndKeepsAStreamThatItDidNotKnow() throws Exception {
        try (TestingClient client = nodes.connect(0, "a")) {
            create(client, "RECENT", "\"num_replicas\":3");
        }
        nodes.awaitReady();
        // The creation's answer says nothing about a follower.
        TestingClient.eventually()
                .until(() -> nodes.node(1)
                        .json("jsz?streams=true")
                        .findValuesAsText("name")
                        .contains("RECENT"));
        stop(1);
        try (TestingClient client = nodes.connect(0, "a")) {
            create(client, "LATE", ON_LAST);
        }
        nodes.kill(0);
        nodes.kill(LAST);
        nodes.start(1);
        nodes.node(1).ports();
        JsonNode preview = nodes.ask(1, "META.RECOVER", "{\"lost\":[\"n0\",\"n2b\"]}");
        assertThat(preview.path("groups").findValuesAsText("stream"))
                .as("a stream that is newer than the metadata's snapshot")
                .contains("RECENT");

        JsonNode answer = nodes.ask(1, "META.RECOVER", "{\"lost\":[\"n0\",\"n2b\"],\"apply\":true}");

        assertThat(answer.path("applied").asBoolean()).as("%s", answer).isTrue();
        assertThat(answer.path("lost_streams").findValuesAsText("stream")).contains("ONE");
        assertThat(nodes.assertAcknowledged("alone", 1, "THREE", "52")).isEqualTo(52);
        nodes.jetStream("loops: 1, " + assertRefuses(LAST, true, "was given up"));
        nodes.node(LAST).allowError("It is kept offline");
        nodes.start(LAST);
        nodes.awaitMessages(1, "ONE", 51);
        assertThat(restore(LAST, "n2b", awaitItem(LAST, "unknown_stream", "LATE"), ""))
                .isTrue();
        nodes.awaitMessages(1, "LATE", 50);
    }
}
