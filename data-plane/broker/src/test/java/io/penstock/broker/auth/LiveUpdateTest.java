package io.penstock.broker.auth;

import static io.penstock.broker.testing.TestingOperator.claims;
import static io.penstock.broker.testing.TestingOperator.dial;
import static io.penstock.broker.testing.TestingOperator.encode;
import static io.penstock.broker.testing.TestingOperator.now;
import static io.penstock.broker.testing.TestingOperator.pair;
import static org.assertj.core.api.Assertions.assertThat;

import io.penstock.broker.Connection;
import io.penstock.broker.Management;
import io.penstock.broker.internal.AccountListener;
import io.penstock.broker.internal.InternalClient;
import io.penstock.broker.internal.JetStreamLimits;
import io.penstock.broker.resolver.ResolverConfig;
import io.penstock.broker.testing.TestingBroker;
import io.penstock.broker.testing.TestingOperator;
import io.penstock.broker.testing.TestingSide;
import io.penstock.broker.testing.TestingWire;
import io.penstock.claims.AccountClaims;
import io.penstock.claims.AccountClaimsBuilder;
import io.penstock.claims.AccountLimits;
import io.penstock.claims.Claims;
import io.penstock.claims.DeviceRecord;
import io.penstock.claims.GenericClaims;
import io.penstock.claims.IssuedPassword;
import io.penstock.claims.JwtEncoder;
import io.penstock.claims.KeyType;
import io.penstock.claims.NKeyPair;
import io.penstock.claims.Permissions;
import io.penstock.claims.Registered;
import io.penstock.claims.SigningKey;
import io.penstock.claims.UserClaims;
import io.penstock.claims.UserLimits;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.SecureRandom;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CopyOnWriteArrayList;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

class LiveUpdateTest {
    @TempDir
    static Path folder;

    private static TestingOperator operator;

    @AutoClose
    private static TestingBroker broker;

    private final NKeyPair account = pair(KeyType.ACCOUNT);
    private final NKeyPair key = pair(KeyType.ACCOUNT);
    private final NKeyPair user = pair(KeyType.USER);

    @AutoClose
    private TestingWire system;

    @BeforeAll
    static void start() throws Exception {
        operator = new TestingOperator();
        broker = TestingBroker.start(operator.config(resolver(false)));
    }

    // Every test has an account of its own.
    @BeforeEach
    void connect() throws Exception {
        system = operator.dialSystem(broker.port());
    }

    private static ResolverConfig resolver(boolean allowDelete) {
        return new ResolverConfig(
                ResolverConfig.Kind.FULL,
                folder.resolve("jwt"),
                null,
                allowDelete,
                false,
                ResolverConfig.DEFAULT_INTERVAL,
                Duration.ZERO,
                0,
                ResolverConfig.DEFAULT_TIMEOUT);
    }

    private AccountClaimsBuilder account() {
        return AccountClaims.builder(account.publicKey(), "acme")
                .signingKeys(List.of(new SigningKey(key.publicKey(), null)));
    }

    private String push(AccountClaims claims) throws Exception {
        return push(operator.sign(claims));
    }

    private String push(String jwt) throws Exception {
        return system.request("$SYS.REQ.CLAIMS.UPDATE", jwt).payload();
    }

    private TestingWire admitted(NKeyPair signer) throws Exception {
        TestingWire wire = dial(broker.port(), encode(claims(user, account, UserLimits.UNLIMITED), signer), user);
        wire.flush();
        return wire;
    }

    @Test
    void pushedAccountsWorkAtOnceAndAreOnDisk() throws Exception {
        String jwt = operator.sign(account().build());

        assertThat(push(jwt))
                .contains("\"data\":{\"account\":\"" + account.publicKey()
                        + "\",\"code\":200,\"message\":\"jwt updated\"}")
                .contains("\"id\":\"" + broker.id() + "\"");
        assertThat(folder.resolve("jwt").resolve(account.publicKey() + ".jwt")).hasContent(jwt);
        admitted(account).close();
    }

    @Test
    void accountsSurviveARestart() throws Exception {
        push(account().build());
        broker.close();
        system.close();

        broker = TestingBroker.start(operator.config(resolver(false)));
        system = operator.dialSystem(broker.port());
        admitted(account).close();
    }

