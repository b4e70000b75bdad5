package io.penstock.broker.callout;

import static io.penstock.broker.callout.TestingService.JSON;
import static io.penstock.broker.callout.TestingService.VIOLATION;
import static io.penstock.broker.callout.TestingService.whoIs;
import static io.penstock.broker.testing.TestingOperator.dial;
import static io.penstock.broker.testing.TestingOperator.now;
import static io.penstock.broker.testing.TestingOperator.pair;
import static io.penstock.broker.testing.TestingOperator.user;
import static org.assertj.core.api.Assertions.assertThat;

import io.penstock.broker.callout.TestingService.Request;
import io.penstock.broker.testing.TestingOperator;
import io.penstock.broker.testing.TestingSide;
import io.penstock.broker.testing.TestingWire;
import io.penstock.claims.AccountClaims;
import io.penstock.claims.AccountClaimsBuilder;
import io.penstock.claims.ExternalAuthorization;
import io.penstock.claims.KeyType;
import io.penstock.claims.MessageTrace;
import io.penstock.claims.NKeyPair;
import io.penstock.claims.Permissions;
import io.penstock.claims.SigningKey;
import io.penstock.claims.UserLimits;
import io.penstock.testkit.ServerProcess;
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

/** The {@code authorization} claim of an account on a real nats-server and on ours. */
@Tag("wire")
@ParameterizedClass
@EnumSource(TestingSide.class)
class OperatorCalloutWireTest {
    private static final TestingOperator OPERATOR = new TestingOperator();
    private static final NKeyPair AUTH_USER = pair(KeyType.USER);
    private static final NKeyPair SENTINEL = pair(KeyType.USER);
    private static final NKeyPair SCOPED = pair(KeyType.ACCOUNT);

    @TempDir
    static Path folder;

    private static ServerProcess server;

    @Parameter
    TestingSide side;

    private final NKeyPair home = pair(KeyType.ACCOUNT);
    private final NKeyPair target = pair(KeyType.ACCOUNT);
    private final NKeyPair other = pair(KeyType.ACCOUNT);
    private long issuedAt = now() - 100;

    @AutoClose
    private TestingService service;

    @BeforeParameterizedClassInvocation
    static void start(TestingSide side) {
        String system = OPERATOR.system.publicKey();
        server = side.start(folder.resolve(side.name()), """
                operator: %s
                system_account: %s
                resolver { type: full, dir: "@DIR@/jwt" }
                resolver_preload { %s: %s }
                authorization { timeout: 10 }
                """.formatted(
                        OPERATOR.operatorJwt(),
                        system,
                        system,
                        OPERATOR.sign(AccountClaims.builder(system, "SYS").build())));
    }

    @AfterParameterizedClassInvocation
    static void stop() {
        server.close();
    }

    @BeforeEach
    void makeAccounts() throws Exception {
        push(home("", target.publicKey()));
        push(target());
        push(AccountClaims.builder(other.publicKey(), "other"));
        service = new TestingService(dial(server.port(), user(AUTH_USER, home, null, UserLimits.UNLIMITED), AUTH_USER));
    }

    private AccountClaimsBuilder home(String xkey, String... allowed) {
        return AccountClaims.builder(home.publicKey(), "home")
                .authorization(new ExternalAuthorization(List.of(AUTH_USER.publicKey()), List.of(allowed), xkey));
    }

    private AccountClaimsBuilder target() {
        Permissions.Rules own = new Permissions.Rules(List.of("jobs.{{name()}}", "$SYS.REQ.USER.INFO"), List.of());
        Permissions.Rules all = new Permissions.Rules(List.of(), List.of());
        UserLimits template = UserLimits.UNLIMITED.withPermissions(new Permissions(own, all, null));
        return AccountClaims.builder(target.publicKey(), "target")
                .signingKeys(List.of(new SigningKey(SCOPED.publicKey(), new SigningKey.Scope("worker", template, ""))));
    }

    private void push(AccountClaimsBuilder claims) throws Exception {
        try (TestingWire system = OPERATOR.dialSystem(server.port())) {
            String jwt = OPERATOR.sign(claims.build(), issuedAt++);
            assertThat(system.request("$SYS.REQ.CLAIMS.UPDATE", jwt).payload()).contains("\"code\":200");
        }
    }

    private TestingWire sentinel(NKeyPair signer) throws Exception {
        return dial(server.port(), user(SENTINEL, home, null, UserLimits.UNLIMITED), signer);
    }

    private TestingWire login(Function<Request, String> answer) throws Exception {
        TestingWire client = sentinel(SENTINEL);
        Request request = service.next();
        service.answer(request, answer.apply(request));
        return client;
    }

    private Function<Request, String> signedBy(NKeyPair signer, NKeyPair account) {
        UserLimits limits = signer.equals(SCOPED) ? UserLimits.SCOPED : UserLimits.UNLIMITED;
        String issuerAccount = signer.equals(account) ? "" : account.publicKey();
        return r -> r.admit(home, signer, r.user("bob", "", 0), limits, issuerAccount);
    }

    private String refusal(Function<Request, String> answer) throws Exception {
        return service.refused(login(answer)).path("reason").asText();
    }

