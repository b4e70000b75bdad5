package io.penstock.server.process;

import static org.assertj.core.api.Assertions.assertThat;

import io.nats.client.Connection;
import io.nats.client.Message;
import io.nats.client.Nats;
import io.nats.client.Options;
import io.nats.client.impl.Headers;
import io.penstock.server.TestingNodeProcess;
import io.penstock.server.TestingProgram;
import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStreamReader;
import java.net.InetAddress;
import java.net.Socket;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.atomic.AtomicInteger;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** What a reload puts into force, on this server and on nats-server. */
@Tag("wire")
class ReloadWireTest {
    private static final String RELOADED = "Reloaded server configuration";
    private static final String CREATE = "$JS.API.STREAM.CREATE.";

    @TempDir
    private Path directory;

    private String jetStream(String settings) {
        return "jetstream { store_dir: \"" + directory.resolve("store") + "\", " + settings + " }\n";
    }

    private static String request(TestingNodeProcess node, String credentials, String subject, String body)
            throws IOException {
        try (TestingNodeProcess.Client client = node.connect(credentials)) {
            return client.request(subject, body);
        }
    }

    @ParameterizedTest
    @EnumSource
    void raisesStorageLimitsAndChangesOthers(TestingProgram program) throws Exception {
        String file = "{\"name\":\"F\",\"max_bytes\":20000000}";
        String memory = "{\"name\":\"M\",\"max_bytes\":20000000,\"storage\":\"memory\"}";
        // nats-server does not start with this line unless the file has that account; the reload takes it away.
        String system = program == TestingProgram.OURS ? "system_account: \"$SYS\"" : "";
        String login = ",\"user\":\"u\",\"pass\":\"p\"";
        String raised = jetStream("max_mem: 100MB, max_file: 100MB, limits { max_ack_pending: 10 }")
                + "authorization { user: u, password: p, timeout: 10 }\n";
        try (TestingNodeProcess node = program.start(directory, jetStream("max_mem: 10MB, max_file: 10MB") + system)) {
            node.allowError("config reload not supported for decreasing jetstream");
            assertThat(request(node, "", CREATE + "F", file)).contains("10047");
            assertThat(request(node, "", CREATE + "M", memory)).contains("10028");

            assertThat(TestingProgram.reload(node, directory, raised)).contains(RELOADED);

            assertThat(request(node, login, CREATE + "F", file)).doesNotContain("error");
            assertThat(request(node, login, CREATE + "M", memory)).doesNotContain("error");
            assertThat(
                            request(
                                    node,
                                    login,
                                    "$JS.API.CONSUMER.CREATE.F.c",
                                    "{\"stream_name\":\"F\",\"config\":{\"name\":\"c\",\"ack_policy\":\"explicit\",\"max_ack_pending\":11}}"))
                    .contains("10121");
            try (TestingNodeProcess.Client anonymous = node.connect("")) {
                assertThat(anonymous.await("-ERR")).isEqualTo("-ERR 'Authorization Violation'");
            }
            assertThat(TestingProgram.reload(node, directory, raised.replace("max_file: 100MB", "max_file: 50MB")))
                    .contains("config reload not supported for decreasing jetstream max memory and store");
        }
    }

    @Test
    void turnsJetStreamOnAndOffAndKeepsItsStreams() throws Exception {
        String on = jetStream("max_file: 10MB");
        try (TestingNodeProcess node = TestingProgram.OURS.start(directory, "")) {
            node.allowError("storage directory is not a directory");
            Path notAFolder = Files.writeString(directory.resolve("file"), "");
            assertThat(TestingProgram.reload(node, directory, "jetstream { store_dir: \"" + notAFolder + "\" }"))
                    .contains("Failed to reload", "storage directory is not a directory");

            assertThat(TestingProgram.reload(node, directory, on)).contains(RELOADED);
            assertThat(request(node, "", CREATE + "S", "{\"name\":\"S\",\"subjects\":[\"s\"]}"))
                    .contains("\"created\"");
            assertThat(request(node, "", "s", "one")).contains("\"seq\":1");

            assertThat(TestingProgram.reload(node, directory, "")).contains(RELOADED);
            assertThat(request(node, "", "s", "lost")).startsWith("NATS/1.0 503");
            assertThat(request(node, "", "$JS.API.INFO", "")).startsWith("NATS/1.0 503");

            assertThat(TestingProgram.reload(node, directory, on)).contains(RELOADED);
            awaitAnswer(node, "$JS.API.STREAM.INFO.S", "", "\"messages\":1");
            assertThat(request(node, "", "s", "two")).contains("\"seq\":2");
        }
    }