    @Test
    void revokedUsersAreClosed() throws Exception {
        push(account().build());
        try (TestingWire wire = admitted(account)) {
            push(account().revocations(Map.of(user.publicKey(), now() + 1)).build());

            assertThat(wire.next()).isEqualTo("-ERR 'User Authentication Revoked'");
            assertThat(wire.isClosed()).isTrue();
        }
        try (TestingWire again =
                dial(broker.port(), encode(claims(user, account, UserLimits.UNLIMITED), account), user)) {
            assertThat(again.next()).isEqualTo("-ERR 'Authorization Violation'");
        }
    }

    @ParameterizedTest
    @CsvSource({
        "go, User Authentication Revoked, Authorization Violation",
        "java, User Authentication Revoked, Authorization Violation",
        "nats.js, User Authentication Revoked, User Authentication Revoked",
        "nats.ws, User Authentication Revoked, User Authentication Revoked",
        "python3, Permissions Violation: User Authentication Revoked, Permissions Violation: User Authentication Revoked"
    })
    void aRotationEndsWithAnErrorAfterWhichTheLibraryReconnects(String language, String revoked, String keyRemoved)
            throws Exception {
        push(account().build());
        try (TestingWire byKey = admitted(key, language);
                TestingWire byAccount = admitted(account, language)) {
            push(account().signingKeys(List.of()).build());
            assertThat(byKey.next()).isEqualTo("-ERR '" + keyRemoved + "'");
            assertThat(byKey.isClosed()).isTrue();

            push(account().revocations(Map.of(user.publicKey(), now() + 1)).build());
            assertThat(byAccount.next()).isEqualTo("-ERR '" + revoked + "'");
            assertThat(byAccount.isClosed()).isTrue();
        }
    }

    @Test
    void aRevokedClientGetsTheAnswersToWhatItHadSentAndNothingElse() throws Exception {
        String ack = "{\"stream\":\"orders\",\"seq\":1}";
        push(account().build());
        try (TestingWire service = admitted(account);
                TestingWire client = admitted(key)) {
            ask(service, client, "_INBOX.c.1", "_INBOX.c.2");
            push(account().signingKeys(List.of()).build());

            service.publish("news", "", "secret");
            service.publish("_INBOX.c.other", "", "secret");
            service.publish("_INBOX.c.1", "", ack);
            service.publish("_INBOX.c.2", "", "done");
            service.publish("_INBOX.c.2", "", "secret");
            assertThat(client.message().payload()).isEqualTo(ack);
            assertThat(client.message().payload()).isEqualTo("done");
            assertThat(client.next()).isEqualTo("-ERR 'Authorization Violation'");
            assertThat(client.isClosed()).isTrue();
        }
    }

    @Test
    void aRevokedClientGetsTheAnswerToAnEarlierRequestThatTookLonger() throws Exception {
        push(account().build());
        try (TestingWire service = admitted(account);
                TestingWire client = admitted(key)) {
            ask(service, client, "_INBOX.c.slow", "_INBOX.c.quick");
            service.publish("_INBOX.c.quick", "", "first");
            assertThat(client.message().payload()).isEqualTo("first");
            push(account().signingKeys(List.of()).build());

            service.publish("_INBOX.c.slow", "", "second");

            assertThat(client.message().payload()).isEqualTo("second");
            assertThat(client.next()).isEqualTo("-ERR 'Authorization Violation'");
        }
    }

    @Test
    void oneLateRequestDoesNotCostARevokedClientSeveralAnswers() throws Exception {
        push(account().build());
        try (TestingWire service = admitted(account);
                TestingWire client = admitted(key)) {
            ask(service, client, "_INBOX.c.1", "_INBOX.c.2");
            push(account().signingKeys(List.of()).build());

            client.send("PUB orders _INBOX.c.3 0\r\n");
            assertThat(service.isQuiet()).isTrue();
            service.publish("_INBOX.c.2", "", "two");
            service.publish("_INBOX.c.1", "", "one");

            assertThat(client.message().payload()).isEqualTo("two");
            assertThat(client.message().payload()).isEqualTo("one");
            assertThat(client.next()).isEqualTo("-ERR 'Authorization Violation'");
        }
    }

