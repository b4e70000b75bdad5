package io.penstock.broker.callout;

import static io.penstock.broker.callout.TestingService.JSON;
import static io.penstock.broker.callout.TestingService.VIOLATION;
import static io.penstock.broker.callout.TestingTenant.BEARER;
import static io.penstock.broker.testing.TestingOperator.dial;
import static io.penstock.broker.testing.TestingOperator.encode;
import static io.penstock.broker.testing.TestingOperator.now;
import static io.penstock.broker.testing.TestingOperator.pair;
import static io.penstock.broker.testing.TestingOperator.user;
import static io.penstock.broker.testing.TestingSide.await;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import io.penstock.broker.Account;
import io.penstock.broker.Management;
import io.penstock.broker.callout.TestingService.Request;
import io.penstock.broker.options.BrokerOptions;
import io.penstock.broker.resolver.ResolverConfig;
import io.penstock.broker.testing.TestingBroker;
import io.penstock.broker.testing.TestingOperator;
import io.penstock.broker.testing.TestingWire;
import io.penstock.claims.AccountClaimsBuilder;
import io.penstock.claims.AccountLimits;
import io.penstock.claims.JetStreamClaimLimits;
import io.penstock.claims.JwtEncoder;
import io.penstock.claims.KeyType;
import io.penstock.claims.NKeyPair;
import io.penstock.claims.Permissions;
import io.penstock.claims.RateLimits;
import io.penstock.claims.SigningKey;
import io.penstock.claims.UserClaims;
import io.penstock.claims.UserLimits;
import java.io.BufferedReader;
import java.io.InputStreamReader;
import java.net.InetAddress;
import java.net.Socket;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Logins by tenant-held keys and a tenant's callout, and what the control plane sees of them. */
class ManagedLoginsTest {
    private static final TestingOperator OPERATOR = new TestingOperator();
    private static final String TOKEN = "a-secret-token";
    private static final String SUSPENDED = "penstock-restriction:stop_all:abuse";

    @AutoClose
    private static TestingBroker node;

    private final TestingTenant tenant = new TestingTenant();
    private final List<TestingWire> wires = new ArrayList<>();
    private long issuedAt = now() - 100;
    private TestingService service;

    @BeforeAll
    static void start(@TempDir Path folder) throws Exception {
        node = TestingBroker.start(OPERATOR.config(ResolverConfig.full(folder)));
    }

    @BeforeEach
    void makeAccounts() throws Exception {
        push(tenant.homeClaims());
        push(tenant.targetClaims());
        service = tenant.serve(node.port());
    }

    @AfterEach
    void disconnect() throws Exception {
        service.close();
        for (TestingWire wire : wires) {
            wire.close();
        }
    }

    @Test
    void usersAreListedByHowTheyLoggedInAndRevokedByTheListedKey() throws Exception {
        TestingWire byCallout = admitted();
        TestingWire byKey = direct(tenant.targetKey, BEARER);
        byKey.flush();
        direct(tenant.target, BEARER).flush();

        assertThat(ask(tenant.target, "LIST", "").findValuesAsText("login"))
                .containsExactlyInAnyOrder("callout", "tenant_key", "credential");
        assertThat(ask(tenant.target, "USERS", "").path("keys")).hasSize(1);
        JsonNode rows = ask(tenant.target, "LIST", ",\"login\":\"callout\"").path("rows");
        assertThat(rows.findValuesAsText("user_name")).containsExactly("bob");
        assertThat(rows.findValuesAsText("issuer_key")).containsExactly(tenant.targetKey.publicKey());

        push(tenant.targetClaims().revocations(Map.of(rows.at("/0/user_key").asText(), now())));

        assertThat(byCallout.next()).contains("Revoked");
        byKey.flush();
    }

