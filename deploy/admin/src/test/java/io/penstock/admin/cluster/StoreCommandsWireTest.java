package io.penstock.admin.cluster;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import com.sun.net.httpserver.HttpServer;
import io.nats.client.Connection;
import io.nats.client.Nats;
import io.penstock.admin.support.Commands;
import io.penstock.admin.support.Json;
import io.penstock.testkit.Programs;
import io.penstock.testkit.ServerProcess;
import java.io.IOException;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Base64;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.TimeoutException;
import java.util.stream.Stream;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Runs the commands against a real node without JetStream, on which the test answers for the cluster's nodes. */
@Tag("wire")
class StoreCommandsWireTest {
    private static final String N1 = """
        {"server": "n1", "total": 1, "items": [{"id": "damaged/1", "kind": "files", "reason": "a damaged journal",
          "messages": -1, "bytes": 2048, "path": "/store/damaged/1"}]}""";
    private static final String N2 = """
        {"server": "n2", "total": 1, "items": [{"id": "A/it's;x", "kind": "diverged_copy", "account": "A",
          "stream": "it's;x", "reason": "entry 11\\u001b differs", "messages": 70, "bytes": 10, "urgent": true,
          "restorable": true}]}""";
    private static final String PLAN = """
        {"server": "n1", "applied": %s, "lost": ["n2", "n3"], "groups": [
          {"group": "_meta_", "survivor": "n1", "last_index": 9},
          {"group": "G1", "survivor": "n1", "last_index": 80, "stream_count": 3, "streams": [
            {"account": "A", "stream": "ORDERS", "messages": 50, "last_seq": 70},
            {"account": "A", "stream": "JOBS", "messages": -1, "last_seq": -1}]},
          {"group": "G2", "survivor": "", "stream_count": 1, "streams": [{"account": "B", "stream": "GONE"}]},
          {"group": "G3", "survivor": "n1", "waits_for": ["n4"], "stream_count": 1},
          {"group": "G4", "survivor": "n1", "stream_count": 0}],
         "lost_streams": [{"account": "B", "stream": "ONE", "node": "n3"}], "lost_stream_count": 1}""";

    @TempDir
    static Path folder;

    @AutoClose
    private static ServerProcess server;

    private final List<String> changes = new CopyOnWriteArrayList<>();

    @AutoClose
    private Connection nodes;

    private record Run(int code, String text) {}

    @BeforeAll
    static void start() {
        server = ServerProcess.start(Programs.broker(), folder, """
            server_name: front
            cluster { name: eu, listen: "127.0.0.1:%d" }
            accounts { SYS { users: [{user: sys, password: secret}] }, A { users: [{user: a, password: a}] } }
            system_account: SYS
            """.formatted(ServerProcess.freePort()))
                .allowError("uthentication");
    }

    @BeforeEach
    void connect() throws Exception {
        nodes = Nats.connect(url("sys:secret"));
        answer("$JS.API.META.STORE.LIST", N1, N2);
        members("n2");
    }

    @Test
    void listShowsUrgentItemsFirstWithCommandsThatAreSafeToPaste() {
        Run run = direct(new StoreCommand(), "list");
        assertThat(run.code()).isZero();
        assertThat(run.text())
                .containsSubsequence(
                        "2 kept items on n1, n2.",
                        "URGENT  n2  A/it's;x",
                        "entry 11  differs",
                        "70 messages, 10 B",
                        "penstock-admin store restore n2 'A/it'\\''s;x' --as NEW_NAME",
                        "n1  damaged/1",
                        "2.0 KiB",
                        "penstock-admin store discard n1 damaged/1")
                .doesNotContain("restore n1", "secret", "front");
    }

    @Test
    void listNamesTheNodesThatDoNotAnswerAndFails() throws Exception {
        members("n3");
        Run run = direct(new StoreCommand(), "list", "--json");
        JsonNode listing = Json.MAPPER.readTree(run.text()).at("/clusters/0");
        assertThat(run.code()).isOne();
        assertThat(listing.path("silent")).hasToString("[\"n3\"]");
        assertThat(KeptText.of(listing, true)).contains("No answer from n3.", "damaged/1 --region eu");
    }

    @Test
    void discardChangesNothingWithoutYesAndStaysInTheRegion() throws Exception {
        answer("$JS.API.META.STORE.DISCARD", "{\"success\": true}");
        assertThat(direct(new StoreCommand(), "discard", "n2", "a/IT'S;x").text())
                .contains("may hold acknowledged messages", "Nothing was changed.");
        assertThat(direct(new StoreCommand(), "discard", "n9", "damaged/1", "--yes")
                        .text())
                .contains("no node named \"n9\" answers. These do: n1, n2.");
        assertThat(direct(new StoreCommand(), "discard", "n2", "damaged/1", "--yes")
                        .text())
                .contains("n2 lists no kept item \"damaged/1\"");
        assertThat(changes).isEmpty();

        assertThat(direct(new StoreCommand(), "discard", " n1", "damaged/1 ", "--yes")
                        .code())
                .isZero();
        assertThat(changes).containsExactly("STORE.DISCARD {\"cluster\":\"eu\",\"node\":\"n1\",\"id\":\"damaged/1\"}");
    }

    @Test
    void aRefusedRestoreFailsWithTheNodesReason() throws Exception {
        answer("$JS.API.META.STORE.RESTORE", "{\"error\": {\"err_code\": 10058, \"description\": \"name in use\"}}");
        assertThat(direct(new StoreCommand(), "restore", "n2", "A/it's;x", "--as", "OLD"))
                .isEqualTo(new Run(1, "penstock-admin: the request was refused: name in use (10058)\n"));
        assertThat(changes).singleElement().asString().endsWith("\"name\":\"OLD\"}");
    }

