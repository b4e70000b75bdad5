package io.penstock.broker.auth;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.sun.net.httpserver.HttpServer;
import io.penstock.broker.callout.CalloutConfig;
import io.penstock.broker.resolver.ResolverConfig;
import io.penstock.broker.testing.TestingBroker;
import io.penstock.broker.testing.TestingOperator;
import io.penstock.broker.testing.TestingWire;
import io.penstock.claims.AccountClaims;
import io.penstock.claims.KeyType;
import io.penstock.claims.NKeyPair;
import io.penstock.claims.OperatorClaims;
import io.penstock.claims.Registered;
import io.penstock.claims.UserLimits;
import io.penstock.claims.WeightedMapping;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Settings of operator mode that a reload puts into force. */
class OperatorReloadTest {
    private static final String REFUSED = "-ERR 'Authorization Violation'";

    private final TestingOperator operator = new TestingOperator();
    private final String operatorJwt = operator.operatorJwt();
    private final NKeyPair account = TestingOperator.pair(KeyType.ACCOUNT);
    private final NKeyPair user = TestingOperator.pair(KeyType.USER);
    private final Map<String, String> system = Map.of(operator.system.publicKey(), jwt(operator.system, "SYS"));
    private final Map<String, String> both =
            Map.of(operator.system.publicKey(), jwt(operator.system, "SYS"), account.publicKey(), jwt(account, "A"));

    private String jwt(NKeyPair of, String name) {
        return operator.sign(AccountClaims.builder(of.publicKey(), name).build());
    }

    private AuthConfig config(ResolverConfig resolver, Map<String, String> preload, String... pinned) {
        OperatorConfig trust =
                new OperatorConfig(List.of(operatorJwt), List.of(), resolver, preload, List.of(pinned), null);
        return new AuthConfig(AuthorizationConfig.NONE, List.of(), List.of(), null, null, false, trust);
    }

    private static ResolverConfig folder(Path path) {
        return new ResolverConfig(
                ResolverConfig.Kind.FULL,
                path,
                null,
                false,
                false,
                ResolverConfig.DEFAULT_INTERVAL,
                Duration.ZERO,
                0,
                ResolverConfig.DEFAULT_TIMEOUT);
    }

    private TestingWire dial(TestingBroker broker) throws Exception {
        return TestingOperator.dial(
                broker.port(), TestingOperator.user(user, account, null, UserLimits.UNLIMITED), user);
    }

    private void assertLocksOut(AuthConfig next) throws Exception {
        try (TestingBroker broker = TestingBroker.start(config(ResolverConfig.memory(), both));
                TestingWire before = dial(broker)) {
            before.flush();

            broker.access().reload(next);

            try (TestingWire after = dial(broker)) {
                assertThat(after.next()).isEqualTo(REFUSED);
            }
            String last = before.next();
            assertThat(last == null || (last.equals(REFUSED) && before.isClosed()))
                    .isTrue();
        }
    }

    @Test
    void pinningOtherAccountsLocksAnAccountOut() throws Exception {
        assertLocksOut(config(ResolverConfig.memory(), both, operator.system.publicKey()));
    }

    @Test
    void removingAPreloadedAccountLocksItOut() throws Exception {
        assertLocksOut(config(ResolverConfig.memory(), system));
    }