    @Test
    void aCalloutsRefusalsNameTheirCauseInBothAccountsWithoutTheToken() throws Exception {
        assertRefused(
                r -> r.response(tenant.homeKey, Map.of("error", "bad token " + TOKEN)),
                "returned an error: bad token [REDACTED]");
        assertRefused(
                _ -> "NATS/1.0\r\nNats-Service-Error-Code: 500\r\nNats-Service-Error: db down\r\n\r\n",
                "returned an error: db down");
        assertRefused(_ -> "nonsense", "response is not valid");
        assertRefused(r -> r.admit(tenant.targetKey, ""), "signing key is unknown");
        assertRefused(r -> tenant.admit(r, BEARER, 1000), "expired");
        assertRefused(
                r -> r.admit(tenant.homeKey, tenant.targetKey, r.user("bob", "", 0), BEARER, ""),
                "has no issuer_account; set it to " + tenant.target.publicKey());
        push(denying("users.{{tag(id)}}"));
        assertRefused(tenant::admit, "carries permissions or limits of its own");
        assertRefused(r -> tenant.admit(r, UserLimits.SCOPED, 0), "names a tag that user bob does not have");
        push(tenant.homeClaims().authorization(tenant.callout(tenant.serviceUser, TestingService.XKEY.publicKey())));
        assertRefused(r -> r.sealed("answer") + "x", "has the seed of xkey");

        assertThat(ask(tenant.target, "EVENTS", "").toString()).doesNotContain(TOKEN);
        assertThat(ask(tenant.target, "EVENTS", ",\"login\":\"credential\"").path("rows"))
                .isEmpty();
    }

    @Test
    void aTenantKeysRefusalsNameTheirCauseAndNothingOfAStranger() throws Exception {
        NKeyPair user = pair(KeyType.USER);
        String noAccount = encode(UserClaims.of(user.publicKey(), "eve", "", BEARER, List.of()), tenant.targetKey);
        assertThat(kept(dial(node.port(), noAccount, user)).next()).isEqualTo(VIOLATION);
        assertThat(direct(pair(KeyType.ACCOUNT), BEARER).next()).isEqualTo(VIOLATION);

        assertThat(refusals(tenant.target)).contains("has no issuer_account", "no signing key of account");
        assertThat(ask(tenant.target, "EVENTS", "").findValuesAsText("ip")).containsOnly("");
        assertThat(refusals(tenant.home)).isEmpty();
    }

    @Test
    void anInvalidOrUnreadableJwtLeavesAPlainCause() throws Exception {
        Permissions emptyId =
                new Permissions(new Permissions.Rules(List.of("users..>"), List.of()), Permissions.Rules.NONE, null);
        UserLimits proxied =
                new UserLimits(Permissions.NONE, List.of(), List.of(), "", -1, -1, -1, true, true, List.of());
        UserClaims eve = eve(tenant.target.publicKey(), BEARER);

        assertCause(signed(eve(eve.account(), BEARER.withPermissions(emptyId))), "users..>");
        assertCause(signed(eve(eve.account(), proxied)), "user eve must come through a trusted proxy");
        assertCause(
                signed(eve.withRegistered(eve.registered().expiringAt(60))),
                "The JWT of user eve expired at 1970-01-01T00:01:00Z");
        assertCause(signed(eve("acc_1", BEARER)), "has a wrong issuer_account");
        assertCause(signed(eve) + "AAAA", "A user JWT cannot be read");
        assertThat(refusals(tenant.target)).doesNotContain("Issue[");
        assertThat(refusals(tenant.home)).isEmpty();
    }

    @Test
    void eachAccountThatListsAKeyHearsOfAMissingIssuerAccount() throws Exception {
        NKeyPair second = pair(KeyType.ACCOUNT);
        push(tenant.managed(second, new SigningKey(tenant.targetKey.publicKey(), null)));

        assertCause(signed(eve("", BEARER)), "has no issuer_account");

        assertThat(refusals(second)).contains("has no issuer_account").doesNotContain(tenant.target.publicKey());
    }

    @Test
    void aLimitThatAnAnswerStatesAppliesEvenIfItIsZero() throws Exception {
        Map<String, Object> body = Map.of("subs", 0, "issuer_account", tenant.target.publicKey());
        TestingWire client = login(r -> r.response(
                tenant.homeKey,
                Map.of(
                        "jwt",
                        encode(
                                new UserClaims(r.user("bob", "", 0), 2, List.of(), UserLimits.SCOPED, "", body),
                                tenant.targetKey))));

        client.publish("a", "", "hello");
        client.flush();
        client.send("SUB a 1");
        assertThat(client.next()).contains("maximum subscriptions");
    }