    @Test
    void recoverShowsWhatIsLostAndAppliesOnlyWithYes() throws Exception {
        answer("$JS.API.META.RECOVER", PLAN.formatted(false));
        Run plan = direct(new ClusterCommand(), "recover", "--lost", "n2, n3");
        assertThat(plan.code()).isZero();
        assertThat(plan.text())
                .containsSubsequence(
                        "The metadata continues from n1",
                        "ORDERS of account A: keeps at least 50 messages; what was acknowledged after sequence 70 may be lost",
                        "JOBS of account A: its last sequence is unknown",
                        "1 stream not shown",
                        "Group G2 has no surviving replica",
                        "Group G3 is left alone",
                        "Not shown: 1 group without streams.",
                        "stream ONE of account B, on n3",
                        "--lost n2,n3,n4",
                        "Nothing was changed.");

        Run unfinished = direct(new ClusterCommand(), "recover", "--lost", "n2,", "n3", "--yes");
        assertThat(unfinished.code()).isOne();
        assertThat(unfinished.text()).contains("has not finished");
        assertThat(changes)
                .containsExactly(
                        "RECOVER {\"cluster\":\"eu\",\"apply\":false,\"lost\":[\"n2\",\"n3\"]}",
                        "RECOVER {\"cluster\":\"eu\",\"apply\":true,\"lost\":[\"n2\",\"n3\"]}");
        assertThat(RecoveryText.of(Json.MAPPER.readTree(PLAN.formatted(true)), true))
                .contains("The recovery has finished.");
    }

    @Test
    void aWrongLoginIsNamedWithoutItsPassword() {
        assertThat(run(new StoreCommand(), "list", "--server", url("sys:wrong")).text())
                .contains(server.url() + " refuses the login")
                .doesNotContain("wrong");
        assertThat(run(new StoreCommand(), "list", "--server", url("sys:wr ong"))
                        .text())
                .contains("--server must be like")
                .doesNotContain("wr ong");
        Run tenant = run(new StoreCommand(), "list", "--server", url("a:a"));
        assertThat(tenant.code()).isOne();
        assertThat(tenant.text()).contains("system account").doesNotContain("No kept items");
    }

    @Test
    void throughAccountServiceAChangeAmongSeveralRegionsNeedsItsRegion() throws IOException {
        String listings = """
            {"clusters": [{"region": "us", "problem": "No node of this region can be reached."},
              {"region": "eu", "answered": ["n1"], "total": 1, "items": [
                {"node": "n1", "id": "m", "kind": "missing_stream", "account": "A", "stream": "ONE"}]}]}""";
        HttpServer service = HttpServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 0);
        route(service, "kept-items", listings);
        route(service, "store-actions", "{\"answer\": {\"success\": true}}");
        service.start();
        try {
            Path secret =
                    Files.write(folder.resolve("secret"), Base64.getEncoder().encode(new byte[32]));
            String url = "--url=http://127.0.0.1:" + service.getAddress().getPort();
            String file = "--secret-file=" + secret;
            assertThat(run(new StoreCommand(), "discard", "n1", "m", "--yes", url, file)
                            .text())
                    .contains("Add --region eu.");
            assertThat(changes).isEmpty();
            assertThat(run(new StoreCommand(), "discard", "n1", "m", "--yes", "--region=eu", url, file)
                            .text())
                    .contains("The stream ONE of account A starts empty.");
            assertThat(changes).singleElement().asString().contains("\"region\":\"eu\",\"action\":\"discard\"");
        } finally {
            service.stop(0);
        }
    }

    private void route(HttpServer service, String path, String answer) {
        service.createContext("/internal/v1/admin/clusters/" + path, exchange -> {
            try (exchange) {
                if (exchange.getRequestMethod().equals("POST")) {
                    changes.add(new String(exchange.getRequestBody().readAllBytes(), UTF_8));
                }
                exchange.sendResponseHeaders(200, 0);
                exchange.getResponseBody().write(answer.getBytes(UTF_8));
            }
        });
    }

    /** Answers pings as the metadata leader n1, which names another member. */
    private void members(String other) throws InterruptedException, TimeoutException {
        answer("$SYS.REQ.SERVER.PING.STATSZ", """
            {"server": {"name": "n1"}, "statsz": {"jetstream": {"config": {}, "meta": {"replicas": [{"name": "%s"}]}}}}
            """.formatted(other));
    }

    private void answer(String subject, String... answers) throws InterruptedException, TimeoutException {
        nodes.createDispatcher(request -> {
                    if (subject.startsWith("$JS.API.META.") && !subject.endsWith("LIST")) {
                        changes.add(subject.replace("$JS.API.META.", "") + " " + new String(request.getData(), UTF_8));
                    }
                    Stream.of(answers).forEach(answer -> nodes.publish(request.getReplyTo(), answer.getBytes(UTF_8)));
                })
                .subscribe(subject);
        nodes.flush(Duration.ofSeconds(10));
    }

    private static String url(String login) {
        return server.url().replace("://", "://" + login + "@");
    }

    private static Run direct(Object command, String... args) {
        return run(
                command,
                Stream.concat(Stream.of(args), Stream.of("--server", url("sys:secret")))
                        .toArray(String[]::new));
    }

    private static Run run(Object command, String... args) {
        StringWriter text = new StringWriter();
        PrintWriter writer = new PrintWriter(text);
        int code = Commands.of(command).setOut(writer).setErr(writer).execute(args);
        return new Run(code, text.toString());
    }
}
