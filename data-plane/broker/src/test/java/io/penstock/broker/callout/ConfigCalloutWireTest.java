package io.penstock.broker.callout;

import static io.penstock.broker.callout.TestingService.JSON;
import static io.penstock.broker.callout.TestingService.VIOLATION;
import static io.penstock.broker.callout.TestingService.whoIs;
import static io.penstock.broker.testing.TestingOperator.now;
import static io.penstock.broker.testing.TestingOperator.pair;
import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import io.penstock.broker.callout.TestingService.Request;
import io.penstock.broker.testing.TestingSide;
import io.penstock.broker.testing.TestingWire;
import io.penstock.claims.KeyType;
import io.penstock.claims.NKeyPair;
import io.penstock.claims.Permissions;
import io.penstock.claims.Registered;
import io.penstock.claims.UserLimits;
import io.penstock.testkit.ServerProcess;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.function.Function;
import java.util.stream.Stream;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.DynamicTest;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestFactory;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.AfterParameterizedClassInvocation;
import org.junit.jupiter.params.BeforeParameterizedClassInvocation;
import org.junit.jupiter.params.Parameter;
import org.junit.jupiter.params.ParameterizedClass;
import org.junit.jupiter.params.provider.EnumSource;

/** {@code auth_callout} on a real nats-server and on ours. */
@Tag("wire")
@ParameterizedClass
@EnumSource(TestingSide.class)
class ConfigCalloutWireTest {
    private static final NKeyPair ISSUER = pair(KeyType.ACCOUNT);
    private static final NKeyPair STRANGER = pair(KeyType.ACCOUNT);
    private static final String AUTH_USER = "\"user\":\"auth\",\"pass\":\"a\"";
    private static final String GUEST = "\"user\":\"x\",\"pass\":\"y\",\"name\":\"app\",\"lang\":\"java\"";
    private static final String CALLOUT =
            "auth_callout { issuer: %s, account: AUTH, auth_users: [auth], xkey: %s, allowed_accounts: [A, AUTH] }"
                    .formatted(ISSUER.publicKey(), TestingService.XKEY.publicKey());
    private static final String CONFIG = """
            server_name: one
            server_tags: [east]
            accounts {
              AUTH { users: [{ user: auth, password: a }] }
              A { users: [{ user: a, password: a }] }
              B { users: [{ user: b, password: b }] }
            }
            authorization {
              timeout: 10
              %s
            }
            """;

    @TempDir
    static Path folder;

    private static ServerProcess server;
    private static int leafPort;

    @Parameter
    TestingSide side;

    @AutoClose
    private TestingService service;

    @BeforeParameterizedClassInvocation
    static void start(TestingSide side) {
        leafPort = ServerProcess.freePort();
        String leaves = "leafnodes { listen: \"127.0.0.1:%d\", authorization { timeout: 9 } }".formatted(leafPort);
        server = side.start(folder.resolve(side.name()), CONFIG.formatted(CALLOUT) + leaves);
    }

    @AfterParameterizedClassInvocation
    static void stop() {
        server.close();
    }

    @BeforeEach
    void listen() throws IOException {
        service = new TestingService(dial(AUTH_USER));
    }

    private static TestingWire dial(String fields) throws IOException {
        return TestingWire.connect(server.port(), fields);
    }

    private TestingWire login(String fields, Function<Request, String> answer) throws Exception {
        TestingWire client = dial(fields);
        Request request = service.next();
        service.answer(request, answer.apply(request));
        return client;
    }

    private String refusal(Function<Request, String> answer) throws Exception {
        JsonNode event = service.refused(login(GUEST, answer));
        assertThat(event.at("/client/acc").asText()).isEqualTo("AUTH");
        assertThat(event.at("/client/user").asText()).isEqualTo("x");
        return event.path("reason").asText();
    }

    private static String admit(Request request, Registered user, UserLimits limits) {
        return request.admit(ISSUER, ISSUER, user, limits, "");
    }