    @Test
    void aZeroLimitThatGosLibraryLeavesOutOfAnAnswerStillApplies() throws Exception {
        UserLimits publishOnly =
                new UserLimits(Permissions.NONE, List.of(), List.of(), "", 0, -1, -1, false, false, List.of());
        TestingWire client = login(r -> tenant.admit(r, publishOnly, 0));

        client.send("SUB a 1");
        assertThat(client.next()).contains("maximum subscriptions");
    }

    @Test
    void aServiceHearsAgainOnceItsCalloutIsBack() throws Exception {
        push(tenant.managed(tenant.home, new SigningKey(tenant.homeKey.publicKey(), null)));
        var connection = account(tenant.home).connections().iterator().next();
        await(() -> !connection.permissions().answersCallouts());
        TestingWire startedMeanwhile =
                kept(dial(node.port(), user(tenant.serviceUser, tenant.home, null, BEARER), tenant.serviceUser));
        startedMeanwhile.send("SUB " + Callouts.SUBJECT + " 1");
        assertThat(startedMeanwhile.next()).contains("Permissions Violation");

        push(tenant.homeClaims());
        await(() -> connection.permissions().answersCallouts());

        admitted();
        assertThat(startedMeanwhile.isClosed()).isTrue();
    }

    @Test
    void aCalloutAdmitsUsersRightAfterARevocationThatIsDatedAhead() throws Exception {
        long second = now() + 100;
        TestingWire before = admitted();
        push(tenant.targetClaims().revocations(Map.of("*", second)));
        assertThat(before.next()).contains("Revoked");

        TestingWire after = admitted();
        push(tenant.targetClaims().revocations(Map.of("*", second)));
        after.flush();
        push(tenant.targetClaims().revocations(Map.of("*", second + 1)));
        assertThat(after.next()).contains("Revoked");
    }

    @Test
    void aRevocationEndsAJwtThatIsDatedAheadAndNoLaterOne() throws Exception {
        long second = now() + 50;
        UserClaims eve = eve(tenant.target.publicKey(), BEARER);
        String ahead = JwtEncoder.encode(eve, tenant.targetKey, second);
        TestingWire client = kept(dial(node.port(), ahead, tenant.sentinelUser));
        client.flush();

        push(tenant.targetClaims().revocations(Map.of("*", second)));

        assertThat(client.next()).contains("Revoked");
        assertThat(kept(dial(node.port(), ahead, tenant.sentinelUser)).next()).isEqualTo(VIOLATION);
        TestingWire later =
                kept(dial(node.port(), JwtEncoder.encode(eve, tenant.targetKey, second + 1), tenant.sentinelUser));
        later.flush();
        push(tenant.targetClaims().revocations(Map.of("*", second)));
        later.flush();
    }

    @Test
    void aServiceThatDoesNotAnswerInTimeLeavesClientsRetrying() throws Exception {
        BrokerOptions patient = node.broker().options();
        // The connection keeps the long timeout for its CONNECT.
        try (Socket client = new Socket(InetAddress.getLoopbackAddress(), node.port())) {
            client.setSoTimeout(60_000);
            BufferedReader lines = new BufferedReader(new InputStreamReader(client.getInputStream(), UTF_8));
            assertThat(lines.readLine()).startsWith("INFO");
            node.broker()
                    .reload(patient.toBuilder()
                            .authTimeout(Duration.ofSeconds(1))
                            .build());

            client.getOutputStream().write(("CONNECT {" + tenant.connectFields(TOKEN) + "}\r\n").getBytes(UTF_8));

            assertThat(lines.lines().filter(line -> line.startsWith("-ERR")).findFirst())
                    .contains(TestingService.UNAVAILABLE);
        } finally {
            node.broker().reload(patient);
        }
        assertThat(refusals(tenant.target)).contains("not received in time");
    }

    @Test
    void aJwtSignedJustAfterARevocationOfAllUsersWorks() throws Exception {
        push(tenant.targetClaims().revocations(Map.of("*", now() - 1)));

        direct(tenant.targetKey, BEARER).flush();
        admitted();
    }

