package io.penstock.server.account;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.penstock.claims.KeyType;
import io.penstock.claims.NKeyPair;
import io.penstock.server.TestingIdentities;
import io.penstock.server.TestingProcessCluster;
import io.penstock.testkit.ApiPlayer;
import io.penstock.testkit.ApiScript;
import io.penstock.testkit.Programs;
import io.penstock.testkit.ServerProcess;
import io.penstock.testkit.WireRow;
import io.penstock.testkit.WireRunner;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.DynamicTest;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.TestFactory;
import org.junit.jupiter.api.io.TempDir;

/**
 * The testkit's conversations give the same answers on one nats-server and in an account with the Free plan's claims on
 * three nodes.
 */
@Tag("wire")
class FreeAccountParityWireTest {
    private static final Path CONVERSATIONS = Path.of("../testkit/src/test/resources");
    private static final String BATCHES = "limits { batch { max_inflight_per_stream: 3, max_msgs: 5 } }";

    private static final ObjectMapper JSON = new ObjectMapper();
    private static final int REPLAYS = 2;

    /** Fields that show the cluster, which a single server lacks. */
    private static final List<String> CLUSTER_FIELDS = List.of("cluster", "alternates", "num_replicas");

    @TempDir
    private static Path directory;

    @AutoClose
    private static TestingProcessCluster nodes;

    @AutoClose
    private static ServerProcess reference;

    private static TestingIdentities identities;
    private static List<NKeyPair> keys;

    @BeforeAll
    static void start() throws IOException {
        // Both servers use the same account names, because the names of sourcing consumers derive from them.
        keys = files("api").stream()
                .map(_ -> TestingIdentities.pair(KeyType.ACCOUNT))
                .toList();
        String accounts = keys.stream()
                .map(key ->
                        "%1$s { jetstream: enabled, users: [{user: %1$s, password: f}] }".formatted(key.publicKey()))
                .collect(Collectors.joining("\n", "authorization { timeout: 10 }\naccounts {\n", "\n}\n"));
        reference = ServerProcess.start(
                Programs.reference(),
                directory.resolve("reference"),
                "jetstream { store_dir: \"@STORE@\", max_mem: 1G, max_file: 1G, " + BATCHES + " }\n" + accounts);
        identities = new TestingIdentities(directory);
        nodes = new TestingProcessCluster(directory, 3, identities, null);
        nodes.configure("max_payload: 8MB");
        nodes.jetStream(BATCHES);
        nodes.startAll();
    }

    private static List<Path> files(String folder) throws IOException {
        try (Stream<Path> files = Files.list(CONVERSATIONS.resolve(folder))) {
            return files.sorted().toList();
        }
    }

    /** Makes an account, and returns the field of CONNECT that logs in to it. */
    private static String signUp(NKeyPair account) throws IOException, InterruptedException {
        nodes.push(identities.freeAccountJwt(account.publicKey()));
        return "\"jwt\":\"" + identities.bearerIn(account) + "\"";
    }

    /** Leaves out the rows that need a configuration of their own or never log in. */
    @TestFactory
    List<DynamicTest> protocol() throws IOException, InterruptedException {
        String login = signUp(TestingIdentities.pair(KeyType.ACCOUNT));
        List<DynamicTest> tests = new ArrayList<>();
        for (Path file : files("wire")) {
            String rows = Files.readString(file)
                    .replaceAll("(?i)connect \\{", "$0" + login + ",")
                    .replace(",}", "}");
            for (WireRow row : WireRow.parse(rows)) {
                int port = nodes.node(tests.size() % 3).port("nats");
                if (row.configuration().isEmpty()
                        && row.steps().getFirst().text().contains(login)) {
                    tests.add(DynamicTest.dynamicTest(
                            row.name(),
                            () -> assertThat(WireRunner.play(row, port))
                                    .as(row.name())
                                    .isEmpty()));
                }
            }
        }
        assertThat(tests).isNotEmpty();
        return tests;
    }

    @TestFactory
    List<DynamicTest> jetStream() throws IOException, InterruptedException {
        List<DynamicTest> tests = new ArrayList<>();
        List<Path> files = files("api");
        for (Path file : files) {
            NKeyPair key = keys.get(files.indexOf(file));
            String user = ",\"user\":\"" + key.publicKey() + "\",\"pass\":\"f\"";
            String login = "," + signUp(key);
            for (ApiScript script : ApiScript.parse(adapted(Files.readString(file)))) {
                int port = nodes.node(tests.size() % 3).port("nats");
                tests.add(DynamicTest.dynamicTest(script.name(), () -> compare(script, user, port, login)));
            }
        }
        return tests;
    }

    /**
     * Drops the requests that only a single server refuses or ignores, and a get that races with its stream's removal. Gives
     * async streams their one replica.
     */
    private static String adapted(String scripts) {
        return scripts.replaceAll("(?m)^> .*(\"num_replicas\":3|NO\\.SUCH\\.THING).*$", "")
                .replaceAll("(STREAM\\.DELETE\\..*)\n> .*DIRECT\\.GET.*", "$1")
                .replaceAll("\\{\"name\":\"PM\\d\"", "$0,\"metadata\":{\"penstock.single_replica\":\"true\"}");
    }

    /** A busy nats-server can show old counts, so it may play again. Our nodes get no second attempt. */
    private static void compare(ApiScript script, String user, int port, String login) {
        CompletableFuture<List<String>> first =
                CompletableFuture.supplyAsync(() -> play(script, reference.port(), user), Thread::startVirtualThread);
        List<String> actual = play(script, port, login);
        List<String> expected = first.join();
        for (int replay = 0; replay < REPLAYS && !expected.equals(actual); replay++) {
            expected = play(script, reference.port(), user);
        }
        assertThat(actual)
                .as(script.name())
                .containsExactlyElementsOf(expected)
                .noneMatch(line -> line.contains(ApiPlayer.MISSED));
    }

    private static List<String> play(ApiScript script, int port, String login) {
        return ApiPlayer.play(script, port, login).stream()
                .map(FreeAccountParityWireTest::withoutKnownDifferences)
                .toList();
    }

    private static String withoutKnownDifferences(String line) {
        int start = line.indexOf("{\"");
        if (start < 0 || !line.startsWith(" ")) {
            return line;
        }
        try {
            JsonNode answer = JSON.readTree(line.substring(start));
            removeClusterFields(answer);
            if (answer.at("/config/storage").asText().equals("memory")
                    && answer.get("state") instanceof ObjectNode state) {
                state.remove("bytes");
            }
            return line.substring(0, start) + answer;
        } catch (JsonProcessingException notJson) {
            return line;
        }
    }

    private static void removeClusterFields(JsonNode node) {
        if (node instanceof ObjectNode object) {
            object.remove(CLUSTER_FIELDS);
        }
        node.forEach(FreeAccountParityWireTest::removeClusterFields);
    }
}
