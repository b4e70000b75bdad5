package io.penstock.server.backup;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.penstock.server.TestingNodeProcess;
import io.penstock.server.TestingNodeProcess.Client;
import io.penstock.server.TestingProcessCluster;
import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.zip.GZIPInputStream;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * Restores backups of older nats-servers with the real command-line client, and compares our answers with those that the
 * server gave after the backup. {@code backups/make.sh} makes both.
 */
@Tag("wire")
class TarRestoreWireTest {
    private static final ObjectMapper JSON = new ObjectMapper();
    private static final Path BACKUPS = Path.of("src/test/resources/backups");
    private static final List<String> STREAMS = List.of("EVENTS", "KEYS", "JOBS", "PURGED", "UNUSED");

    @TempDir
    private static Path directory;

    @AutoClose
    private static TestingNodeProcess node;

    private Client client;

    @BeforeAll
    static void start() throws IOException {
        node = TestingNodeProcess.start(directory, "-js", "-sd", directory.toString(), "-a", "127.0.0.1", "-p", "-1");
    }

    @BeforeEach
    void connect() throws IOException {
        client = node.connect("");
    }

    @AfterEach
    void deleteStreams() throws IOException {
        for (String stream : STREAMS) {
            api("STREAM.DELETE." + stream, "");
        }
        client.close();
    }

    private static void cli(String... arguments) throws IOException {
        assertThat(TestingProcessCluster.cli()).as("the nats command").isNotNull();
        List<String> command = new ArrayList<>(List.of(
                TestingProcessCluster.cli().toString(),
                "--no-context",
                "--timeout=60s",
                "--server=nats://127.0.0.1:" + node.port("nats")));
        command.addAll(List.of(arguments));
        // The client gives a connection two seconds, which a busy machine may exceed; nothing has happened by then.
        Awaitility.await("a connection")
                .pollInSameThread()
                .pollDelay(Duration.ZERO)
                .atMost(TestingProcessCluster.PATIENCE)
                .until(() -> {
                    Process process = new ProcessBuilder(command)
                            .redirectErrorStream(true)
                            .start();
                    process.getOutputStream().close();
                    String text = new String(process.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
                    if (text.contains("setup failed")) {
                        return false;
                    }
                    assertThat(process.waitFor()).as("%s%n%s", command, text).isZero();
                    return true;
                });
    }

    private JsonNode request(String subject, String body) throws IOException {
        return JSON.readTree(client.request(subject, body).getBytes(StandardCharsets.ISO_8859_1));
    }

    private JsonNode api(String subject, String body) throws IOException {
        return request("$JS.API." + subject, body);
    }

    private static List<String[]> answers(String version) throws IOException {
        try (InputStream in = new GZIPInputStream(Files.newInputStream(BACKUPS.resolve(version + "/answers.tsv.gz")))) {
            return new String(in.readAllBytes(), StandardCharsets.UTF_8)
                    .lines()
                    .map(line -> line.split("\t", 3))
                    .toList();
        }
    }

    /** What a backup carries of an answer. */
    private static Object carried(JsonNode answer) {
        if (answer.has("state")) {
            // Asked for details, nats-server lists sequence 0 as deleted in a stream that never had a message.
            ObjectNode state = (ObjectNode) answer.get("state");
            return state.at("/deleted/0").asInt(-1) == 0 ? state.without(List.of("deleted", "num_deleted")) : state;
        }
        if (!answer.has("consumers")) {
            return answer.has("error") ? answer.at("/error/err_code") : answer.get("message");
        }
        Map<String, List<JsonNode>> consumers = new TreeMap<>();
        for (JsonNode consumer : answer.get("consumers")) {
            consumers.put(
                    consumer.get("name").asText(),
                    List.of(
                            consumer.at("/config/ack_policy"),
                            consumer.at("/config/ack_wait"),
                            consumer.at("/config/deliver_policy"),
                            consumer.at("/config/filter_subject"),
                            ((ObjectNode) consumer.get("delivered")).without("last_active"),
                            ((ObjectNode) consumer.get("ack_floor")).without("last_active"),
                            consumer.get("num_ack_pending"),
                            consumer.get("num_redelivered"),
                            consumer.get("num_pending")));
        }
        return consumers;
    }

    @ParameterizedTest
    @ValueSource(strings = {"2.10.29", "2.12.15", "2.14.0"})
    void streamsAndConsumersAreAsTheyWereOnTheOlderServer(String version) throws Exception {
        for (String stream : STREAMS) {
            cli("stream", "restore", BACKUPS.resolve(version).resolve(stream).toString(), "--no-progress");
        }
        List<String[]> answers = answers(version);
        assertThat(answers).hasSize(71);
        for (String[] each : answers) {
            assertThat(carried(api(each[0], each[1])))
                    .as("%s %s", each[0], each[1])
                    .isEqualTo(carried(JSON.readTree(each[2])));
        }
        assertThat(request("purged", "next").get("seq").asInt()).isEqualTo(4);
        assertThat(request("jobs", "next").get("seq").asInt()).isEqualTo(6);

        // The first job was pending. Once it is refused it comes again, and acknowledging it takes it off the queue.
        client.request("$JS.ACK.JOBS.worker.1.1.1.1.0", "-NAK");
        client.send("SUB next 1\r\nUNSUB 1 1\r\nPUB $JS.API.CONSUMER.MSG.NEXT.JOBS.worker next 0\r\n\r\n");
        String acknowledgement = client.await("MSG jobs ").split(" ", -1)[3];
        assertThat(acknowledgement).startsWith("$JS.ACK.JOBS.worker.2.1.6.");
        client.request(acknowledgement, "+ACK");
        assertThat(api("STREAM.INFO.JOBS", "").at("/state/first_seq").asInt()).isEqualTo(4);
    }

    @Test
    void anArchiveGoesIntoMemoryStorageToo() throws Exception {
        Path backup = BACKUPS.resolve("2.10.29/KEYS");
        ObjectNode config = (ObjectNode)
                JSON.readTree(backup.resolve("backup.json").toFile()).get("config");
        // The command-line client refuses to ask for this.
        String subject = api("STREAM.RESTORE.KEYS", "{\"config\":" + config.put("storage", "memory") + "}")
                .get("deliver_subject")
                .asText();
        client.request(subject, Files.readString(backup.resolve("stream.tar.s2"), StandardCharsets.ISO_8859_1));
        assertThat(request(subject, "").get("error")).isNull();

        JsonNode info = api("STREAM.INFO.KEYS", "");
        assertThat(info.at("/config/storage").asText()).isEqualTo("memory");
        assertThat(info.at("/state/messages").asInt()).isEqualTo(3);
    }
}
