package io.penstock.server.store;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import io.penstock.server.TestingClient;
import io.penstock.server.TestingNodeProcess;
import io.penstock.server.TestingProcessCluster;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.concurrent.Callable;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledIfSystemProperty;
import org.junit.jupiter.api.io.TempDir;

/** Three nodes, of which followers have small disks of their own. */
@Tag("faults")
@EnabledIfSystemProperty(named = "user.name", matches = "root", disabledReason = "mounting a disk needs root")
class FullFollowerTest {
    private static final long DISK_BYTES = 300L << 20;
    private static final long RESERVE_BYTES = DISK_BYTES / 20;
    private static final String CHUNK = "x".repeat(512 << 10);
    private static final int CHUNKS_OF_DISK = (int) (DISK_BYTES / CHUNK.length());

    /** What a node may log in errors and warnings about one full disk. */
    private static final int MAX_LOG_LINES = 100;

    @TempDir
    private Path directory;

    private final List<Path> disks = new ArrayList<>();
    private TestingProcessCluster nodes;
    private TestingClient filler;
    private TestingClient other;

    private void start(int... small) throws Exception {
        nodes = new TestingProcessCluster(directory, 3, null, null);
        for (int node : small) {
            Path disk = Files.createDirectories(store(node));
            run("mount", "-t", "tmpfs", "-o", "size=" + DISK_BYTES, "tmpfs", disk.toString());
            disks.add(disk);
        }
        nodes.startAll();
        nodes.allowError("bytes are free on the disk");
        filler = nodes.connect(0, "a");
        other = nodes.connect(0, "b");
        filler.stream("S", "\"num_replicas\":3");
        other.stream("OTHER", "\"num_replicas\":3");
        nodes.awaitWhole(0, "S", 3);
    }

    @AfterEach
    void stop() throws Exception {
        try {
            TestingNodeProcess.closeAll(List.of(filler, other, nodes));
        } finally {
            for (Path disk : disks) {
                run("umount", disk.toString());
            }
        }
    }

    @Test
    void aFollowerKeepsItsReserveAndReturnsAfterAPurgeOrADeletion() throws Exception {
        start(2);

        overfill("S");
        // What stays is more than the free room, so the follower must drop its own messages before it fetches.
        filler.require("STREAM.PURGE.S", "{\"keep\":60}");
        awaitRecovery("S");
        assertThat(messagesOn(2, "S")).isEqualTo(60);

        filler.stream("KEPT", "\"num_replicas\":3");
        overfill("S");
        publish("KEPT", 60);
        filler.require("STREAM.DELETE.S", "");
        awaitRecovery("KEPT");
        assertThat(messagesOn(2, "KEPT")).isEqualTo(60);
        assertQuietLogs();
    }

    @Test
    void aFollowerThatRestartsBeforeItsCopyFitsReturnsWhenMessagesExpire() throws Exception {
        start(2);
        overfill("S");
        Path oldest = oldestSegment(2);
        filler.require("STREAM.PURGE.S", "{\"seq\":40}");
        await("the removal of a purged segment", () -> !Files.exists(oldest));

        nodes.allowError("the file is missing");
        nodes.kill(2);
        nodes.start(2);
        await("a leader of the metadata", () -> filler.attempt("STREAM.NAMES").has("total"));
        other.stream("MIRROR", "'num_replicas':3,'mirror':{'name':'OTHER'}");
        filler.require("STREAM.UPDATE.S", "{'name':'S','num_replicas':3,'max_age':1000000000}");
        filler.awaitMessages("S", 0);

        awaitRecovery("S");
        await("the mirror's messages on n2", () -> messagesOn(2, "MIRROR") == 10);
        assertQuietLogs();
    }

    @Test
    void aFollowerReturnsWhenAStreamMovesAwayAndThenTakesANewReplica() throws Exception {
        start(2);
        filler.stream("GROWS", "'placement':{'tags':['az:a']}");
        filler.require("STREAM.UPDATE.GROWS", "{'name':'GROWS'}");
        filler.publish("GROWS", 1, 10);
        overfill("S");

        long stored = filler.require("STREAM.INFO.S", "").at("/state/messages").asLong();
        String grow = "{'name':'GROWS','num_replicas':3}";
        assertThat(filler.ask("STREAM.UPDATE.GROWS", grow).toString()).contains("insufficient storage");
        filler.require("STREAM.UPDATE.S", "{'name':'S','num_replicas':1}");

        filler.awaitMessages("S", stored);
        await("the room of the moved stream", () -> free(2) > DISK_BYTES / 4);
        await(
                "room for a new replica",
                () -> filler.ask("STREAM.UPDATE.GROWS", grow).has("config"));
        awaitRecovery("GROWS");
        assertThat(messagesOn(2, "GROWS")).isEqualTo(10);
        assertQuietLogs();
    }

    @Test
    void aPurgeBringsBackAFollowerThatSomethingElseFilledToTheLastByte() throws Exception {
        fillFollowerFromOutside();

        filler.require("STREAM.PURGE.S", "");

        awaitRecovery("S");
        assertThat(nodes.node(2).log()).doesNotContain("ALARM");
        assertQuietLogs();
    }

    @Test
    void scatteredDeletionsBringBackAFollowerThatSomethingElseFilled() throws Exception {
        fillFollowerFromOutside();

        for (int sequence = 1; sequence <= 340; sequence++) {
            if (sequence % 20 != 0) {
                filler.require("STREAM.MSG.DELETE.S", "{'seq':" + sequence + ",'no_erase':true}");
            }
        }

        awaitRecovery("S");
        assertThat(messagesOn(2, "S")).isEqualTo(17);
        assertThat(nodes.node(2).log()).doesNotContain("ALARM");
        assertQuietLogs();
    }

