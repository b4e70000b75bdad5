package io.penstock.server.backup;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assumptions.assumeThat;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.penstock.server.TestingCli;
import io.penstock.server.TestingNodeProcess;
import io.penstock.server.TestingNodeProcess.Client;
import io.penstock.server.TestingProcessCluster;
import io.penstock.testkit.Programs;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.List;
import java.util.stream.Stream;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Backups with the real command-line client, to and from a real nats-server, and what tenants and broken archives may do. */
@Tag("wire")
class BackupWireTest {
    private static final ObjectMapper JSON = new ObjectMapper();
    private static final String AS_A = ",\"user\":\"a\",\"pass\":\"a\"";
    private static final String AS_B = ",\"user\":\"b\",\"pass\":\"b\"";

    @TempDir
    private Path directory;

    @TempDir
    private static Path shared;

    @AutoClose
    private static TestingNodeProcess node;

    private static int port;

    @BeforeAll
    static void start() throws IOException {
        assumeThat(TestingProcessCluster.cli())
                .as("the nats command is installed")
                .isNotNull();
        Path file = shared.resolve("node.conf");
        Files.writeString(file, """
                listen: "127.0.0.1:-1"
                jetstream { store_dir: "%s" }
                accounts {
                  A { jetstream: enabled, users: [ { user: a, password: a } ] }
                  B { jetstream: enabled, users: [ { user: b, password: b } ] }
                }
                """.formatted(shared.resolve("store")));
        node = TestingNodeProcess.start(shared, "-c", file.toString());
        port = node.port("nats");
    }

    @AfterEach
    void deleteStreams() throws IOException {
        try (Client client = node.connect(AS_A)) {
            client.deleteStreams();
        }
    }

    private static String cli(int port, String... arguments) throws IOException, InterruptedException {
        return new TestingCli("--timeout=20s", "--user=a", "--password=a", "--server=nats://127.0.0.1:" + port)
                .run(0, arguments);
    }

    private static JsonNode json(int port, String... arguments) throws IOException, InterruptedException {
        ObjectNode node = (ObjectNode) JSON.readTree(cli(port, arguments));
        node.remove(List.of("created", "ts", "cluster"));
        ((ObjectNode) node.path("config")).remove("metadata");
        for (String part : List.of("delivered", "ack_floor")) {
            if (node.get(part) instanceof ObjectNode sequences) {
                sequences.remove("last_active");
            }
        }
        return node;
    }

    /** A stream with gaps, headers, ids, and a consumer half-way. */
    private static void fill(int port) throws IOException, InterruptedException {
        cli(port, "stream", "add", "S", "--subjects=s.>", "--defaults");
        for (int i = 1; i <= 7; i++) {
            cli(port, "req", "s." + i % 3, "message " + i, "-H", "Nats-Msg-Id:id" + i, "-H", "A:b");
        }
        cli(port, "stream", "rmm", "S", "1", "--force");
        cli(port, "stream", "rmm", "S", "4", "--force");
        cli(port, "consumer", "add", "S", "C", "--pull", "--ack=explicit", "--deliver=all", "--defaults");
        cli(port, "consumer", "next", "S", "C", "--count=1", "--ack");
        cli(port, "consumer", "next", "S", "C", "--count=2", "--no-ack");
    }

    private Path backup(int from) throws IOException, InterruptedException {
        Path to = directory.resolve("backup-" + from);
        cli(from, "stream", "backup", "S", to.toString(), "--consumers", "--no-progress");
        return to;
    }

    private static void hasAll(int port, JsonNode stream, JsonNode consumer) throws IOException, InterruptedException {
        assertThat(json(port, "stream", "info", "S", "--json")).isEqualTo(stream);
        assertThat(json(port, "consumer", "info", "S", "C", "--json")).isEqualTo(consumer);
        assertThat(cli(port, "stream", "get", "S", "5")).contains("message 5", "Nats-Msg-Id: id5", "A: b");
        assertThat(cli(port, "req", "s.1", "again", "-H", "Nats-Msg-Id:id7", "--raw"))
                .contains("\"seq\":7", "\"duplicate\": true");
        assertThat(cli(port, "req", "s.1", "next", "--raw")).contains("\"seq\":8");
    }