    @Test
    void turnsJetStreamOnInAClusterAndLimitsIt() throws Exception {
        String member =
                "server_name: %s\nhttp: \"127.0.0.1:-1\"\ncluster { name: c, listen: \"127.0.0.1:-1\", routes: [%s] }\n";
        Path first = directory.resolve("one");
        Path second = directory.resolve("two");
        String store = "jetstream { store_dir: \"%s\" }";
        try (TestingNodeProcess one = TestingProgram.OURS.start(first, member.formatted("one", ""))) {
            String route = "\"nats://127.0.0.1:" + one.port("cluster") + "\"";
            try (TestingNodeProcess two = TestingProgram.OURS.start(second, member.formatted("two", route))) {
                two.awaitLog("Node one is connected");
                String back = "\"nats://127.0.0.1:" + two.port("cluster") + "\"";

                assertThat(TestingProgram.reload(one, first, member.formatted("one", back) + store.formatted(first)))
                        .contains(RELOADED);
                assertThat(TestingProgram.reload(two, second, member.formatted("two", route) + store.formatted(second)))
                        .contains(RELOADED);

                one.awaitReady();
                two.awaitReady();
                assertThat(request(two, "", CREATE + "S", "{\"name\":\"S\",\"num_replicas\":2}"))
                        .contains("\"created\"");

                String limited = store.replace(" }", ", limits { max_ha_assets: 1 } }");
                TestingProgram.reload(one, first, member.formatted("one", back) + limited.formatted(first));
                TestingProgram.reload(two, second, member.formatted("two", route) + limited.formatted(second));
                AtomicInteger streams = new AtomicInteger();
                Awaitility.await().atMost(Duration.ofSeconds(90)).untilAsserted(() -> {
                    String name = "T" + streams.incrementAndGet();
                    assertThat(request(two, "", CREATE + name, "{\"name\":\"" + name + "\",\"num_replicas\":2}"))
                            .contains("10005");
                });
            }
        }
    }

    @Test
    void turnsJetStreamOffOnMembersAndLosesNoMessage() throws Exception {
        List<TestingNodeProcess> nodes = new ArrayList<>();
        try {
            for (int i = 0; i < 3; i++) {
                nodes.add(TestingProgram.OURS.start(directory.resolve("n" + i), member(i, nodes, false)));
            }
            for (int i = 0; i < 3; i++) {
                turn(nodes, i, true);
            }
            TestingNodeProcess last = nodes.getLast();
            nodes.forEach(TestingNodeProcess::awaitReady);
            assertThat(request(last, "", CREATE + "S", "{\"name\":\"S\",\"num_replicas\":3,\"allow_direct\":true}"))
                    .contains("\"created\"");
            assertThat(request(last, "", "S", "")).contains("\"seq\":1");
            assertThat(last.get("subsz?subs=1").body()).contains("$JS.API.META");

            turn(nodes, 2, false);
            assertThat(last.get("subsz?subs=1").body()).doesNotContain("$JS.");
            publishDuringFault(last, 2);

            // The next majority needs the node that was off.
            turn(nodes, 2, true);
            turn(nodes, 0, false);
            publishDuringFault(nodes.getFirst(), 3);

            turn(nodes, 1, false);
            turn(nodes, 2, false);
            for (int i = 0; i < 3; i++) {
                turn(nodes, i, true);
            }
            nodes.forEach(TestingNodeProcess::awaitReady);
            assertThat(request(last, "", "S", "")).contains("\"seq\":4");
            assertThat(request(last, "", "$JS.API.STREAM.INFO.S", "")).contains("\"messages\":4");
        } finally {
            TestingNodeProcess.closeAll(nodes);
        }
    }