    @ParameterizedTest
    @ValueSource(strings = {"nobody answers", "it sends more", "its reply subject is no inbox"})
    void aRevokedClientThatAwaitsAnAnswerHasNoRights(String course) throws Exception {
        push(account().build());
        try (TestingWire service = admitted(account);
                TestingWire client = admitted(key)) {
            ask(service, client, course.endsWith("no inbox") ? "news" : "_INBOX.c.1");
            push(account().signingKeys(List.of()).build());

            service.publish("news", "", "secret");
            if (course.equals("it sends more")) {
                client.publish("orders", "", "late");
            }
            assertThat(client.next()).isEqualTo("-ERR 'Authorization Violation'");
            assertThat(client.isClosed()).isTrue();
            assertThat(service.isQuiet()).isTrue();
        }
    }

    /** Sends one request for each reply subject, from a client that listens to more than its answers. */
    private static void ask(TestingWire service, TestingWire client, String... replies) throws Exception {
        service.send("SUB orders 1");
        service.flush();
        client.send("SUB _INBOX.c.* 1\r\nSUB news 2");
        for (String reply : replies) {
            client.publish("orders", reply, "");
            assertThat(service.message().reply()).isEqualTo(reply);
        }
    }

    private TestingWire admitted(NKeyPair signer, String language) throws Exception {
        TestingWire wire = TestingWire.open(broker.port());
        String jwt = encode(claims(user, account, UserLimits.UNLIMITED), signer);
        wire.send("CONNECT {\"verbose\":false,\"lang\":\"%s\",%s}"
                .formatted(language, TestingOperator.login(jwt, user, wire.nonce())));
        wire.flush();
        return wire;
    }

    @Test
    void starRevokesEveryoneIssuedBefore() throws Exception {
        push(account().build());
        try (TestingWire wire = admitted(key)) {
            push(account().revocations(Map.of("*", now() + 1)).build());

            assertThat(wire.next()).isEqualTo("-ERR 'User Authentication Revoked'");
        }
    }

    @Test
    void usersOfARemovedSigningKeyAreClosedAndOthersStay() throws Exception {
        push(account().build());
        try (TestingWire byKey = admitted(key);
                TestingWire byAccount = admitted(account)) {
            push(account().signingKeys(List.of()).build());

            assertThat(byKey.next()).isEqualTo("-ERR 'Authorization Violation'");
            assertThat(byKey.isClosed()).isTrue();
            assertThat(byAccount.isQuiet()).isTrue();
        }
    }

    @Test
    void scopeChangesReachLiveConnections() throws Exception {
        push(account().signingKeys(List.of(scoped(List.of("a.>")))).build());
        try (TestingWire wire = dial(broker.port(), encode(claims(user, account, UserLimits.SCOPED), key), user)) {
            wire.flush();
            wire.publish("a.x", "", "1");
            assertThat(wire.isQuiet()).isTrue();

            push(account().signingKeys(List.of(scoped(List.of("b.>")))).build());
            awaitAllowed(wire, "b.x");
            wire.publish("a.x", "", "1");
            assertThat(wire.next()).isEqualTo("-ERR 'Permissions Violation for Publish to \"a.x\"'");
        }
    }

    // The new permissions wait on the connection's event loop behind what it is doing when they come.
    private static void awaitAllowed(TestingWire wire, String subject) throws Exception {
        long deadline = System.nanoTime() + Duration.ofSeconds(60).toNanos();
        String answer;
        do {
            wire.publish(subject, "", "1");
            wire.send("PING");
            answer = wire.next();
            if (!"PONG".equals(answer)) {
                assertThat(wire.next()).isEqualTo("PONG");
            }
        } while (!"PONG".equals(answer) && System.nanoTime() < deadline);
        assertThat(answer).isEqualTo("PONG");
    }

    private SigningKey scoped(List<String> publish) {
        Permissions permissions =
                new Permissions(new Permissions.Rules(publish, List.of()), Permissions.Rules.NONE, null);
        return new SigningKey(
                key.publicKey(), new SigningKey.Scope("r", UserLimits.UNLIMITED.withPermissions(permissions), ""));
    }