    @Test
    void bringsAStreamBackAsItWas() throws Exception {
        fill(port);
        JsonNode stream = json(port, "stream", "info", "S", "--json");
        JsonNode consumer = json(port, "consumer", "info", "S", "C", "--json");
        assertThat(consumer.at("/ack_floor/stream_seq").asInt()).isEqualTo(2);
        Path backup = backup(port);
        cli(port, "stream", "rm", "S", "--force");
        cli(port, "stream", "restore", backup.toString(), "--no-progress");
        hasAll(port, stream, consumer);
        try (Stream<Path> left = Files.list(shared.resolve("store/jetstream/restore"))) {
            assertThat(left).isEmpty();
        }
        node.signal("KILL");
        node.awaitExit();
        node.launch();
        port = node.port("nats");
        assertThat(json(port, "consumer", "info", "S", "C", "--json")
                        .at("/ack_floor/stream_seq")
                        .asInt())
                .isEqualTo(2);
        assertThat(json(port, "stream", "info", "S", "--json")
                        .at("/state/messages")
                        .asInt())
                .isEqualTo(6);
    }

    @Test
    void comesFromTheReferenceServerAndGoesToIt() throws Exception {
        try (TestingNodeProcess theirs = reference()) {
            int other = theirs.port("nats");
            fill(other);
            JsonNode stream = json(other, "stream", "info", "S", "--json");
            JsonNode consumer = json(other, "consumer", "info", "S", "C", "--json");
            cli(port, "stream", "restore", backup(other).toString(), "--no-progress");
            assertThat(json(port, "consumer", "info", "S", "C", "--json")).isEqualTo(consumer);
            Path back = backup(port);
            cli(other, "stream", "rm", "S", "--force");
            cli(other, "stream", "restore", back.toString(), "--no-progress");
            hasAll(port, stream, consumer);
            hasAll(other, stream, consumer);
        }
    }

    private TestingNodeProcess reference() throws IOException {
        Path reference = Programs.reference();
        Path home = Files.createDirectories(directory.resolve("reference"));
        Path file = home.resolve("node.conf");
        Files.writeString(file, """
                listen: "127.0.0.1:-1"
                jetstream { store_dir: "%s" }
                accounts { A { jetstream: enabled, users: [ { user: a, password: a } ] } }
                """.formatted(home.resolve("store")));
        return TestingNodeProcess.start(reference, home, "-c", file.toString());
    }

    // --- mirrors, sources, counters and schedules ------------------------------------------------------------------

    private static JsonNode api(Client client, String subject, String body) throws IOException {
        JsonNode answer = JSON.readTree(client.request("$JS.API." + subject, body.replace('\'', '"')));
        assertThat(answer.has("error")).as(answer.toString()).isFalse();
        return answer;
    }

    private static void create(Client client, String name, String more) throws IOException {
        api(client, "STREAM.CREATE." + name, "{'name':'" + name + "'," + more + "}");
    }

    private static JsonNode awaitLast(Client client, String name, int sequence) throws IOException {
        Awaitility.await()
                .pollInSameThread()
                .until(() -> api(client, "STREAM.INFO." + name, "")
                                .at("/state/last_seq")
                                .asInt()
                        >= sequence);
        return api(client, "STREAM.INFO." + name, "").get("state");
    }

    private Path backup(int from, String name) throws IOException, InterruptedException {
        Path to = directory.resolve(name + "-" + from);
        cli(from, "stream", "backup", name, to.toString(), "--no-progress");
        return to;
    }

    @Test
    void aSourceGoesOnWithoutDuplicatesAfterItOrItsOriginIsRestored() throws Exception {
        try (Client client = node.connect(AS_A)) {
            create(client, "O", "'subjects':['o']");
            create(client, "T", "'sources':[{'name':'O'}]");
            client.request("o", "1");
            Path olderOrigin = backup(port, "O");
            client.request("o", "2");
            awaitLast(client, "T", 2);
            api(client, "STREAM.PURGE.T", "");
            Path empty = backup(port, "T");
            api(client, "STREAM.DELETE.T", "");
            client.request("o", "3");
            cli(port, "stream", "restore", empty.toString(), "--no-progress");
            awaitLast(client, "T", 3);
            api(client, "STREAM.DELETE.O", "");
            cli(port, "stream", "restore", olderOrigin.toString(), "--no-progress");
            client.request("o", "4");
            awaitLast(client, "T", 4);
            assertThat(api(client, "STREAM.MSG.GET.T", "{'seq':3}")
                            .at("/message/data")
                            .binaryValue())
                    .asString()
                    .isEqualTo("3");
            assertThat(api(client, "STREAM.MSG.GET.T", "{'seq':4}")
                            .at("/message/data")
                            .binaryValue())
                    .asString()
                    .isEqualTo("4");
        }
    }