    @Test
    void theSentinelLeadsToTheServiceWhichPlacesTheUser() throws Exception {
        try (TestingWire client = sentinel(SENTINEL)) {
            Request request = service.next();

            assertThat(request.claims().subject()).isEqualTo(home.publicKey());
            assertThat(client.info())
                    .contains("\"server_id\":\"" + request.claims().issuer());
            assertThat(request.body().at("/client_info/user").asText()).isEqualTo(SENTINEL.publicKey());
            assertThat(request.body().at("/client_info/name_tag").asText()).isEqualTo("w1");
            assertThat(request.body().at("/client_info/tags/0").asText()).isEqualTo("team:red");
            assertThat(request.body().at("/client_info/nonce").asText()).isEqualTo(client.nonce());
            assertThat(request.body().path("connect_opts").fieldNames())
                    .toIterable()
                    .containsExactlyInAnyOrder("jwt", "sig", "protocol");

            service.answer(request, signedBy(target, target).apply(request));

            assertThat(whoIs(client)).isEqualTo(JSON.readTree("""
                    {"user": "bob", "account": "%s", "account_name": "target", "user_name": "bob"}""".formatted(target.publicKey())));
        }
    }

    @Test
    void anAnswerWithoutLimitsLimitsNothingUnlikeOnNatsServer() throws Exception {
        try (TestingWire client = login(r -> r.admit(home, target, r.user("bob", "", 0), UserLimits.SCOPED, ""))) {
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
    void aScopedKeyOfTheTargetGivesItsPermissions() throws Exception {
        try (TestingWire client = login(signedBy(SCOPED, target))) {
            assertThat(whoIs(client).at("/permissions/publish/allow").toString())
                    .contains("jobs.bob");
        }
    }

    @Test
    void aUserIsPlacedOnlyInAnAllowedAccountThatSignedIt() throws Exception {
        assertThat(refusal(signedBy(other, other)))
                .isEqualTo("Account \"%s\" not permitted as valid account option for auth callout for account \"%s\""
                        .formatted(other.publicKey(), home.publicKey()));
        String unknown = side == TestingSide.OURS
                ? "User JWT issuer \"" + home.publicKey() + "\" is not known"
                : "Jwt: unknown issuer: jwt: issuer public key required";
        assertThat(refusal(signedBy(home, target))).isEqualTo(unknown);
        assertThat(refusal(r -> r.admit(target, ""))).isEqualTo("Auth callout signing key is unknown");

        push(home("", "*"));

        assertThat(refusal(signedBy(home, other))).isEqualTo(unknown);
        assertThat(refusal(signedBy(home, OPERATOR.system))).isEqualTo(unknown);
        // The audience places a user in configuration mode only.
        try (TestingWire stays = login(r -> r.admit(home, other.publicKey()));
                TestingWire moves = login(signedBy(other, other))) {
            assertThat(whoIs(stays).path("account_name").asText()).isEqualTo("home");
            assertThat(whoIs(moves).path("account_name").asText()).isEqualTo("other");
        }
    }

    @Test
    void anAdmittedUserIsTracedAsItsAccountsClaimsSay() throws Exception {
        push(target().trace(new MessageTrace("traces", 0)));
        try (TestingWire client = login(signedBy(target, target))) {
            String headers = "NATS/1.0\r\ntraceparent: 00-a-b-01\r\n\r\n";
            client.send("SUB traces 1\r\nHPUB work %1$d %1$d\r\n%2$s".formatted(headers.length(), headers));
            assertThat(JSON.readTree(client.message().payload())
                            .at("/events/0/acc")
                            .asText())
                    .isEqualTo(target.publicKey());
        }
    }

    @Test
    void aSentinelThatFailsItsOwnChecksCausesNoRequest() throws Exception {
        assertThat(service.refused(sentinel(AUTH_USER)).at("/client/acc").asText())
                .isEqualTo(home.publicKey());
    }

    @Test
    void anXkeyInTheClaimsSealsRequests() throws Exception {
        push(home(TestingService.XKEY.publicKey(), target.publicKey()));
        try (TestingWire client = login(r -> r.sealed(signedBy(target, target).apply(r)))) {
            assertThat(whoIs(client).path("account_name").asText()).isEqualTo("target");
        }
    }

    @Test
    void theTargetCanRevokeAnAdmittedUser() throws Exception {
        String[] key = new String[1];
        try (TestingWire kept = login(signedBy(target, target));
                TestingWire revoked = login(r -> {
                    key[0] = r.userKey();
                    return signedBy(target, target).apply(r);
                })) {
            kept.flush();
            revoked.flush();

            push(target().revocations(Map.of(key[0], now() + 60)));

            assertThat(revoked.next()).isEqualTo("-ERR 'User Authentication Revoked'");
            assertThat(whoIs(kept).path("user").asText()).isEqualTo("bob");
        }
    }

    /** nats-server has no such rule. */
    @TestFactory
    Stream<DynamicTest> changesOfTheServicesAccountReachItsUsersInOtherAccounts() {
        return side.onOursOnly(this::changeTheServicesAccount);
    }

    private void changeTheServicesAccount() throws Exception {
        try (TestingWire placed = login(signedBy(target, target));
                TestingWire own = login(signedBy(home, home))) {
            placed.flush();
            own.flush();

            push(home(""));

            assertThat(placed.next()).isEqualTo(VIOLATION);
            assertThat(whoIs(own).at("/permissions/subscribe/deny/0").asText()).isEqualTo(Callouts.SUBJECT);

            push(home("").revocations(Map.of(SENTINEL.publicKey(), now() + 60)));

            assertThat(own.next()).isEqualTo("-ERR 'User Authentication Revoked'");
        }
    }
}
