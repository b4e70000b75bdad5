package io.penstock.broker.callout;

import static io.penstock.broker.callout.TestingService.VIOLATION;
import static io.penstock.broker.callout.TestingService.whoIs;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.fasterxml.jackson.databind.JsonNode;
import io.penstock.broker.auth.AccountConfig;
import io.penstock.broker.auth.AuthConfig;
import io.penstock.broker.auth.AuthorizationConfig;
import io.penstock.broker.auth.UserConfig;
import io.penstock.broker.callout.TestingService.Request;
import io.penstock.broker.testing.TestingBroker;
import io.penstock.broker.testing.TestingOperator;
import io.penstock.broker.testing.TestingWire;
import io.penstock.claims.GenericClaims;
import io.penstock.claims.KeyType;
import io.penstock.claims.NKeyPair;
import io.penstock.claims.Permissions;
import io.penstock.claims.Registered;
import io.penstock.claims.UserLimits;
import java.io.IOException;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.function.Function;
import java.util.stream.Stream;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** {@code auth_callout} on a node in this process. The service listens in AUTH, and B's user is exempt. */
class ConfigCalloutTest {
    private static final NKeyPair ISSUER = TestingOperator.pair(KeyType.ACCOUNT);
    private static final NKeyPair STRANGER = TestingOperator.pair(KeyType.ACCOUNT);

    @AutoClose
    private TestingBroker broker;

    @AutoClose
    private TestingService service;

    private static AuthConfig config(NKeyPair issuer, String... allowed) {
        CalloutConfig callout = issuer == null
                ? null
                : new CalloutConfig(
                        issuer.publicKey(), "AUTH", List.of("AUTH"), TestingService.XKEY.publicKey(), List.of(allowed));
        AuthorizationConfig block = new AuthorizationConfig(
                null,
                null,
                null,
                List.of(new UserConfig("G", "p", null, null, List.of(), false)),
                null,
                null,
                null,
                false,
                false,
                callout,
                AuthorizationConfig.Mqtt.NONE);
        List<AccountConfig> accounts = Stream.of("AUTH", "A", "B")
                .map(name -> TestingBroker.account(name, List.of(), List.of()))
                .toList();
        return new AuthConfig(block, accounts, List.of(), null, null, false, null);
    }

    @BeforeEach
    void start() throws Exception {
        broker = TestingBroker.start(config(ISSUER, "A", "AUTH"));
        service = new TestingService(dial("AUTH", "p"));
    }

    private TestingWire dial(String user, String password) throws IOException {
        return TestingWire.connect(broker.port(), "\"user\":\"%s\",\"pass\":\"%s\"".formatted(user, password));
    }

    private TestingWire login(String user, Function<Request, String> answer) throws Exception {
        TestingWire client = dial(user, "p");
        Request request = service.next();
        service.answer(request, answer.apply(request));
        return client;
    }

    private String refusal(Function<Request, String> answer) throws Exception {
        return service.refused(login("guest", answer)).path("reason").asText();
    }

    private static String admit(Request request, String account, UserLimits limits) {
        return request.admit(ISSUER, ISSUER, request.user("", account, 0), limits, "");
    }

    @Test
    void anAnswerMustBeTheIssuersAndForThisLogin() throws Exception {
        UserLimits all = UserLimits.UNLIMITED;
        String other = TestingOperator.pair(KeyType.USER).publicKey();
        assertThat(refusal(_ -> "")).contains("no reason supplied");
        assertThat(refusal(r -> r.response(ISSUER, Map.of()))).endsWith("Error or Jwt is required");
        assertThat(refusal(r -> r.response(ISSUER, Map.of("jwt", "j", "error", "e"))))
                .endsWith("Only Error or Jwt can be set");
        assertThat(refusal(r -> r.admit(STRANGER, "A"))).isEqualTo("Auth callout signing key is unknown");
        assertThat(refusal(r -> r.sealed(r.admit(STRANGER, "A")))).startsWith("Wrong issuer");
        assertThat(refusal(r -> r.admit(ISSUER, ISSUER, r.user("", "A", 0), all, ISSUER.publicKey())))
                .endsWith("attempted to use issuer_account");
        assertThat(refusal(r -> r.admit(ISSUER, ISSUER, r.user("", "A", 5), all, "")))
                .endsWith("claim is expired");
        assertThat(refusal(r -> r.admit(ISSUER, ISSUER, Registered.about(other, ""), all, "")))
                .startsWith("Expected authorized user of");
        assertThat(refusal(r -> response(other, r.claims().issuer(), "authorization_response")))
                .endsWith("not for expected user");
        assertThat(refusal(r -> response(r.userKey(), "NOTHER", "authorization_response")))
                .endsWith("not for server");
        assertThat(refusal(r -> response(r.userKey(), r.claims().issuer(), "other")))
                .endsWith("a token of type other");
    }

