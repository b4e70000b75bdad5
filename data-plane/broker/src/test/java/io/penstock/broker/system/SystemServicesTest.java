package io.penstock.broker.system;

import static io.penstock.broker.testing.TestingOperator.claims;
import static io.penstock.broker.testing.TestingOperator.dial;
import static io.penstock.broker.testing.TestingOperator.encode;
import static io.penstock.broker.testing.TestingOperator.pair;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.penstock.broker.Account;
import io.penstock.broker.resolver.ResolverConfig;
import io.penstock.broker.testing.TestingBroker;
import io.penstock.broker.testing.TestingOperator;
import io.penstock.broker.testing.TestingWire;
import io.penstock.claims.AccountClaims;
import io.penstock.claims.Export;
import io.penstock.claims.Import;
import io.penstock.claims.KeyType;
import io.penstock.claims.NKeyPair;
import io.penstock.claims.Permissions;
import io.penstock.claims.RateLimits;
import io.penstock.claims.ShareKind;
import io.penstock.claims.UserLimits;
import io.penstock.claims.WeightedMapping;
import java.io.BufferedReader;
import java.io.InputStreamReader;
import java.net.InetAddress;
import java.net.Socket;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class SystemServicesTest {
    private static final ObjectMapper JSON = new ObjectMapper();

    private static final TestingOperator OPERATOR = new TestingOperator();
    private static final NKeyPair ACME = pair(KeyType.ACCOUNT);

    /** Accounts of the tests that hear of connections: those of other tests may still be ending. */
    private static final NKeyPair WATCHED = pair(KeyType.ACCOUNT);

    private static final NKeyPair COUNTED = pair(KeyType.ACCOUNT);
    private static final NKeyPair USER = pair(KeyType.USER);

    @AutoClose
    private static TestingBroker broker;

    @AutoClose
    private TestingWire system;

    @BeforeAll
    static void start() throws Exception {
        OPERATOR.preload(ACME, AccountClaims.builder(ACME.publicKey(), "acme").build());
        OPERATOR.preload(
                WATCHED, AccountClaims.builder(WATCHED.publicKey(), "watched").build());
        OPERATOR.preload(
                COUNTED, AccountClaims.builder(COUNTED.publicKey(), "counted").build());
        broker = TestingBroker.start(OPERATOR.config(ResolverConfig.memory()));
    }

    @BeforeEach
    void connect() throws Exception {
        system = OPERATOR.dialSystem(broker.port());
    }

    private TestingWire admitted() throws Exception {
        return admitted(ACME);
    }

    private TestingWire admitted(NKeyPair account) throws Exception {
        TestingWire wire = dial(broker.port(), encode(claims(USER, account, UserLimits.UNLIMITED), account), USER);
        wire.flush();
        return wire;
    }

    private JsonNode ask(String subject, String body) throws Exception {
        return JSON.readTree(system.request(subject, body).payload());
    }

    @Test
    void pingTellsTheServersFigures() throws Exception {
        JsonNode reply = ask("$SYS.REQ.SERVER.PING", "");

        assertThat(reply.path("server").path("id").asText()).isEqualTo(broker.id());
        assertThat(reply.path("statsz").path("connections").asInt()).isPositive();
        assertThat(reply.path("statsz").path("mem").asLong()).isPositive();
        assertThat(reply.has("data")).isFalse();
    }

    @Test
    void idzIsBare() throws Exception {
        JsonNode reply = ask("$SYS.REQ.SERVER.PING.IDZ", "");

        assertThat(reply.path("id").asText()).isEqualTo(broker.id());
        assertThat(reply.has("server")).isFalse();
    }

    @Test
    void filtersChooseServers() throws Exception {
        assertThat(ask("$SYS.REQ.SERVER.PING", "{\"server_name\":\"test\"}").has("statsz"))
                .isTrue();
        system.publish("$SYS.REQ.SERVER.PING", "nowhere", "{\"server_name\":\"test\",\"exact_match\":true}");
        system.publish("$SYS.REQ.SERVER.PING", "nowhere", "{\"server_name\":\"other\"}");
        assertThat(system.isQuiet()).isTrue();
    }

    @Test
    void pluggedEndpointsAnswerByPingAndById() throws Exception {
        broker.access().services().register("VARZ", request -> Json.object().put("port", 1));

        assertThat(ask("$SYS.REQ.SERVER.PING.VARZ", "")
                        .path("data")
                        .path("port")
                        .asInt())
                .isEqualTo(1);
        assertThat(ask("$SYS.REQ.SERVER." + broker.id() + ".VARZ", "")
                        .path("data")
                        .path("port")
                        .asInt())
                .isEqualTo(1);
        assertThat(system.request("$SYS.REQ.SERVER." + broker.id() + ".RAFTZ", "")
                        .headers())
                .startsWith("NATS/1.0 503");
        assertThat(ask("$SYS.REQ.SERVER.PING.VARZ", "[1]")
                        .path("error")
                        .path("code")
                        .asInt())
                .isEqualTo(400);
    }

    @Test
    void accountInfoShowsClaims() throws Exception {
        admitted().close();
        JsonNode data =
                ask("$SYS.REQ.ACCOUNT." + ACME.publicKey() + ".INFO", "").path("data");

        assertThat(data.path("account_name").asText()).isEqualTo(ACME.publicKey());
        assertThat(data.path("name_tag").asText()).isEqualTo("acme");
        assertThat(data.path("issuer_key").asText()).isEqualTo(OPERATOR.signing.publicKey());
        assertThat(data.path("complete").asBoolean()).isTrue();
    }

    @Test
    void connectAndDisconnectAreTold() throws Exception {
        system.send("SUB $SYS.ACCOUNT." + WATCHED.publicKey() + ".CONNECT 1");
        system.send("SUB $SYS.ACCOUNT." + WATCHED.publicKey() + ".DISCONNECT 2");
        system.flush();
        try (TestingWire wire = admitted(WATCHED)) {
            JsonNode connect = JSON.readTree(system.message().payload());
            assertThat(connect.path("type").asText()).isEqualTo("io.nats.server.advisory.v1.client_connect");
            assertThat(connect.path("client").path("acc").asText()).isEqualTo(WATCHED.publicKey());
            assertThat(connect.path("client").path("user").asText()).isEqualTo(USER.publicKey());
            wire.publish("a", "", "12345");
            wire.flush();
        }
        JsonNode disconnect = JSON.readTree(system.message().payload());
        assertThat(disconnect.path("reason").asText()).isEqualTo("Client Closed");
        assertThat(disconnect.path("sent").path("msgs").asInt()).isEqualTo(1);
        assertThat(disconnect.path("sent").path("bytes").asInt()).isEqualTo(5);
    }

    @Test
    void failedLoginsAreTold() throws Exception {
        system.send("SUB $SYS.SERVER.*.CLIENT.AUTH.ERR 1");
        system.flush();
        try (TestingWire bad = dial(broker.port(), "x.y.z", USER)) {
            assertThat(bad.next()).isEqualTo("-ERR 'Authorization Violation'");
        }
        JsonNode event = JSON.readTree(system.message().payload());
        assertThat(event.path("type").asText()).isEqualTo("io.nats.server.advisory.v1.client_disconnect");
        assertThat(event.path("reason").asText()).isEqualTo("Authentication Failure");
    }

    @Test
    void accountConnectionsAreToldOnChangeAndOnRequest() throws Exception {
        system.send("SUB $SYS.ACCOUNT." + COUNTED.publicKey() + ".SERVER.CONNS 1");
        system.flush();
        try (TestingWire wire = admitted(COUNTED)) {
            JsonNode event = JSON.readTree(system.message().payload());
            assertThat(event.path("conns").asInt()).isEqualTo(1);
            assertThat(event.path("acc").asText()).isEqualTo(COUNTED.publicKey());
            assertThat(ask("$SYS.REQ.ACCOUNT." + COUNTED.publicKey() + ".CONNS", "")
                            .path("conns")
                            .asInt())
                    .isEqualTo(1);
            assertThat(wire.isQuiet()).isTrue();
        }
    }

    @Test
    void kicksOneConnection() throws Exception {
        try (TestingWire wire = admitted()) {
            String info = wire.info();
            String cid = info.replaceAll(".*\"client_id\":(\\d+).*", "$1");
            JsonNode reply = ask("$SYS.REQ.SERVER." + broker.id() + ".KICK", "{\"cid\":" + cid + "}");
            assertThat(reply.has("error")).isFalse();
            assertThat(wire.isClosed()).isTrue();
        }
        assertThat(ask("$SYS.REQ.SERVER." + broker.id() + ".KICK", "{\"cid\":999999}")
                        .path("error")
                        .path("description")
                        .asText())
                .isEqualTo("no such client or leafnode id");
    }

    @Test
    void countsSubscribersOfTheAskersAccount() throws Exception {
        system.send("SUB jobs.> 1");
        system.send("SUB jobs.a q 2");
        system.flush();

        assertThat(system.request("$SYS.DEBUG.SUBSCRIBERS", "jobs.a").payload()).isEqualTo("1");
        assertThat(system.request("$SYS.DEBUG.SUBSCRIBERS", "jobs.a q").payload())
                .isEqualTo("1");
        assertThat(system.request("$SYS.DEBUG.SUBSCRIBERS", "none").payload()).isEqualTo("0");
    }

    @Test
    void repliesAreCompressedOnRequest() throws Exception {
        system.send("SUB inbox.z 7");
        String headers = "NATS/1.0\r\nAccept-Encoding: gzip\r\n\r\n";
        system.send(
                "HPUB $SYS.REQ.SERVER.PING inbox.z " + headers.length() + " " + headers.length() + "\r\n" + headers);

        TestingWire.Message message = system.message();
        assertThat(message.headers()).contains("Content-Encoding: gzip");
        assertThat(message.payload()).startsWith("\u001f\u008b");
    }

    private static JsonNode json(String text) throws Exception {
        return JSON.readTree(text.replace('\'', '"'));
    }

    @Test
    void accountInfoShowsMappingsExportsRevocationsAndRates() throws Exception {
        NKeyPair shown = pair(KeyType.ACCOUNT);
        String acme = ACME.publicKey();
        List<String> tags = new RateLimits(70, -1, -1, -1).toTags();
        AccountClaims claims = AccountClaims.builder(shown.publicKey(), "shown")
                .tags(tags)
                .revocations(Map.of("*", 60L))
                .mappings(Map.of("m", List.of(new WeightedMapping("n", 40, "east"))))
                .exports(List.of(
                        new Export(
                                "e",
                                "e.*",
                                ShareKind.STREAM,
                                true,
                                Map.of(acme, 120L),
                                "",
                                0,
                                null,
                                2,
                                false,
                                false,
                                "",
                                ""),
                        Export.of("s", "s", ShareKind.SERVICE)))
                .imports(List.of(Import.of("i", "closed", acme, ShareKind.STREAM)))
                .build();
        admitted().close();
        ask("$SYS.REQ.CLAIMS.UPDATE", OPERATOR.sign(claims));
        admitted(shown).close();

        JsonNode data = ask("$SYS.REQ.SERVER.PING.ACCOUNTZ", "{\"account\":\"" + shown.publicKey() + "\"}")
                .at("/data/account_detail");

        assertThat(data.path("mappings")).isEqualTo(json("{'m':[{'subject':'n','weight':40,'cluster':'east'}]}"));
        assertThat(data.path("exports"))
                .containsExactlyInAnyOrder(
                        json("{'subject':'s','type':'service'}"),
                        json(
                                "{'subject':'e.*','type':'stream','token_req':true,'account_token_position':2,'revoked_activations':{'"
                                        + acme + "':'1970-01-01T00:02:00Z'}}"));
        assertThat(data.at("/imports/0/invalid").asBoolean()).isTrue();
        assertThat(data.at("/imports/0/invalid_reason").asText()).isNotEmpty();
        assertThat(data.path("revoked_user")).isEqualTo(json("{'*':'1970-01-01T00:01:00Z'}"));
        assertThat(data.path("tags")).extracting(JsonNode::asText).isEqualTo(tags);
        assertThat(data.at("/rate_limits/messages")).isEqualTo(json("{'limit':70,'delays':0,'wait_ns':0,'refused':0}"));
        assertThat(data.path("rate_limits").has("bytes")).isFalse();
        assertThat(data.has("is_system")).isFalse();
        assertThat(data.path("expired")).isEqualTo(json("false"));
        assertThat(data.path("jetstream_enabled")).isEqualTo(json("false"));
    }

    @Test
    void listsAccountsAndDescribesTheSystemAccountsServices() throws Exception {
        String name = OPERATOR.system.publicKey();
        JsonNode list = ask("$SYS.REQ.SERVER.PING.ACCOUNTZ", "").path("data");
        assertThat(list.path("system_account").asText()).isEqualTo(name);
        assertThat(list.path("accounts"))
                .extracting(JsonNode::asText)
                .contains(name)
                .isSorted();
        JsonNode own = ask("$SYS.REQ.ACCOUNT." + name + ".INFO", "").path("data");
        assertThat(own.path("is_system").asBoolean()).isTrue();
        assertThat(own.path("exports"))
                .extracting(one -> one.path("subject").asText() + " "
                        + one.path("response_type").asText())
                .containsExactlyInAnyOrder(
                        "$SYS.REQ.ACCOUNT.*.CONNZ Streamed",
                        "$SYS.REQ.ACCOUNT.*.STATZ Streamed",
                        "$SYS.REQ.USER.*.INFO Singleton",
                        "$SYS.DEBUG.SUBSCRIBERS Singleton");
        assertThat(ask("$SYS.REQ.ACCOUNT.NONE.INFO", "")
                        .at("/error/description")
                        .asText())
                .isEqualTo("Account NONE does not exist");
    }

    @Test
    void figuresAreOfTheNamedAccountsAndOfUnusedOnesOnlyOnRequest() throws Exception {
        broker.broker().accounts().getOrCreate("IDLE");
        String name = OPERATOR.system.publicKey();
        String both = "{\"accounts\":[\"IDLE\",\"" + name + "\"],\"include_unused\":";
        assertThat(ask("$SYS.REQ.ACCOUNT.PING.STATZ", both + "false}").findValuesAsText("acc"))
                .containsExactly(name);
        assertThat(ask("$SYS.REQ.ACCOUNT.PING.STATZ", both + "true}").findValuesAsText("acc"))
                .containsExactlyInAnyOrder(name, "IDLE");
        assertThat(ask("$SYS.REQ.ACCOUNT.IDLE.STATZ", both + "false}").findValuesAsText("acc"))
                .containsExactly("IDLE");
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            {"server_name":"testing","exact_match":true} | true
            {"server_name":"test","exact_match":true}    | false
            {"server_name":"other"}                      | false
            {"host":"127.0"}                             | true
            {"host":"192.0"}                             | false
            {"cluster":"TEST"}                           | false
            {"domain":"hub"}                             | false
            {"tags":["east"]}                            | false
            """)
    void everyPartOfAFilterMustFit(String filter, boolean meant) throws Exception {
        assertThat(ServerFilter.accepts((ObjectNode) JSON.readTree(filter), broker.broker()))
                .isEqualTo(meant);
    }

    @Test
    void aReloadIsAskedOfOneServer() throws Exception {
        String subject = "$SYS.REQ.SERVER." + broker.id() + ".RELOAD";
        assertThat(ask(subject, "").at("/error/code").asInt()).isEqualTo(500);
        AtomicInteger reloads = new AtomicInteger();
        broker.access().services().onReload(reloads::incrementAndGet);
        assertThat(ask("$SYS.REQ.SERVER.PING.RELOAD", "").has("error")).isTrue();
        assertThat(ask(subject, "").has("error")).isFalse();
        assertThat(reloads).hasValue(1);
    }

    @Test
    void tellsOneClientToLeave() throws Exception {
        UserLimits bearer =
                new UserLimits(Permissions.NONE, List.of(), List.of(), "", -1, -1, -1, true, false, List.of());
        String login = "CONNECT {\"verbose\":false,\"protocol\":1,\"jwt\":\"" + encode(claims(USER, ACME, bearer), ACME)
                + "\"}\r\nPING\r\n";
        try (Socket socket = new Socket(InetAddress.getLoopbackAddress(), broker.port());
                BufferedReader in =
                        new BufferedReader(new InputStreamReader(socket.getInputStream(), StandardCharsets.UTF_8))) {
            socket.setSoTimeout(60_000);
            String body = in.readLine().replaceAll(".*\"client_id\":(\\d+).*", "{\"cid\":$1}");
            socket.getOutputStream().write(login.getBytes(StandardCharsets.US_ASCII));
            assertThat(in.lines().anyMatch("PONG"::equals)).isTrue();
            assertThat(ask("$SYS.REQ.SERVER.PING.LDM", body).at("/error/code").asInt())
                    .isEqualTo(400);
            assertThat(ask("$SYS.REQ.SERVER." + broker.id() + ".LDM", body).has("error"))
                    .isFalse();
            assertThat(in.lines().anyMatch(line -> line.contains("\"ldm\":true")))
                    .isTrue();
        }
    }

    @Test
    void aTenantsQuestionHasABound() throws Exception {
        try (TestingWire wire = admitted()) {
            assertThat(wire.request("$SYS.REQ.USER.INFO", " ".repeat(16_384)).payload())
                    .doesNotContain("error");
            assertThat(wire.request("$SYS.REQ.USER.INFO", " ".repeat(16_385)).payload())
                    .contains("a request can have at most 16384 bytes");
        }
    }

    @Test
    void aTenantsQuestionsLeaveRoomAndTurnsForOthers() throws Exception {
        admitted().close();
        List<Runnable> thread = new ArrayList<>();
        List<String> answered = new ArrayList<>();
        WaitingQuestions waiting = new WaitingQuestions(thread::add);
        Account tenant = broker.broker().accounts().find(ACME.publicKey());
        for (int i = 0; i < WaitingQuestions.MAX_OF_TENANT; i++) {
            waiting.execute(tenant, () -> answered.add("tenant"));
        }

        assertThatThrownBy(() -> waiting.execute(tenant, () -> {})).isInstanceOf(RejectedExecutionException.class);
        waiting.execute(broker.broker().accounts().system(), () -> answered.add("other"));
        thread.forEach(Runnable::run);
        assertThat(answered.indexOf("other")).isOne();
    }

    @Test
    void aUserLearnsItsResponsePermissionInNanoseconds() throws Exception {
        Permissions.Rules asks = new Permissions.Rules(List.of("$SYS.REQ.USER.INFO"), List.of());
        UserLimits limits = UserLimits.UNLIMITED.withPermissions(
                new Permissions(asks, Permissions.Rules.NONE, new Permissions.Responses(3, 0)));
        try (TestingWire wire = dial(broker.port(), encode(claims(USER, ACME, limits), ACME), USER)) {
            assertThat(JSON.readTree(wire.request("$SYS.REQ.USER.INFO", "").payload())
                            .at("/data/permissions/responses"))
                    .isEqualTo(json("{'max':3,'ttl':120000000000}"));
        }
    }
}