    @Test
    void lowerConnectionLimitClosesTheNewest() throws Exception {
        push(account().build());
        try (TestingWire first = admitted(account);
                TestingWire second = admitted(account)) {
            AccountLimits one = new AccountLimits(
                    -1, -1, -1, -1, -1, true, false, 1, -1, AccountLimits.UNLIMITED.jetStream(), Map.of());
            push(account().limits(one).build());

            assertThat(second.next()).isEqualTo("-ERR 'maximum account active connections exceeded'");
            assertThat(first.isQuiet()).isTrue();
        }
    }

    @Test
    void olderClaimsAreRefused() throws Exception {
        push(operator.sign(account().build(), now()));
        String older = operator.sign(account().signingKeys(List.of()).build(), now() - 100);

        assertThat(push(older))
                .contains(
                        "\"code\":500",
                        "jwt update resulted in error - jwt is older than the stored jwt, it must be re-issued");
        admitted(key).close();
    }

    @Test
    void aClientWithAPostQuantumKeyIsToldSo() throws Exception {
        try (TestingWire wire = TestingWire.connect(broker.port(), "\"nkey\":\"UPQ5" + "Q".repeat(4152) + "\"")) {
            assertThat(wire.next())
                    .startsWith("-ERR 'Authorization Violation: post-quantum keys (ML-DSA, X-Wing) are not supported");
        }
    }

    @Test
    void badClaimsAreRefusedWithTheReason() throws Exception {
        NKeyPair stranger = pair(KeyType.OPERATOR);
        AccountClaims claims = account().build();

        assertThat(push("nonsense")).contains("\"account\":\"n/a\"").contains("jwt update resulted in error");
        assertThat(push(JwtEncoder.encode(claims, stranger, now())))
                .contains("\"code\":500")
                .contains("not signed by a trusted operator");
        assertThat(system.request(
                                "$SYS.REQ.ACCOUNT." + operator.system.publicKey() + ".CLAIMS.UPDATE",
                                operator.sign(claims))
                        .payload())
                .contains("subject does not match jwt content");
    }

    @Test
    void looksUpAndListsAccounts() throws Exception {
        String jwt = operator.sign(account().build());
        system.request("$SYS.REQ.ACCOUNT." + account.publicKey() + ".CLAIMS.UPDATE", jwt);

        assertThat(system.request("$SYS.REQ.ACCOUNT." + account.publicKey() + ".CLAIMS.LOOKUP", "")
                        .payload())
                .isEqualTo(jwt);
        assertThat(system.request("$SYS.REQ.ACCOUNT." + pair(KeyType.ACCOUNT).publicKey() + ".CLAIMS.LOOKUP", "")
                        .payload())
                .isEmpty();
        assertThat(system.request("$SYS.REQ.CLAIMS.LIST", "").payload())
                .contains(account.publicKey())
                .contains(operator.system.publicKey());
    }

    @Test
    void packSendsEverythingToAServerThatDiffers() throws Exception {
        push(account().build());
        system.send("SUB inbox.pack 9");
        system.publish("$SYS.REQ.CLAIMS.PACK", "inbox.pack", "x".repeat(32));

        List<String> packed = new ArrayList<>();
        String line = system.message().payload();
        while (!line.isEmpty()) {
            packed.add(line);
            line = system.message().payload();
        }
        assertThat(packed)
                .anyMatch(one -> one.startsWith(account.publicKey() + "|"))
                .anyMatch(one -> one.startsWith(operator.system.publicKey() + "|"));
    }