    private static String response(String subject, String audience, String type) {
        Registered registered = new Registered(audience, 0, "", 0, "", "", 0, subject);
        return TestingOperator.encode(new GenericClaims(registered, 2, List.of(), type, Map.of("jwt", "j")), ISSUER);
    }

    @Test
    void theUserMustFitAConfiguredAccountAndItsOwnLimits() throws Exception {
        broker.broker().accounts().getOrCreate("ELSEWHERE");
        assertThat(refusal(r -> r.admit(ISSUER, "ELSEWHERE"))).startsWith("No valid account \"ELSEWHERE\"");
        assertThat(refusal(r -> admit(r, "A", limits(List.of("192.0.2.0/24"), false, List.of()))))
                .contains("may not come from");
        assertThat(refusal(r -> admit(r, "A", limits(List.of(), true, List.of()))))
                .contains("trusted proxy");
        assertThat(refusal(r -> admit(r, "A", limits(List.of(), false, List.of("MQTT")))))
                .contains("may not connect by");
    }

    private static UserLimits limits(List<String> sources, boolean proxied, List<String> types) {
        Permissions denied =
                new Permissions(new Permissions.Rules(List.of(), List.of("secret")), Permissions.Rules.NONE, null);
        return new UserLimits(denied, sources, List.of(), "", 3, -1, 500, false, proxied, types);
    }

    @Test
    void aSealedAnswerGivesAccountPermissionsLimitsAndEnd() throws Exception {
        long end = TestingOperator.now() + 3600;
        try (TestingWire client = login(
                "guest",
                r -> r.sealed(
                        r.admit(STRANGER, ISSUER, r.user("", "$G", end), limits(List.of(), false, List.of()), "")))) {
            client.publish("secret", "", "");
            assertThat(client.next()).isEqualTo("-ERR 'Permissions Violation for Publish to \"secret\"'");
            assertThat(broker.broker().accounts().find("$G").connections())
                    .singleElement()
                    .extracting(
                            one -> one.identity().user(),
                            one -> one.identity().expires(),
                            one -> one.limits().maxSubscriptions(),
                            one -> one.limits().maxPayload())
                    .containsExactly("guest", Instant.ofEpochSecond(end), 3L, 500L);
        }
    }

    @Test
    void onlyAuthUsersAndThoseOfOtherAccountsThanTheAllowedOnesBypassIt() throws Exception {
        try (TestingWire exempt = dial("B", "p");
                TestingWire allowed = login("A", r -> r.admit(ISSUER, "B"));
                TestingWire global = login("G", r -> r.admit(ISSUER, "A"))) {
            assertThat(exempt.info()).contains("\"auth_required\":true");
            assertThat(whoIs(exempt).path("user").asText()).isEqualTo("B");
            assertThat(whoIs(allowed).path("account").asText()).isEqualTo("B");
            assertThat(whoIs(global).path("account").asText()).isEqualTo("A");
        }
        assertThat(service.refused(dial("AUTH", "wrong")).at("/client/acc").asText())
                .isEqualTo("AUTH");
    }

    @Test
    void nobodyInTheServicesAccountMakesOrOverhearsRequests() throws Exception {
        service.wire.publish(Callouts.SUBJECT, "", "");
        assertThat(service.wire.next()).isEqualTo("-ERR 'Permissions Violation for Publish to \"$SYS.REQ.USER.AUTH\"'");
        try (TestingWire inside = login("guest", r -> r.admit(ISSUER, "AUTH"))) {
            JsonNode permissions = whoIs(inside).path("permissions");
            for (String right : List.of("publish", "subscribe")) {
                assertThat(permissions.path(right).path("deny"))
                        .extracting(JsonNode::asText)
                        .containsExactlyInAnyOrder(Callouts.SUBJECT, "$SYS._INBOX.>");
            }
        }
    }

    @Test
    void aReloadKeepsItsUsersWhileTheIssuerStays() throws Exception {
        try (TestingWire exempt = dial("B", "p");
                TestingWire placed = login("guest", r -> r.admit(ISSUER, "A"))) {
            exempt.flush();
            placed.flush();
            broker.access().reload(config(ISSUER));
            assertThat(exempt.next()).isEqualTo(VIOLATION);
            assertThat(placed.isQuiet()).isTrue();
            broker.access().reload(config(STRANGER));
            assertThat(placed.next()).isEqualTo(VIOLATION);
        }
        try (TestingWire placed = login("B", r -> r.admit(STRANGER, "A"))) {
            assertThat(whoIs(placed).path("account").asText()).isEqualTo("A");
            broker.access().reload(config(null));
            assertThat(placed.next()).isEqualTo(VIOLATION);
        }
        assertThatThrownBy(() -> broker.access().reload(config(ISSUER, "Z")))
                .hasMessageContaining("allowed account \"Z\" not found");
    }
}