    @Test
    void theSealedRequestDescribesServerAndClient() throws Exception {
        try (TestingWire client = dial(GUEST)) {
            Request request = service.next();
            JsonNode info = JSON.readTree(client.info().substring("INFO ".length()));
            String id = info.path("server_id").asText();

            assertThat(request.box()).isNotNull();
            assertThat(request.claims().type()).isEqualTo("authorization_request");
            assertThat(request.claims().issuer()).isEqualTo(id);
            assertThat(request.claims().subject()).isEqualTo(ISSUER.publicKey());
            Registered registered = request.claims().registered();
            assertThat(registered.audience()).isEqualTo("nats-authorization-request");
            assertThat(registered.expiresAt() - registered.issuedAt()).isBetween(9L, 10L);
            String xkey = request.body().at("/server_id/xkey").asText();
            assertThat(xkey).startsWith("X");
            assertThat(JSON.readTree(request.body().toString()))
                    .isEqualTo(JSON.readTree("""
                    {"server_id": {"name": "one", "host": "127.0.0.1", "id": "%s", "version": "2.15.4", "tags": ["east"],
                                   "xkey": "%s"},
                     "user_nkey": "%s",
                     "client_info": {"host": "127.0.0.1", "id": %s, "user": "x", "name": "app", "kind": "Client", "type": "nats"},
                     "connect_opts": {"user": "x", "pass": "y", "name": "app", "lang": "java", "protocol": 1}}
                    """.formatted(id, xkey, request.userKey(), info.path("client_id"))));

            service.answer(request, request.sealed(request.admit(ISSUER, "B")));

            assertThat(whoIs(client)).isEqualTo(JSON.readTree("""
                    {"user": "bob", "account": "B", "account_name": "B", "user_name": "bob"}"""));
        }
    }

    @Test
    void aUserWithoutANameKeepsWhatTheClientSaid() throws Exception {
        Function<Request, String> nameless = r -> admit(r, r.user("", "$G", 0), UserLimits.UNLIMITED);
        try (TestingWire named = login(GUEST, nameless);
                TestingWire token = login("\"auth_token\":\"secret\"", nameless);
                TestingWire anonymous = login("", nameless)) {
            assertThat(whoIs(named).path("user").asText()).isEqualTo("x");
            assertThat(whoIs(token).path("user").asText()).isEqualTo("[REDACTED]");
            assertThat(whoIs(anonymous).path("user").asText()).isEmpty();
        }
    }

    @Test
    void wrongAnswersRefuseAndTheServiceIsToldWhy() throws Exception {
        assertThat(refusal(r -> r.response(ISSUER, Map.of("error", "locked"))))
                .isEqualTo("Auth callout service returned an error: locked");
        assertThat(refusal(_ -> "")).isEqualTo("Auth callout violation: \"no reason supplied\" on account \"AUTH\"");
        assertThat(refusal(_ -> "not sealed")).startsWith("Error decrypting auth callout response on account \"AUTH\"");
        assertThat(refusal(_ -> "eyJ.broken")).isNotEmpty();
        assertThat(refusal(r -> r.response(ISSUER, Map.of()))).endsWith("Error or Jwt is required");
        assertThat(refusal(r -> r.admit(STRANGER, "A"))).isEqualTo("Auth callout signing key is unknown");
        assertThat(refusal(r -> r.admit(ISSUER, STRANGER, r.user("", "A", 0), UserLimits.UNLIMITED, "")))
                .startsWith(
                        side == TestingSide.OURS
                                ? "Wrong issuer for auth callout response on account \"AUTH\""
                                : "Jwt: unknown issuer");
        assertThat(refusal(
                        r -> r.admit(ISSUER, ISSUER, r.user("", "A", 0), UserLimits.UNLIMITED, STRANGER.publicKey())))
                .isEqualTo("Error non operator mode account \"AUTH\": attempted to use issuer_account");
        assertThat(refusal(r -> r.admit(ISSUER, "Z")))
                .isEqualTo("No valid account \"Z\" for auth callout response on account \"AUTH\": account missing");
        assertThat(refusal(r -> admit(r, r.user("", "A", 5), UserLimits.UNLIMITED)))
                .isEqualTo("Error validating user JWT: claim is expired");
        assertThat(refusal(r -> admit(r, Registered.about(pair(KeyType.USER).publicKey(), ""), UserLimits.UNLIMITED)))
                .startsWith("Expected authorized user of");
    }