    @Test
    void aRemovedKeysUsersNeitherSendNorReceiveWhileTheyWaitToBeClosed() throws Exception {
        TestingWire backend = direct(tenant.target, BEARER);
        backend.send("SUB up 1");
        backend.flush();
        String jwt = signed(eve(tenant.target.publicKey(), BEARER));
        List<TestingWire> users = new ArrayList<>();
        for (int i = 0; i < 500; i++) {
            users.add(kept(TestingWire.connect(node.port(), "\"jwt\":\"" + jwt + "\"")));
            users.getLast().send("SUB down 1");
            users.getLast().flush();
        }

        push(tenant.managed(tenant.target, new SigningKey(pair(KeyType.ACCOUNT).publicKey(), null)));
        backend.publish("down", "", "");
        for (int i = 0; i < users.size(); i += 2) {
            users.get(i).publish("up", "", "");
        }

        for (int i = 1; i < users.size(); i += 2) {
            assertThat(users.get(i).next()).isEqualTo(VIOLATION);
        }
        await(() -> account(tenant.target).connectionCount() == 1);
        assertThat(backend.isQuiet()).isTrue();
    }

    @Test
    void usersStayWhenTheServiceLosesItsRightAndNewOnesAreRefused() throws Exception {
        TestingWire client = admitted();

        push(tenant.homeClaims().authorization(tenant.callout(pair(KeyType.USER), TestingService.XKEY.publicKey())));

        assertThat(service.wire.next()).isEqualTo(VIOLATION);
        await(() -> !account(tenant.home).hasInterest(Callouts.SUBJECT));
        assertThat(kept(tenant.connect(node.port(), TOKEN)).next()).isEqualTo(TestingService.UNAVAILABLE);
        assertThat(refusals(tenant.target)).startsWith("No auth callout service is listening");
        client.flush();
    }

    @Test
    void aTenantKeyCannotBypassTheCalloutWithTheServicesUserKey() throws Exception {
        String jwt = user(tenant.serviceUser, tenant.home, tenant.homeKey, BEARER);

        assertThat(kept(dial(node.port(), jwt, tenant.sentinelUser)).next()).isEqualTo(VIOLATION);
        assertThat(refusals(tenant.home)).contains("has the key of the auth callout's service");
    }

    @Test
    void removingAKeyClosesAllOfItsUsersAndNoOther() throws Exception {
        TestingWire stays = direct(tenant.target, BEARER);
        stays.flush();
        List<TestingWire> users = new ArrayList<>(List.of(admitted()));
        for (int i = 0; i < 100; i++) {
            users.add(direct(tenant.targetKey, BEARER));
            users.getLast().flush();
        }

        push(tenant.managed(tenant.target, new SigningKey(pair(KeyType.ACCOUNT).publicKey(), null)));

        for (TestingWire user : users) {
            assertThat(user.next()).isEqualTo(VIOLATION);
        }
        stays.flush();
    }

    @Test
    void suspendingEitherAccountClosesAndRefusesTheCalloutsUsers() throws Exception {
        TestingWire first = admitted();
        push(tenant.targetClaims(SUSPENDED));
        String closed = first.next();
        String refused = login(tenant::admit).next();
        assertThat(List.of(closed, refused)).allMatch(error -> error.contains("Account Suspended: abuse"));

        push(tenant.targetClaims());
        // The users of an account that may not publish still log in to read.
        push(tenant.homeClaims("penstock-restriction:stop_publish:payment_overdue"));
        TestingWire second = admitted();
        push(tenant.homeClaims(SUSPENDED));

        assertThat(second.next()).isEqualTo(closed);
        assertThat(kept(tenant.connect(node.port(), TOKEN)).next()).isEqualTo(refused);
    }

    @Test
    void aChangedTemplateAndTheExpiryApplyToACalloutsUser() throws Exception {
        push(denying("old"));
        long expires = now() + 3600;
        TestingWire client = login(r -> tenant.admit(r, UserLimits.SCOPED, expires));
        client.flush();

        push(denying("new.{{name()}}"));

        var connection = account(tenant.target).connections().iterator().next();
        await(() -> connection.permissions().canPublish("old"));
        client.publish("new.bob", "", "");
        assertThat(client.next()).contains("Permissions Violation");
        assertThat(connection.identity().expires().getEpochSecond()).isEqualTo(expires);
    }

