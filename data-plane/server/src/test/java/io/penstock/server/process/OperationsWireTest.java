package io.penstock.server.process;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import io.penstock.server.TestingNodeProcess;
import io.penstock.server.TestingProgram;
import io.penstock.testkit.ServerProcess.Outcome;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.net.InetAddress;
import java.net.Socket;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import java.util.zip.GZIPInputStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** What an operator meets: {@code -t}, diagnostic requests, and a route to a nats-server. */
@Tag("wire")
class OperationsWireTest {
    private static final ObjectMapper JSON = new ObjectMapper();

    @TempDir
    private Path directory;

    @ParameterizedTest
    @EnumSource
    void checkNamesTheCause(TestingProgram program) throws Exception {
        Map<String, String> refusals = Map.of(
                "a { b: : \"x\" }",
                "nats-server: Parse error on line 1: 'Expected a map value terminator",
                "\uFEFFport: 4222",
                "unknown field \"\\ufeffport\"",
                "ping_interval: 2m",
                "ping_interval should be converted to a duration",
                "websocket { port: -1, no_tls: true, allowed_origins: [app.example] }",
                "unable to parse allowed origin");
        for (Map.Entry<String, String> refusal : refusals.entrySet()) {
            Outcome outcome = program.check(directory, refusal.getKey());
            assertThat(outcome.errors()).contains(refusal.getValue());
            assertThat(outcome.code()).isEqualTo(1);
        }
    }

    @Test
    void checkFindsWhatAStartWouldRefuseAndChangesNothing() throws Exception {
        Path file = Files.writeString(directory.resolve("file"), "");
        Path resolver = directory.resolve("resolver");
        String operator = "trusted_keys: OAAACAQDAQCQMBYIBEFAWDANBYHRAEISCMKBKFQXDAMRUGY4DUPB7JSU\n"
                + "resolver { type: full, dir: \"" + resolver + "\" }\n";
        Map<String, String> refusals = Map.of(
                "https_port: -1",
                "TLS cert and key required for HTTPS",
                "jetstream { store_dir: \"" + file + "\" }",
                "storage directory is not a directory",
                "accounts { S { jetstream: enabled } }, system_account: S",
                "remove jetstream from it",
                operator + "resolver_preload { A: \"eyJ.a.b\" }",
                "is not an account's public key");
        for (Map.Entry<String, String> refusal : refusals.entrySet()) {
            Outcome outcome = TestingProgram.OURS.check(directory, refusal.getKey());
            assertThat(outcome.errors()).contains(refusal.getValue());
            assertThat(outcome.code()).isEqualTo(1);
        }
        assertThat(TestingProgram.OURS
                        .check(directory, operator + "disable_sublist_cache: true")
                        .code())
                .isZero();
        assertThat(resolver).doesNotExist();
    }

    private static JsonNode ask(TestingNodeProcess.Client client, String endpoint, String body) throws IOException {
        return JSON.readTree(client.request("$SYS.REQ.SERVER.PING." + endpoint, body))
                .path("data");
    }

    @ParameterizedTest
    @EnumSource
    void answersDiagnosticRequests(TestingProgram program) throws Exception {
        String configuration = "jetstream { store_dir: \"" + directory + "\" }\nsystem_account: SYS\n"
                + "accounts { SYS { users: [{user: s, password: s}] }, A { jetstream: enabled } }\n"
                + "authorization { timeout: 10 }";
        try (TestingNodeProcess node = program.start(directory, configuration);
                TestingNodeProcess.Client system = node.connect(",\"user\":\"s\",\"pass\":\"s\"")) {
            assertThat(ask(system, "IPQUEUESZ", "{\"all\":true}").findValues("pending"))
                    .isNotEmpty();
            assertThat(ask(system, "IPQUEUESZ", "{\"all\":true,\"filter\":\"no such queue\"}"))
                    .isEmpty();

            byte[] profile = ask(system, "PROFILEZ", "{\"name\":\"goroutine\"}")
                    .path("profile")
                    .binaryValue();
            assertThat(new GZIPInputStream(new ByteArrayInputStream(profile)).readAllBytes())
                    .asString(StandardCharsets.ISO_8859_1)
                    .contains("count");
            assertThat(ask(system, "PROFILEZ", "{\"name\":\"nope\"}")
                            .path("error")
                            .asText())
                    .startsWith("Profile \"nope\" not found");

            assertThat(system.request("$SYS.REQ.SERVER.PING.EXPVARZ", ""))
                    .containsAnyOf("memstats", "/debug/vars are not available");
            assertThat(ask(system, "ACCOUNTZ", "{}").path("accounts").toString())
                    .contains("SYS")
                    .doesNotContain("$SYS");
            JsonNode own = ask(system, "ACCOUNTZ", "{\"account\":\"SYS\"}").path("account_detail");
            assertThat(own.path("exports").findValuesAsText("subject"))
                    .containsExactlyInAnyOrder(
                            "$SYS.DEBUG.SUBSCRIBERS",
                            "$SYS.REQ.USER.*.INFO",
                            "$JS.API.>",
                            "$SYS.REQ.ACCOUNT.*.CONNZ",
                            "$SYS.REQ.ACCOUNT.*.STATZ");
            assertThat(own.path("imports").findValuesAsText("subject")).containsExactly("$SYS.REQ.USER.SYS.INFO");
            assertThat(ask(system, "ACCOUNTZ", "{\"account\":\"A\"}").at("/account_detail/imports"))
                    .hasSize(5);
        }
    }

    @ParameterizedTest
    @EnumSource
    void aLimitOfZeroConnectionsAdmitsNobody(TestingProgram program) throws Exception {
        try (TestingNodeProcess node = program.start(directory, "max_connections: 0");
                Socket socket = new Socket(InetAddress.getLoopbackAddress(), node.port("nats"))) {
            socket.setSoTimeout(90_000);
            assertThat(socket.getInputStream().readAllBytes())
                    .asString(StandardCharsets.US_ASCII)
                    .contains("maximum connections exceeded");
        }
    }

    @ParameterizedTest
    @EnumSource
    void refusesARouteWithNatsServerWhoeverDials(TestingProgram dialled) throws Exception {
        TestingProgram dialling = dialled == TestingProgram.OURS ? TestingProgram.REFERENCE : TestingProgram.OURS;
        String member = "server_name: %s\nhttp: \"127.0.0.1:-1\"\n"
                + "cluster { name: c, listen: \"127.0.0.1:-1\", routes: [%s] }";
        try (TestingNodeProcess first = dialled.start(directory.resolve("first"), member.formatted(dialled, ""));
                TestingNodeProcess second = dialling.start(
                        directory.resolve("second"),
                        member.formatted(dialling, "\"nats://127.0.0.1:" + first.port("cluster") + "\""))) {
            TestingNodeProcess ours = dialled == TestingProgram.OURS ? first : second;
            ours.allowError("Rejecting route, server \"REFERENCE\"");

            ours.awaitLog("server \"REFERENCE\" is nats-server 2.");
            second.awaitLog("server \"REFERENCE\" is nats-server 2.");
            assertThat(ours.json("routez").path("num_routes").asInt()).isZero();
        }
    }
}