    @Test
    void positionsTotalsAndSchedulesComeFromTheReferenceServerAndGoToIt() throws Exception {
        try (TestingNodeProcess theirs = reference();
                Client there = theirs.connect(AS_A);
                Client here = node.connect(AS_A)) {
            int other = theirs.port("nats");
            create(there, "O", "'subjects':['o'],'allow_msg_counter':true");
            create(there, "T", "'sources':[{'name':'O'}]");
            create(there, "M", "'mirror':{'name':'O'}");
            create(there, "W", "'subjects':['w.*'],'allow_msg_schedules':true");
            cli(other, "req", "o", "", "-H", "Nats-Incr:5");
            cli(
                    other,
                    "req",
                    "w.a",
                    "",
                    "-H",
                    "Nats-Schedule:@at 2100-01-01T00:00:00Z",
                    "-H",
                    "Nats-Schedule-Target:w.b");
            awaitLast(there, "T", 1);
            awaitLast(there, "M", 1);
            for (String name : List.of("O", "T", "M", "W")) {
                cli(port, "stream", "restore", backup(other, name).toString(), "--no-progress");
            }
            assertThat(cli(port, "req", "o", "", "-H", "Nats-Incr:2", "--raw")).contains("\"val\":\"7\"");
            for (String name : List.of("T", "M")) {
                awaitLast(here, name, 2);
                assertThat(api(here, "STREAM.MSG.GET." + name, "{'seq':2}")
                                .at("/message/data")
                                .binaryValue())
                        .asString()
                        .contains("7");
            }
            assertThat(api(here, "STREAM.SCHEDULES.W", "")
                            .at("/schedules/0/next")
                            .asText())
                    .isEqualTo("2100-01-01T00:00:00Z");
            for (String name : List.of("M", "W")) {
                api(there, "STREAM.DELETE." + name, "");
                cli(other, "stream", "restore", backup(port, name).toString(), "--no-progress");
            }
            assertThat(api(there, "STREAM.INFO.M", "").at("/state/messages").asInt())
                    .isEqualTo(2);
        }
    }

    // --- what must not be -----------------------------------------------------------------------------------------

    private static final String CONFIG = "{\"config\":{\"name\":\"R\",\"subjects\":[\"r\"]},\"state\":{}}";

    private static String deliverSubject(Client client, String config) throws IOException {
        String answer = client.request("$JS.API.STREAM.RESTORE.R", config);
        return JSON.readTree(answer).path("deliver_subject").asText();
    }

    private JsonNode restore(Client client, byte[] archive) throws IOException {
        String subject = deliverSubject(client, CONFIG);
        assertThat(subject).startsWith("$JS.SNAPSHOT.RESTORE.R.");
        String answer = "";
        for (int at = 0; at < archive.length && answer.isEmpty(); at += 700) {
            byte[] piece = Arrays.copyOfRange(archive, at, Math.min(archive.length, at + 700));
            answer = client.request(subject, new String(piece, StandardCharsets.ISO_8859_1));
        }
        return JSON.readTree(answer.isEmpty() ? client.request(subject, "") : answer);
    }

    private byte[] archive() throws IOException, InterruptedException {
        fill(port);
        return Files.readAllBytes(backup(port).resolve("stream.arc.s2"));
    }