    @Test
    void deletesOnlyWhereAllowedAndOnlyForTheOperator() throws Exception {
        push(account().build());
        GenericClaims request =
                GenericClaims.deleteAccounts(operator.signing.publicKey(), List.of(account.publicKey()));
        String signed = JwtEncoder.encode(request, operator.signing, now());
        assertThat(system.request("$SYS.REQ.CLAIMS.DELETE", signed).payload())
                .contains("delete must be enabled in server config");

        broker.close();
        system.close();
        broker = TestingBroker.start(operator.config(resolver(true)));
        system = operator.dialSystem(broker.port());
        List<String> deleted = new CopyOnWriteArrayList<>();
        broker.broker().accounts().addListener(new AccountListener() {
            @Override
            public void accountEnabled(String name, InternalClient client, JetStreamLimits limits) {}

            @Override
            public void accountDisabled(String name) {}

            @Override
            public void accountDeleted(String name) {
                deleted.add(name);
            }
        });
        try (TestingWire wire = admitted(account)) {
            assertThat(system.request("$SYS.REQ.CLAIMS.DELETE", signed).payload())
                    .contains("\"code\":200,\"message\":\"deleted 1 accounts\"");
            assertThat(wire.isClosed()).isTrue();
        }
        NKeyPair stranger = pair(KeyType.OPERATOR);
        GenericClaims foreign = GenericClaims.deleteAccounts(stranger.publicKey(), List.of(account.publicKey()));
        assertThat(system.request("$SYS.REQ.CLAIMS.DELETE", JwtEncoder.encode(foreign, stranger, now()))
                        .payload())
                .contains("not trusted");
        assertThat(deleted).containsExactly(account.publicKey());
        assertThat(Files.exists(folder.resolve("jwt").resolve(account.publicKey() + ".jwt.deleted")))
                .isTrue();
    }

    @Test
    void firstStartWithoutAnyAccountLetsTheSystemAccountIn() throws Exception {
        TestingOperator fresh = new TestingOperator().strict().withoutSystemJwt();
        NKeyPair systemKey = pair(KeyType.ACCOUNT);
        AccountClaims claims = AccountClaims.builder(fresh.system.publicKey(), "SYS")
                .signingKeys(List.of(new SigningKey(systemKey.publicKey(), null)))
                .build();
        try (TestingBroker first = TestingBroker.start(fresh.config(ResolverConfig.full(folder.resolve("fresh"))));
                TestingWire pusher = fresh.dialSystem(first.port())) {
            assertThat(pusher.request("$SYS.REQ.CLAIMS.UPDATE", JwtEncoder.encode(claims, fresh.identity, now()))
                            .payload())
                    .contains("operator requires issuer to be a signing key");
            pusher.send("SUB inbox.1 1");
            pusher.publish("$SYS.REQ.CLAIMS.UPDATE", "inbox.1", fresh.sign(claims));

            assertThat(pusher.next())
                    .satisfiesAnyOf(
                            line -> assertThat(line).startsWith("MSG inbox.1"),
                            line -> assertThat(line).isEqualTo("-ERR 'Authorization Violation'"));
            try (TestingWire again = dial(
                    first.port(),
                    encode(claims(fresh.systemUser, fresh.system, UserLimits.UNLIMITED), systemKey),
                    fresh.systemUser)) {
                again.flush();
            }
        }
    }

    private Connection connection() {
        return broker.broker()
                .accounts()
                .find(account.publicKey())
                .connections()
                .iterator()
                .next();
    }

    private AccountClaimsBuilder scoped(String role, UserLimits template) {
        return account()
                .signingKeys(List.of(new SigningKey(key.publicKey(), new SigningKey.Scope(role, template, ""))));
    }

    @Test
    void newLimitsAndANewEndReachALiveConnectionAndANewRoleClosesIt() throws Exception {
        push(scoped("worker", UserLimits.UNLIMITED).build());
        long end = now() + 3600;
        UserClaims later = claims(user, account, UserLimits.SCOPED);
        try (TestingWire wire = dial(broker.port(), encode(JwtCases.expiring(later, end + 1), key), user)) {
            wire.flush();
            assertThat(connection().identity().expiryError()).isEqualTo("User Authentication Expired");
            UserLimits small =
                    new UserLimits(Permissions.NONE, List.of(), List.of(), "", 3, -1, 500, false, false, List.of());
            AccountClaims ending = scoped("worker", small).build();
            push(ending.withRegistered(ending.registered().expiringAt(end)));
            TestingSide.await(() -> connection().identity().expires().getEpochSecond() == end);
            TestingSide.await(() -> connection().limits().maxSubscriptions() == 3);
            assertThat(connection().limits().maxPayload()).isEqualTo(500);
            assertThat(connection().identity().expiryError()).isEqualTo("Account Authentication Expired");

            push(scoped(Management.ROLE, small).build());
            assertThat(wire.next()).isEqualTo("-ERR 'Authorization Violation'");
        }
    }