    @Test
    void changesBetweenMemoryAndAnAddress() throws Exception {
        byte[] served = both.get(account.publicKey()).getBytes(StandardCharsets.US_ASCII);
        HttpServer http = HttpServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 0);
        http.createContext("/" + account.publicKey(), exchange -> {
            exchange.sendResponseHeaders(200, served.length);
            exchange.getResponseBody().write(served);
            exchange.close();
        });
        http.start();
        ResolverConfig address = new ResolverConfig(
                ResolverConfig.Kind.URL,
                null,
                URI.create("http://127.0.0.1:" + http.getAddress().getPort() + "/"),
                false,
                false,
                ResolverConfig.DEFAULT_INTERVAL,
                Duration.ZERO,
                0,
                Duration.ofMinutes(1));
        try (TestingBroker broker = TestingBroker.start(config(ResolverConfig.memory(), system))) {
            // Twice, because an account that comes back needs its services again.
            for (int round = 0; round < 2; round++) {
                broker.access().reload(config(address, system));
                try (TestingWire admitted = dial(broker)) {
                    assertThat(admitted.request("$SYS.REQ.USER.INFO", "").payload())
                            .contains(account.publicKey());
                }

                broker.access().reload(config(ResolverConfig.memory(), system));
                try (TestingWire refused = dial(broker)) {
                    assertThat(refused.next()).isEqualTo(REFUSED);
                }
            }
        } finally {
            http.stop(0);
        }
    }

    @Test
    void mappingsFollowTheClusterName() throws Exception {
        String mapped = operator.sign(AccountClaims.builder(account.publicKey(), "A")
                .mappings(Map.of("m", List.of(new WeightedMapping("there", 100, "new"))))
                .build());
        AuthConfig config = config(
                ResolverConfig.memory(),
                Map.of(operator.system.publicKey(), jwt(operator.system, "SYS"), account.publicKey(), mapped));
        try (TestingBroker broker = TestingBroker.node(config, "one");
                TestingWire client = dial(broker)) {
            client.send("SUB * 1");
            client.publish("m", "", "");
            assertThat(client.message().subject()).isEqualTo("m");

            broker.broker().renameCluster("new");
            broker.access().reload(config);

            client.publish("m", "", "");
            assertThat(client.message().subject()).isEqualTo("there");
        }
    }

    @Test
    void takesAnotherFolderAndReadsItAgain(@TempDir Path directory) throws Exception {
        Path second = Files.createDirectory(directory.resolve("second"));
        Path file = Files.writeString(second.resolve(account.publicKey() + ".jwt"), jwt(account, "A"));
        try (TestingBroker broker = TestingBroker.start(config(folder(directory.resolve("first")), system))) {
            broker.access().reload(config(folder(second), system));
            try (TestingWire admitted = dial(broker)) {
                admitted.flush();
            }

            Files.writeString(file, jwt(account, "edited"));
            broker.access().reload(config(folder(second), system));

            assertThat(broker.broker().accounts().find(account.publicKey()).publicName())
                    .isEqualTo("edited");
            assertThatThrownBy(() -> broker.access().reload(config(ResolverConfig.memory(), system)))
                    .hasMessageContaining("AccountResolver");
        }
    }

    private AuthConfig beside(
            AuthorizationConfig block, List<AccountConfig> accounts, String noAuthUser, String systemAccount) {
        return new AuthConfig(
                block,
                accounts,
                List.of(),
                noAuthUser,
                systemAccount,
                false,
                config(ResolverConfig.memory(), both).operator());
    }

    private AuthConfig beside(String name, String token, List<UserConfig> users, CalloutConfig callout) {
        return beside(
                new AuthorizationConfig(
                        name,
                        null,
                        token,
                        users,
                        null,
                        null,
                        null,
                        false,
                        false,
                        callout,
                        AuthorizationConfig.Mqtt.NONE),
                List.of(),
                null,
                null);
    }

    @Test
    void whatCannotBeMeantIsRefusedAtTheStartAndOnReload() throws Exception {
        AuthorizationConfig none = AuthorizationConfig.NONE;
        String key = account.publicKey();
        String foreign =
                new TestingOperator().sign(AccountClaims.builder(key, "A").build());
        List<Map.Entry<String, AuthConfig>> refused = List.of(
                Map.entry(
                        "remove accounts",
                        beside(none, List.of(TestingBroker.account("A", List.of(), List.of())), null, null)),
                Map.entry("remove accounts", beside("u", null, List.of(), null)),
                Map.entry("remove accounts", beside(null, "t", List.of(), null)),
                Map.entry(
                        "remove accounts",
                        beside(null, null, List.of(new UserConfig("u", "p", null, null, List.of(), false)), null)),
                Map.entry(
                        "callouts",
                        beside(null, null, List.of(), new CalloutConfig(key, "A", List.of(), "", List.of()))),
                Map.entry("no_auth_user", beside(none, List.of(), "u", null)),
                Map.entry("must be identical", beside(none, List.of(), null, key)),
                Map.entry("resolver_pinned_accounts", config(ResolverConfig.memory(), both, user.publicKey())),
                Map.entry(
                        "is that of",
                        config(ResolverConfig.memory(), Map.of(operator.system.publicKey(), both.get(key)))),
                Map.entry("resolver_preload: JWT of", config(ResolverConfig.memory(), Map.of(key, foreign))));
        try (TestingBroker broker = TestingBroker.start(config(ResolverConfig.memory(), both));
                TestingWire wire = dial(broker)) {
            for (Map.Entry<String, AuthConfig> one : refused) {
                assertThatThrownBy(() -> broker.access().reload(one.getValue()), "%s", one.getKey())
                        .hasMessageContaining(one.getKey());
            }
            for (AuthConfig other : List.of(AuthConfig.OPEN, new TestingOperator().config(ResolverConfig.memory()))) {
                assertThatThrownBy(() -> broker.access().reload(other)).hasMessageContaining("restart the server");
            }
            assertThat(wire.isQuiet()).isTrue();
        }
        assertThatThrownBy(() -> TestingBroker.start(refused.getFirst().getValue()))
                .hasMessageContaining("remove accounts");
        assertThatThrownBy(() -> TestingBroker.start(config(null, both)))
                .hasMessageContaining("require an account resolver");
        assertThatThrownBy(() -> TestingBroker.start(config(ResolverConfig.memory(), Map.of())))
                .hasMessageContaining("put its JWT into resolver_preload");
    }

    @Test
    void droppingASigningKeyLocksOutTheAccountsThatItSigned(@TempDir Path directory) throws Exception {
        String systemKey = operator.system.publicKey();
        OperatorClaims keyless = new OperatorClaims(
                Registered.about(operator.identity.publicKey(), "testing"),
                2,
                List.of(),
                List.of(),
                "",
                List.of(),
                systemKey,
                "",
                false,
                Map.of());
        AuthConfig before = config(folder(directory), both);
        AuthConfig after = before.withOperator(
                before.operator().withJwts(List.of(TestingOperator.encode(keyless, operator.identity)), Map.of()));
        try (TestingBroker broker = TestingBroker.start(before);
                TestingWire live = dial(broker)) {
            live.flush();
            broker.access().reload(after);
            assertThat(live.next()).isEqualTo(REFUSED);
            try (TestingWire late = dial(broker)) {
                assertThat(late.next()).isEqualTo(REFUSED);
            }
        }
    }

    @Test
    void removingTheSentinelClosesOnlyThoseThatItLetIn() throws Exception {
        String bearer =
                TestingOperator.user(user, account, null, JwtCases.limits(List.of(), List.of(), true, List.of()));
        AuthConfig without = config(ResolverConfig.memory(), both);
        AuthConfig with = without.withOperator(
                new OperatorConfig(List.of(operatorJwt), List.of(), ResolverConfig.memory(), both, List.of(), bearer));
        try (TestingBroker broker = TestingBroker.start(with);
                TestingWire anonymous = TestingWire.admitted(broker.port(), "");
                TestingWire holder = TestingWire.admitted(broker.port(), "\"jwt\":\"" + bearer + "\"");
                TestingWire signed = dial(broker)) {
            broker.access().reload(with);
            assertThat(anonymous.isQuiet()).isTrue();
            signed.flush();
            broker.access().reload(without);
            assertThat(anonymous.next()).isEqualTo(REFUSED);
            assertThat(holder.isQuiet()).isTrue();
            assertThat(signed.isQuiet()).isTrue();
            try (TestingWire late = TestingWire.connect(broker.port(), "")) {
                assertThat(late.next()).isEqualTo(REFUSED);
            }
        }
    }
}