    @Test
    void leavesNothingOfABrokenArchive() throws Exception {
        byte[] sound = archive();
        JsonNode before = json(port, "stream", "info", "S", "--json");
        byte[] cut = Arrays.copyOf(sound, sound.length / 2);
        byte[] flipped = sound.clone();
        flipped[sound.length / 3] ^= 4;
        List<byte[]> broken = List.of(cut, flipped, new byte[0], "../../x".getBytes(StandardCharsets.UTF_8));
        try (Client client = node.connect(AS_A)) {
            for (byte[] each : broken) {
                JsonNode answer = restore(client, each);
                assertThat(answer.path("type").asText()).isEqualTo("io.nats.jetstream.api.v1.stream_create_response");
                assertThat(answer.at("/error/err_code").asInt())
                        .as(answer.toString())
                        .isEqualTo(10062);
                assertThat(client.request("$JS.API.STREAM.NAMES", "{}")).contains("\"streams\":[\"S\"]");
            }
            // Names of streams that are names of files.
            for (String name : List.of("../../x", "/etc/x", "..\\x")) {
                String body = CONFIG.replace("\"R\"", JSON.writeValueAsString(name));
                assertThat(JSON.readTree(client.request("$JS.API.STREAM.RESTORE.R", body))
                                .at("/error/err_code")
                                .asInt())
                        .isEqualTo(10056);
            }
            String taken = client.request(
                    "$JS.API.STREAM.RESTORE.S", "{\"config\":{\"name\":\"S\",\"subjects\":[\"s.>\"]},\"state\":{}}");
            assertThat(taken).contains("10130");
            assertThat(json(port, "stream", "info", "S", "--json")).isEqualTo(before);
            assertThat(restore(client, sound).path("did_create").isMissingNode())
                    .isTrue();
            assertThat(client.request("$JS.API.STREAM.INFO.R", "")).contains("\"messages\":5");
        }
        try (Stream<Path> left = Files.list(shared.resolve("store/jetstream/restore"))) {
            assertThat(left).isEmpty();
        }
        try (Stream<Path> all = Files.list(shared)) {
            assertThat(all.map(p -> p.getFileName().toString()).filter(n -> n.equals("x")))
                    .isEmpty();
        }
    }

    @Test
    void endsWhenTheOtherSideFallsSilent() throws Exception {
        fill(port);
        try (Client client = node.connect(AS_A)) {
            String request = "{\"deliver_subject\":\"drop.here\",\"chunk_size\":1024,\"window_size\":1024}";
            StringBuilder text = new StringBuilder();
            new java.util.Random(5).ints(4000, 'a', 'z').forEach(c -> text.append((char) c));
            assertThat(client.request("s.1", text.toString())).contains("\"seq\":8");
            client.send("SUB drop.here 5\r\nSUB $JS.EVENT.ADVISORY.STREAM.RESTORE_COMPLETE.R 6\r\n");
            client.ping();
            client.request("$JS.API.STREAM.SNAPSHOT.S", request);
            assertThat(client.await("NATS/1.0 408 No Flow Response")).isNotNull();
            String subject = deliverSubject(client, CONFIG);
            assertThat(client.await("MSG $JS.EVENT.ADVISORY.STREAM.RESTORE_COMPLETE.R"))
                    .isNotNull();
            assertThat(client.request(subject, "late")).isEqualTo("NATS/1.0 503");
            assertThat(client.request("$JS.API.STREAM.NAMES", "{}")).contains("\"streams\":[\"S\"]");
        }
    }

    @Test
    void keepsAnotherTenantFromReadingABackup() throws Exception {
        fill(port);
        try (Client a = node.connect(AS_A);
                Client b = node.connect(AS_B)) {
            b.send("SUB > 1\r\nSUB $JS.> 2\r\nSUB drop.here 3\r\n");
            b.ping();
            a.send("SUB drop.here 5\r\n");
            a.ping();
            assertThat(a.request("$JS.API.STREAM.SNAPSHOT.S", "{\"deliver_subject\":\"$JS.API.STREAM.DELETE.S\"}"))
                    .contains("10015");
            a.send("SUB _INBOX.s 6\r\nPUB $JS.API.STREAM.SNAPSHOT.S _INBOX.s 31\r\n"
                    + "{\"deliver_subject\":\"drop.here\"}\r\n");
            assertThat(a.await("MSG drop.here 5 $JS.SNAPSHOT.ACK.S.")).isNotNull();
            assertThat(a.await("NATS/1.0 204")).isNotNull();
            b.send("PUB marker 0\r\n\r\n");
            assertThat(b.await("MSG")).as("the first thing B hears").startsWith("MSG marker ");
        }
    }

    @Test
    void keepsAnotherTenantFromFeedingARestore() throws Exception {
        byte[] sound = archive();
        try (Client a = node.connect(AS_A);
                Client b = node.connect(AS_B)) {
            String subject = deliverSubject(a, CONFIG);
            String answer = b.request(subject, "not yours");
            assertThat(answer).isEqualTo("NATS/1.0 503");
            b.send("PUB " + subject + " x 7\r\ngarbage\r\nPUB " + subject + " x 0\r\n\r\n");
            b.ping();
            assertThat(a.request(subject, new String(sound, StandardCharsets.ISO_8859_1)))
                    .isEmpty();
            assertThat(a.request(subject, "")).contains("\"messages\":5");
            assertThat(b.request("$JS.API.STREAM.NAMES", "{}")).contains("\"total\":0");
        }
    }
}