    @Test
    void anAccountThatHasExpiredLosesItsConnections() throws Exception {
        AccountClaims claims = account().build();
        push(claims);
        try (TestingWire wire = admitted(key)) {
            push(claims.withRegistered(claims.registered().expiringAt(now() - 5)));
            assertThat(wire.next()).isEqualTo("-ERR 'Account Authentication Expired'");
        }
    }

    @Test
    void anIssuedPasswordLogsInFollowsItsRecordAndEndsWithARevocation() throws Exception {
        Permissions.Rules topics = new Permissions.Rules(List.of("{{tag(penstock-mqtt-pub)}}"), List.of());
        AccountClaimsBuilder claims = scoped(
                "device", UserLimits.UNLIMITED.withPermissions(new Permissions(topics, Permissions.Rules.NONE, null)));
        push(claims.build());
        String password = IssuedPassword.generate(new SecureRandom());
        long issued = now() - 10;
        push(operator.sign(record(password, issued, "old"), issued));
        try (TestingWire wire = TestingWire.admitted(broker.port(), "\"pass\":\"" + password + "\"")) {
            assertThat(connection().permissions().publish().allow()).containsExactly("old");
            assertThat(connection().permissions().isDevice()).isTrue();
            push(record(password, issued, "new"));
            TestingSide.await(() -> connection().permissions().canPublish("new"));

            push(claims.revocations(Map.of(user.publicKey(), issued - 1)).build());
            assertThat(wire.isQuiet()).isTrue();
            for (String field : List.of("auth_token", "user")) {
                try (TestingWire other =
                        TestingWire.connect(broker.port(), "\"%s\":\"%s\"".formatted(field, password))) {
                    assertThat(other.isQuiet()).isTrue();
                }
            }
            push(claims.revocations(Map.of(user.publicKey(), issued)).build());
            assertThat(wire.next()).isEqualTo("-ERR 'User Authentication Revoked'");
        }
    }

    private AccountClaims record(String password, long issued, String topic) {
        Registered registered =
                new Registered("", issued + 3600, "", issued, key.publicKey(), "press", 0, user.publicKey());
        UserClaims device = new UserClaims(
                registered, 2, List.of("penstock-mqtt-pub:" + topic), UserLimits.SCOPED, account.publicKey(), Map.of());
        return new DeviceRecord(device, DeviceRecord.hash(password)).toClaims();
    }

    @Test
    void aDeletionMustBeSelfSignedAndNameKnownAccountsOtherThanTheSystems(@TempDir Path own) throws Exception {
        ResolverConfig deleting = new ResolverConfig(
                ResolverConfig.Kind.FULL,
                own,
                null,
                true,
                false,
                ResolverConfig.DEFAULT_INTERVAL,
                Duration.ZERO,
                0,
                ResolverConfig.DEFAULT_TIMEOUT);
        String signer = operator.signing.publicKey();
        Map<String, Claims> refused = Map.of(
                "not self signed",
                        GenericClaims.deleteAccounts(operator.identity.publicKey(), List.of(account.publicKey())),
                "not allowed to delete system account",
                        GenericClaims.deleteAccounts(signer, List.of(operator.system.publicKey())),
                "malformed request", GenericClaims.deleteAccounts(signer, List.of(user.publicKey())),
                "deleted 0 accounts, failed for 1", GenericClaims.deleteAccounts(signer, List.of(account.publicKey())));
        try (TestingBroker other = TestingBroker.start(operator.config(deleting));
                TestingWire asker = operator.dialSystem(other.port())) {
            for (Map.Entry<String, Claims> one : refused.entrySet()) {
                assertThat(asker.request("$SYS.REQ.CLAIMS.DELETE", operator.sign(one.getValue()))
                                .payload())
                        .contains("\"code\":500", one.getKey());
            }
        }
    }
}