    @Test
    void aSealedAnswerMayBeSignedByAnyKeyButItsUserMayNot() throws Exception {
        if (side == TestingSide.REFERENCE) {
            assertThat(refusal(r -> r.sealed(r.admit(STRANGER, ISSUER, r.user("", "A", 0), UserLimits.UNLIMITED, ""))))
                    .isEqualTo("Auth callout signing key is unknown");
            return;
        }
        try (TestingWire client =
                login(GUEST, r -> r.sealed(r.admit(STRANGER, ISSUER, r.user("", "A", 0), UserLimits.UNLIMITED, "")))) {
            assertThat(whoIs(client).path("account").asText()).isEqualTo("A");
        }
        assertThat(refusal(r -> r.sealed(r.admit(STRANGER, "A")))).startsWith("Wrong issuer");
    }

    @Test
    void anAnswerCountsForOneLoginOnly() throws Exception {
        String[] first = new String[1];
        try (TestingWire client = login(GUEST, r -> first[0] = r.admit(ISSUER, "A"))) {
            client.flush();
        }
        assertThat(refusal(_ -> first[0]))
                .isEqualTo("Auth callout violation: auth callout response is not for expected user");
    }

    @Test
    void anAnswerWithoutLimitsLimitsNothingUnlikeOnNatsServer() throws Exception {
        try (TestingWire client = login(GUEST, r -> admit(r, r.user("", "A", 0), UserLimits.SCOPED))) {
            if (side == TestingSide.REFERENCE) {
                assertThat(client.next()).contains("maximum subscriptions exceeded");
                return;
            }
            client.send("SUB echo 1");
            client.publish("echo", "", "hello");
            assertThat(client.message().payload()).isEqualTo("hello");
        }
    }

    @Test
    void permissionsAndExpiryOfTheAnswerApply() throws Exception {
        Permissions.Rules denied = new Permissions.Rules(List.of(), List.of("secret"));
        UserLimits limits = UserLimits.UNLIMITED.withPermissions(new Permissions(denied, denied, null));
        try (TestingWire limited = login(GUEST, r -> admit(r, r.user("", "A", 0), limits));
                TestingWire brief = login(GUEST, r -> admit(r, r.user("", "A", now() + 2), limits))) {
            limited.publish("secret", "", "");
            assertThat(limited.next()).isEqualTo("-ERR 'Permissions Violation for Publish to \"secret\"'");
            assertThat(brief.next()).isEqualTo("-ERR 'User Authentication Expired'");
        }
    }

    @Test
    void nobodyInTheAccountOfTheServiceCanForgeOrOverhearRequests() throws Exception {
        service.wire.publish(Callouts.SUBJECT, "", "");
        assertThat(service.wire.next()).isEqualTo("-ERR 'Permissions Violation for Publish to \"$SYS.REQ.USER.AUTH\"'");
        try (TestingWire inside = login(GUEST, r -> r.admit(ISSUER, "AUTH"))) {
            JsonNode permissions = whoIs(inside).path("permissions");
            for (String right : List.of("publish", "subscribe")) {
                // nats-server lists them in any order.
                assertThat(permissions.path(right).path("deny"))
                        .extracting(JsonNode::asText)
                        .containsExactlyInAnyOrder("$SYS.REQ.USER.AUTH", "$SYS._INBOX.>");
                assertThat(permissions.path(right).has("allow")).isFalse();
            }
            inside.send("SUB $SYS.REQ.> 1");
            inside.flush();
            try (TestingWire other = login(GUEST, r -> r.admit(ISSUER, "A"))) {
                other.flush();
            }
            assertThat(inside.isQuiet()).isTrue();
        }
    }