    @Test
    void theTargetsPlanLimitsAndMetersTheCalloutsUsers() throws Exception {
        push(tenant.targetClaims()
                .limits(new AccountLimits(
                        -1, -1, -1, -1, -1, true, false, 1, -1, JetStreamClaimLimits.DISABLED, Map.of())));
        TestingWire client = admitted();
        client.publish("a", "", "hello");
        client.flush();

        await(() -> account(tenant.target).metered().inMessages() == 1);
        assertThat(login(tenant::admit).next()).contains("maximum account active connections");

        push(tenant.targetClaims(new RateLimits(-1, -1, -1, 1).toTags().getFirst()));
        // Uses up the next hour's connects, so that the result does not depend on time.
        var _ = account(tenant.target)
                .rateLimiter()
                .connect("", RateLimits.NONE, System.nanoTime() + TimeUnit.HOURS.toNanos(1));
        assertThat(login(tenant::admit).next()).contains("Connect Rate Exceeded");
    }

    private static UserClaims eve(String issuerAccount, UserLimits limits) {
        return UserClaims.of(pair(KeyType.USER).publicKey(), "eve", issuerAccount, limits, List.of());
    }

    private String signed(UserClaims user) {
        return encode(user, tenant.targetKey);
    }

    private void assertCause(String jwt, String cause) throws Exception {
        assertThat(kept(dial(node.port(), jwt, tenant.sentinelUser)).next()).isEqualTo(VIOLATION);
        assertThat(refusals(tenant.target)).contains(cause);
    }

    private AccountClaimsBuilder denying(String subject) {
        Permissions rules =
                new Permissions(new Permissions.Rules(List.of(), List.of(subject)), Permissions.Rules.NONE, null);
        SigningKey.Scope scope = new SigningKey.Scope("web", UserLimits.UNLIMITED.withPermissions(rules), "");
        return tenant.managed(tenant.target, new SigningKey(tenant.targetKey.publicKey(), scope));
    }

    private void assertRefused(Function<Request, String> answer, String cause) throws Exception {
        assertThat(login(answer).next()).isEqualTo(VIOLATION);
        assertThat(refusals(tenant.home)).contains(cause);
        assertThat(refusals(tenant.target)).contains(cause);
    }

    private String refusals(NKeyPair account) throws Exception {
        return String.join(
                "\n", ask(account, "EVENTS", ",\"kinds\":[\"login\"]").findValuesAsText("reason"));
    }

    private JsonNode ask(NKeyPair account, String operation, String filter) throws Exception {
        NKeyPair user = pair(KeyType.USER);
        String inbox = Management.INBOX_PREFIX + "a";
        try (TestingWire control =
                dial(node.port(), user(user, account, tenant.managementKey, UserLimits.SCOPED), user)) {
            control.send("SUB " + inbox + " 1");
            control.publish("$SYS.REQ.MANAGE." + operation, inbox, "{\"limit\":99" + filter + "}");
            return JSON.readTree(control.message().payload()).path("data");
        }
    }

    private TestingWire admitted() throws Exception {
        TestingWire client = login(tenant::admit);
        client.flush();
        return client;
    }

    private TestingWire login(Function<Request, String> answer) throws Exception {
        TestingWire client = kept(tenant.connect(node.port(), TOKEN));
        Request request = service.next();
        service.answer(request, answer.apply(request));
        service.wire.flush();
        return client;
    }

    private TestingWire direct(NKeyPair signer, UserLimits limits) throws Exception {
        NKeyPair user = pair(KeyType.USER);
        return kept(dial(node.port(), user(user, tenant.target, signer, limits), user));
    }

    private TestingWire kept(TestingWire wire) {
        wires.add(wire);
        return wire;
    }

    private static Account account(NKeyPair key) {
        return node.broker().accounts().find(key.publicKey());
    }

    private void push(AccountClaimsBuilder claims) throws Exception {
        try (TestingWire system = OPERATOR.dialSystem(node.port())) {
            String jwt = OPERATOR.sign(claims.build(), issuedAt++);
            assertThat(system.request("$SYS.REQ.CLAIMS.UPDATE", jwt).payload()).contains("\"code\":200");
        }
    }
}