    private String member(int index, List<TestingNodeProcess> nodes, boolean jetStream) throws IOException {
        List<String> routes = new ArrayList<>();
        for (TestingNodeProcess node : nodes) {
            routes.add("\"nats://127.0.0.1:" + node.port("cluster") + "\"");
        }
        return "server_name: n%d\nhttp: \"127.0.0.1:-1\"\ncluster { name: c, listen: \"127.0.0.1:-1\", routes: %s }\n"
                        .formatted(index, routes)
                + (jetStream ? "jetstream { store_dir: \"" + directory.resolve("n" + index) + "\" }" : "");
    }

    private void turn(List<TestingNodeProcess> nodes, int index, boolean on) throws Exception {
        assertThat(TestingProgram.reload(nodes.get(index), directory.resolve("n" + index), member(index, nodes, on)))
                .contains(RELOADED);
    }

    /** Repeats a publish until the remaining members have a leader. The id keeps it from being stored twice. */
    private static void publishDuringFault(TestingNodeProcess node, int sequence) throws Exception {
        Headers id = new Headers().put("Nats-Msg-Id", "m" + sequence);
        Connection client = Nats.connect(Options.builder()
                .server("nats://127.0.0.1:" + node.port("nats"))
                .connectionTimeout(Duration.ofSeconds(60))
                .build());
        try {
            Awaitility.await().atMost(Duration.ofSeconds(90)).untilAsserted(() -> {
                Message answer = client.request("S", id, null, Duration.ofSeconds(5));
                assertThat(answer).isNotNull();
                assertThat(new String(answer.getData(), StandardCharsets.UTF_8)).contains("\"seq\":" + sequence);
            });
        } finally {
            client.close();
        }
    }

    @ParameterizedTest
    @EnumSource
    void renamesTheCluster(TestingProgram program) throws Exception {
        String cluster = "cluster { name: %s, listen: \"127.0.0.1:-1\" }";
        try (TestingNodeProcess node = program.start(directory, cluster.formatted("old"))) {
            assertThat(TestingProgram.reload(node, directory, cluster.formatted("new")))
                    .contains(RELOADED);

            for (String listener : List.of("nats", "cluster")) {
                try (Socket socket = new Socket(InetAddress.getLoopbackAddress(), node.port(listener))) {
                    socket.setSoTimeout(90_000);
                    assertThat(new BufferedReader(
                                            new InputStreamReader(socket.getInputStream(), StandardCharsets.UTF_8))
                                    .readLine())
                            .contains("\"cluster\":\"new\"");
                }
            }
        }
    }

    @ParameterizedTest
    @EnumSource
    void importsNameTheRenamedCluster(TestingProgram program) throws Exception {
        String sharing = """
                cluster { name: %s, listen: "127.0.0.1:-1" }
                authorization { timeout: 10 }
                accounts {
                  A { users: [{user: a, password: p}], exports: [{service: s}] }
                  B { users: [{user: b, password: p}], imports: [{service: {account: A, subject: s}, share: true}] }
                }
                server_name: one
                """;
        try (TestingNodeProcess node = program.start(directory, sharing.formatted("old"))) {
            assertThat(TestingProgram.reload(node, directory, sharing.formatted("new")))
                    .contains(RELOADED);

            try (TestingNodeProcess.Client service = node.connect(",\"user\":\"a\",\"pass\":\"p\"");
                    TestingNodeProcess.Client asker = node.connect(",\"user\":\"b\",\"pass\":\"p\"")) {
                service.send("SUB s 1\r\n");
                service.ping();
                asker.send("PUB s reply 0\r\n\r\n");
                assertThat(service.await("Nats-Request-Info")).contains("\"cluster\":\"new\"");
            }
        }
    }

    @ParameterizedTest
    @EnumSource
    void refusesToTurnJetStreamOnWithADomain(TestingProgram program) throws Exception {
        try (TestingNodeProcess node = program.start(directory, "")) {
            node.allowError("config reload not supported for JetStreamDomain");
            assertThat(TestingProgram.reload(node, directory, jetStream("domain: hub")))
                    .contains("config reload not supported for JetStreamDomain: old=, new=hub");
        }
    }

    private static void awaitAnswer(TestingNodeProcess node, String subject, String body, String part) {
        Awaitility.await()
                .atMost(Duration.ofSeconds(90))
                .untilAsserted(
                        () -> assertThat(request(node, "", subject, body)).contains(part));
    }
}