    /** Leaves n2 with 140 of the stream's 340 messages, and no free byte. */
    private void fillFollowerFromOutside() throws Exception {
        start(2);
        List.of("No space left on device", "waits for the disk", "cannot write").forEach(nodes::allowError);
        publish("S", 140);
        nodes.awaitWhole(0, "S", 3);

        fillUp(store(2).resolve("foreign"));
        await("the node's spare room", () -> nodes.node(2).log().contains("spare-room was deleted"));
        fillUp(store(2).resolve("more"));
        await("another leader", () -> List.of("n0", "n1").contains(nodes.leader(0, "S")));
        publish("S", 200);
        other.stream("AFTER", "\"num_replicas\":3");
        await("a snapshot that does not fit", () -> nodes.node(2).log().contains("waits for room"));
    }

    @Test
    void withoutRoomOnAMajorityPublishesAreRefusedAndAPurgeIsCommitted() throws Exception {
        start(1, 2);

        JsonNode answer = offer("S");
        for (int i = 0; i < CHUNKS_OF_DISK && !answer.has("error"); i++) {
            answer = offer("S");
        }
        assertThat(answer.at("/error/err_code").asInt()).as("%s", answer).isEqualTo(10047);
        assertThat(free(1)).isPositive();
        assertThat(free(2)).isPositive();

        filler.require("STREAM.PURGE.S", "");
        awaitRecovery("S");
        assertQuietLogs();
    }

    /** Publishes more than the disk of n2 takes, and checks that only that replica suffers. */
    private void overfill(String stream) throws Exception {
        await("a leader with a large disk", () -> {
            String leader = nodes.leader(0, stream);
            if (leader.equals("n2")) {
                filler.ask("STREAM.LEADER.STEPDOWN." + stream, "");
            }
            return leader.equals("n0") || leader.equals("n1");
        });
        publish(stream, CHUNKS_OF_DISK);
        assertThat(free(2)).isGreaterThan(RESERVE_BYTES / 2);
        assertThat(nodes.info(0, stream).at("/cluster/replicas"))
                .filteredOn(replica -> replica.path("name").asText().equals("n2"))
                .singleElement()
                .matches(replica -> !replica.path("current").asBoolean());
        other.publish("OTHER", 1, 10);
        String created = "OTHER" + messagesOn(0, "OTHER");
        other.stream(created, "\"num_replicas\":3");
        await("the metadata on n2", () -> metadataOf(2) == metadataOf(0));
    }

    private long metadataOf(int node) throws Exception {
        return nodes.node(node).json("raftz?group=_meta_").findValue("applied").asLong();
    }

    private void awaitRecovery(String stream) throws Exception {
        for (int node = 0; node < 3; node++) {
            TestingNodeProcess process = nodes.node(node);
            await("the health of n" + node, () -> process.get("healthz").statusCode() == 200);
        }
        nodes.awaitWhole(0, stream, 3);
        await("the same messages on n2", () -> messagesOn(2, stream) == messagesOn(0, stream));
        await("the other account's messages on n2", () -> messagesOn(2, "OTHER") == messagesOn(0, "OTHER"));
    }

    private long messagesOn(int node, String stream) throws Exception {
        return nodes.node(node).json("jsz?accounts=true&streams=true").findValues("stream_detail").stream()
                .flatMap(JsonNode::valueStream)
                .filter(detail -> detail.path("name").asText().equals(stream))
                .mapToLong(detail -> detail.at("/state/messages").asLong())
                .findFirst()
                .orElse(-1);
    }

    private Path oldestSegment(int node) throws IOException {
        try (var files = Files.walk(store(node))) {
            return files.filter(file -> file.toString().contains("/streams/S")
                            && file.toString().endsWith(".seg"))
                    .min(Comparator.naturalOrder())
                    .orElseThrow();
        }
    }

    private void assertQuietLogs() {
        for (int node = 0; node < 3; node++) {
            assertThat(nodes.node(node).log().lines().filter(line -> line.contains("[WRN]") || line.contains("[ERR]")))
                    .hasSizeLessThan(MAX_LOG_LINES);
        }
    }

    private void publish(String stream, int chunks) {
        for (int i = 0; i < chunks; i++) {
            JsonNode answer = offer(stream);
            assertThat(answer.path("seq").asLong()).as("%s", answer).isPositive();
        }
    }

    private JsonNode offer(String stream) {
        return filler.request(stream, null, CHUNK, TestingProcessCluster.PATIENCE);
    }

    private static void await(String what, Callable<Boolean> condition) {
        TestingClient.eventually()
                .alias(what)
                .atMost(TestingProcessCluster.PATIENCE)
                .pollInterval(Duration.ofMillis(500))
                .ignoreExceptionsInstanceOf(IOException.class)
                .until(condition);
    }

    private Path store(int node) {
        return nodes.home(node).resolve("store");
    }

    private long free(int node) throws IOException {
        return Files.getFileStore(store(node)).getUsableSpace();
    }

    private static void fillUp(Path file) throws IOException {
        byte[] page = new byte[4096];
        try (OutputStream out = Files.newOutputStream(file)) {
            for (long written = 0; written < DISK_BYTES; written += page.length) {
                out.write(page);
            }
        } catch (IOException full) {
            assertThat(full).hasMessageContaining("No space left");
        }
    }

    private static void run(String... command) throws IOException, InterruptedException {
        Process process = new ProcessBuilder(command).redirectErrorStream(true).start();
        String output = new String(process.getInputStream().readAllBytes(), UTF_8);
        assertThat(process.waitFor()).as(output).isZero();
    }
}