    @Test
    void configuredUsersOfOtherAccountsThanTheAllowedOnesBypassTheCallout() throws Exception {
        try (TestingWire bypassing = TestingWire.admitted(server.port(), "\"user\":\"b\",\"pass\":\"b\"");
                TestingWire asked = login("\"user\":\"a\",\"pass\":\"a\"", r -> r.admit(ISSUER, "B"));
                TestingWire wrong = login("\"user\":\"b\",\"pass\":\"?\"", r -> r.admit(ISSUER, "A"))) {
            assertThat(whoIs(bypassing).path("user").asText()).isEqualTo("b");
            assertThat(whoIs(asked).path("account").asText()).isEqualTo("B");
            assertThat(whoIs(wrong).path("account").asText()).isEqualTo("A");
        }
        // An auth user with a wrong password is refused without a request.
        service.refused(dial("\"user\":\"auth\",\"pass\":\"?\""));
    }

    @Test
    void aLeafNodeGoesThroughTheCallout(@TempDir Path own) throws Exception {
        String remote = "leafnodes { remotes: [{ url: \"nats://site:key@127.0.0.1:%d\" }] }".formatted(leafPort);
        try (TestingWire inB = TestingWire.admitted(server.port(), "\"user\":\"b\",\"pass\":\"b\"");
                ServerProcess edge = TestingSide.REFERENCE.start(own, remote);
                TestingWire atEdge = TestingWire.admitted(edge.port(), "")) {
            inB.send("SUB up 1");
            inB.flush();
            Request request = service.next();
            assertThat(request.body().at("/client_info/kind").asText()).isEqualTo("Leafnode");
            assertThat(request.body().at("/connect_opts/pass").asText()).isEqualTo("key");

            service.answer(request, request.admit(ISSUER, "B"));

            atEdge.send("SUB inbox 1");
            TestingSide.await(() -> TestingSide.hasResponder(atEdge, "up", "inbox"));
            assertThat(inB.message().subject()).isEqualTo("up");
        }
    }

    @Test
    void aReloadKeepsAdmittedUsersAndChangesTheTimeout() throws Exception {
        try (TestingWire client = login(GUEST, r -> r.admit(ISSUER, "A"))) {
            client.flush();
            TestingSide.reload(server, "timeout: 10", "timeout: 1.5");
            try {
                assertThat(client.isQuiet()).isTrue();
                assertThat(service.wire.isQuiet()).isTrue();
                TestingWire unanswered = dial(GUEST);
                service.next();
                service.refused(unanswered);
            } finally {
                TestingSide.reload(server, "timeout: 1.5", "timeout: 10");
            }
        }
    }

    /** nats-server refuses such a reload. */
    @TestFactory
    Stream<DynamicTest> aReloadAddsChangesAndRemovesTheCallout(@TempDir Path own) {
        return side.onOursOnly(() -> reloadTheCallout(own));
    }

    private void reloadTheCallout(Path own) throws Exception {
        try (ServerProcess plain = side.start(own, CONFIG.formatted("# none"));
                TestingService later = new TestingService(TestingWire.connect(plain.port(), AUTH_USER));
                TestingWire configured = TestingWire.admitted(plain.port(), "\"user\":\"a\",\"pass\":\"a\"")) {
            TestingSide.reload(plain, "# none", CALLOUT);
            assertThat(configured.next()).isEqualTo(VIOLATION);

            try (TestingWire admitted = TestingWire.connect(plain.port(), GUEST)) {
                Request request = later.next();
                assertThat(request.body().at("/server_id/id").asText())
                        .isEqualTo(request.claims().issuer());
                later.answer(request, request.admit(ISSUER, "A"));
                admitted.flush();
                try (TestingWire pending = TestingWire.connect(plain.port(), GUEST)) {
                    Request old = later.next();

                    TestingSide.reload(plain, ISSUER.publicKey(), STRANGER.publicKey());

                    assertThat(admitted.next()).isEqualTo(VIOLATION);
                    later.answer(old, old.admit(ISSUER, "A"));
                    Request again = later.next();
                    later.answer(again, again.admit(STRANGER, "A"));
                    pending.flush();

                    TestingSide.reload(plain, "auth_callout", "#");

                    assertThat(pending.next()).isEqualTo(VIOLATION);
                }
            }
        }
    }
}
