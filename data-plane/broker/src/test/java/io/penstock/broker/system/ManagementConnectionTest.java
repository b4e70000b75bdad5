package io.penstock.broker.system;

import static io.penstock.broker.testing.TestingOperator.dial;
import static io.penstock.broker.testing.TestingOperator.pair;
import static io.penstock.broker.testing.TestingOperator.user;
import static io.penstock.broker.testing.TestingSide.await;
import static org.assertj.core.api.Assertions.assertThat;

import io.penstock.broker.Account;
import io.penstock.broker.ConnectionKind;
import io.penstock.broker.Management;
import io.penstock.broker.internal.Authority;
import io.penstock.broker.internal.InternalClient;
import io.penstock.broker.internal.MessageOrigin;
import io.penstock.broker.internal.Restriction;
import io.penstock.broker.metering.MeterReading;
import io.penstock.broker.resolver.ResolverConfig;
import io.penstock.broker.testing.TestingBroker;
import io.penstock.broker.testing.TestingOperator;
import io.penstock.broker.testing.TestingWire;
import io.penstock.claims.AccountClaims;
import io.penstock.claims.AccountLimits;
import io.penstock.claims.Export;
import io.penstock.claims.Import;
import io.penstock.claims.JetStreamClaimLimits;
import io.penstock.claims.KeyType;
import io.penstock.claims.NKeyPair;
import io.penstock.claims.ShareKind;
import io.penstock.claims.SigningKey;
import io.penstock.claims.UserLimits;
import io.penstock.claims.WeightedMapping;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The control plane's connections to a tenant's account, on two nodes. The tenant may have two connections. */
class ManagementConnectionTest {
    private static final String INBOX = Management.INBOX_PREFIX + "abc";
    private static final String API = "$JS.API.STREAM.NAMES";
    private static final String FORGED =
            "Nats-Request-Info: {\"start\":\"2026-01-01T00:00:00Z\",\"kind\":\"Management\"}";

    @TempDir
    Path folder;

    private final TestingOperator operator = new TestingOperator();
    private final NKeyPair account = pair(KeyType.ACCOUNT);
    private final NKeyPair partner = pair(KeyType.ACCOUNT);
    private final NKeyPair managementKey = pair(KeyType.ACCOUNT);
    private final NKeyPair user = pair(KeyType.USER);
    private final List<TestingWire> wires = new ArrayList<>();
    private final BlockingQueue<MessageOrigin> asked = new LinkedBlockingQueue<>();
    private TestingBroker one;
    private TestingBroker two;

    @BeforeEach
    void start() throws Exception {
        String events = "$SYS.ACCOUNT." + account.publicKey() + ".CONNECT";
        operator.preload(
                operator.system,
                AccountClaims.builder(operator.system.publicKey(), "SYS")
                        .exports(List.of(Export.of("events", events, ShareKind.STREAM)))
                        .build());
        operator.preload(account, tenantClaims());
        operator.preload(
                partner,
                AccountClaims.builder(partner.publicKey(), "partner")
                        .exports(List.of(Export.of("api", API, ShareKind.SERVICE)))
                        .imports(List.of(
                                Import.of("all", ">", account.publicKey(), ShareKind.STREAM),
                                Import.of("events", events, operator.system.publicKey(), ShareKind.STREAM)))
                        .build());
        one = TestingBroker.node(operator.config(ResolverConfig.full(folder.resolve("n1"))), "n1");
        two = TestingBroker.node(operator.config(ResolverConfig.full(folder.resolve("n2"))), "n2", one);
        await(() -> one.broker().cluster().nodes().size() == 1
                && two.broker().cluster().nodes().size() == 1);
    }

    private AccountClaims tenantClaims() {
        return AccountClaims.builder(account.publicKey(), "acme")
                .limits(new AccountLimits(
                        2, -1, -1, -1, -1, true, false, 2, -1, JetStreamClaimLimits.DISABLED, Map.of()))
                .signingKeys(List.of(new SigningKey(
                        managementKey.publicKey(), new SigningKey.Scope(Management.ROLE, UserLimits.UNLIMITED, ""))))
                .exports(List.of(Export.of("all", ">", ShareKind.STREAM)))
                .mappings(Map.of("$JS.API.INFO", List.of(new WeightedMapping("mapped", 100, ""))))
                .build();
    }

    @AfterEach
    void stop() throws IOException {
        for (TestingWire wire : wires) {
            wire.close();
        }
        one.close();
        two.close();
    }

    @Test
    void isNeitherCountedNorRefusedNorClosedByTheTenantsLimit() throws Exception {
        TestingWire early = admitted(management(one));
        admitted(tenant(one));
        admitted(tenant(two));
        await(() -> in(one).remoteConnectionCount() == 1 && in(two).remoteConnectionCount() == 1);

        TestingWire late = admitted(management(two));

        assertThat(tenant(two).next()).contains("maximum account active connections exceeded");
        assertThat(early.request("$SYS.REQ.ACCOUNT.PING.STATZ", "").payload())
                .contains("\"conns\":1,", "\"management_conns\":1,");
        in(two).updateLimits(new io.penstock.broker.AccountLimits(0, -1, 0, -1));
        await(() -> in(two).connectionCount() == 0);
        late.send("SUB " + INBOX + " 1");
        late.flush();
    }

    @Test
    void exceedsTheAccountsPayloadLimitOnlyOnTheConnectionForSchemas() throws Exception {
        admitted(tenant(one));
        in(one).updateLimits(new io.penstock.broker.AccountLimits(-1, -1, -1, 4));
        String large = "x".repeat(129);
        TestingWire schemas = namedForSchemas(user(user, account, managementKey, UserLimits.SCOPED));
        List<TestingWire> others =
                List.of(admitted(management(one)), namedForSchemas(user(user, account, null, UserLimits.UNLIMITED)));
        for (TestingWire other : others) {
            other.publish("a", "", large);
            assertThat(other.next()).contains("Maximum Payload");
        }
        schemas.send("SUB a 1");
        schemas.flush();
        schemas.publish("a", "", large);
        assertThat(schemas.message().payload()).isEqualTo(large);
    }

    @Test
    void sendsSmallRequestsWhateverTheAccountsPayloadLimit() throws Exception {
        admitted(tenant(one));
        in(one).updateLimits(new io.penstock.broker.AccountLimits(-1, -1, -1, 0));
        TestingWire control = admitted(management(one));
        control.send("SUB a 1");
        control.publish("a", "", "x".repeat(128));
        assertThat(control.message().payload()).hasSize(128);
    }

    private TestingWire namedForSchemas(String jwt) throws Exception {
        TestingWire wire = kept(TestingWire.open(one.port()));
        wire.send("CONNECT {\"verbose\":false,\"name\":\"" + Management.SCHEMAS_CONNECTION + "\","
                + TestingOperator.login(jwt, user, wire.nonce()) + "}");
        return admitted(wire);
    }

    @Test
    void isNotMetered() throws Exception {
        TestingWire control = admitted(management(one));
        TestingWire tenant = admitted(tenant(one));
        for (TestingWire wire : List.of(control, tenant)) {
            wire.send("SUB data 1");
            wire.flush();
        }

        control.publish("data", "", "1234567");
        tenant.publish("data", "", "123");
        for (TestingWire wire : List.of(control, tenant)) {
            wire.message();
            wire.message();
            wire.flush();
        }

        MeterReading reading = in(one).metered();
        assertThat(reading)
                .isEqualTo(new MeterReading(1, 3, 2, 10, reading.protocolBytes(), 0, 0, reading.connectionMillis(), 1));
    }

    @Test
    void outlastsASuspensionOfTheTenant() throws Exception {
        TestingWire early = admitted(management(one));
        TestingWire tenant = admitted(tenant(one));
        TestingWire neighbour = admitted(partner(one));

        in(one).restrict(new Restriction(Restriction.Level.STOP_ALL, "abuse"));

        assertThat(tenant.next()).isEqualTo("-ERR 'Permissions Violation: Account Suspended: abuse'");
        assertThat(tenant.isClosed()).isTrue();
        assertThat(tenant(one).next()).isEqualTo("-ERR 'Account Suspended: abuse'");
        for (TestingWire unaffected : List.of(early, admitted(management(one)), neighbour)) {
            unaffected.send("SUB own 1");
            unaffected.publish("own", "reply", "heard");
            assertThat(unaffected.message().payload()).isEqualTo("heard");
            unaffected.send("UNSUB 1");
            unaffected.flush();
        }
    }

    @Test
    void hasABoundOfItsOwn() throws Exception {
        for (int i = 0; i < Management.MAX_CONNECTIONS; i++) {
            admitted(management(one));
        }

        assertThat(management(one).next()).contains("maximum account active connections exceeded");
        admitted(tenant(one));
    }

    @Test
    void requestsAndRepliesAreHeardByNoTenantButDataIs() throws Exception {
        List<TestingWire> listeners = List.of(tenant(one), tenant(two), partner(one), partner(two));
        for (TestingWire listener : listeners) {
            listener.send("SUB > 1");
            listener.flush();
        }
        serveApi(two);
        TestingWire control = admitted(management(one));
        control.send("SUB " + INBOX + " 1");
        awaitInterest(one, "$JS.API.>");
        awaitInterest(one, ">");
        awaitInterest(two, ">");

        for (String subject : List.of(API, "$JS.API.INFO")) {
            control.publish(subject, INBOX, "");
            assertThat(control.message().payload()).isEqualTo("answer");
            assertThat(asked.take().management()).isTrue();
        }
        control.publish("$KV.b.k", INBOX, "value");

        for (TestingWire listener : listeners) {
            TestingWire.Message first = listener.message();
            while (first.subject().startsWith("$SYS.") && !first.payload().contains(managementKey.publicKey())) {
                first = listener.message();
            }
            assertThat(first.subject()).isEqualTo("$KV.b.k");
        }
    }

    @Test
    void aServiceImportDoesNotCarryRequestsAway() throws Exception {
        TestingWire service = partner(one);
        service.send("SUB " + API + " 1");
        service.flush();
        AccountClaims importing = tenantClaims().toBuilder()
                .exports(List.of())
                .imports(List.of(Import.of("api", API, partner.publicKey(), ShareKind.SERVICE)))
                .build();
        try (TestingWire system = operator.dialSystem(one.port())) {
            system.request("$SYS.REQ.CLAIMS.UPDATE", operator.sign(importing, TestingOperator.now() + 5));
        }
        TestingWire control = management(one);
        control.publish(API, INBOX, "control");
        control.flush();

        tenant(one).publish(API, "answers", "tenant");

        assertThat(service.message().payload()).isEqualTo("tenant");
    }

    @Test
    void aTenantCannotPassForTheControlPlane() throws Exception {
        TestingWire tenant = admitted(tenant(one));
        admitted(tenant(two));
        serveApi(two);
        awaitInterest(one, "$JS.API.>");

        tenant.publish(INBOX, "", "");
        assertThat(tenant.next()).startsWith("-ERR 'Permissions Violation for Publish to");
        tenant.publish(API, INBOX, "");
        assertThat(tenant.next()).startsWith("-ERR 'Permissions Violation for Publish with Reply");
        for (String block : List.of("NATS/1.0\r\n" + FORGED + "\r\n\r\n", FORGED + "\r\n\r\n")) {
            tenant.send("HPUB " + API + " " + block.length() + " " + block.length() + "\r\n" + block);
            assertThat(asked.poll(60, TimeUnit.SECONDS).kind()).isEqualTo("Client");
            // Nor does a request of the server pass such headers on.
            InternalClient stream = in(one).internalClient(ConnectionKind.JETSTREAM);
            stream.publish(Authority.COMMAND, API, null, block.getBytes(StandardCharsets.US_ASCII), new byte[0]);
            stream.flush();
            assertThat(asked.poll(60, TimeUnit.SECONDS).management()).isFalse();
        }
    }

    @Test
    void theSystemAccountStillHearsItConnect() throws Exception {
        try (TestingWire system = operator.dialSystem(one.port())) {
            system.send("SUB $SYS.ACCOUNT." + account.publicKey() + ".CONNECT 1");
            system.flush();
            admitted(management(one));

            assertThat(system.message().payload()).contains(managementKey.publicKey());
        }
    }

    private void serveApi(TestingBroker node) {
        InternalClient api = in(node).internalClient(ConnectionKind.JETSTREAM);
        var _ = api.subscribe("$JS.API.>", request -> {
            asked.add(request.origin());
            if (request.reply() != null) {
                api.publish(request.reply(), null, new byte[0], "answer".getBytes(StandardCharsets.US_ASCII));
                api.flush();
            }
        });
    }

    private Account in(TestingBroker node) {
        return node.broker().accounts().find(account.publicKey());
    }

    private TestingWire tenant(TestingBroker node) throws Exception {
        return kept(dial(node.port(), user(user, account, null, UserLimits.UNLIMITED), user));
    }

    private TestingWire partner(TestingBroker node) throws Exception {
        return kept(dial(node.port(), user(user, partner, null, UserLimits.UNLIMITED), user));
    }

    private TestingWire management(TestingBroker node) throws Exception {
        return kept(dial(node.port(), user(user, account, managementKey, UserLimits.SCOPED), user));
    }

    private TestingWire kept(TestingWire wire) {
        wires.add(wire);
        return wire;
    }

    private static TestingWire admitted(TestingWire wire) throws IOException {
        wire.flush();
        return wire;
    }

    private void awaitInterest(TestingBroker node, String pattern) {
        await(() -> node.broker().routes(true).stream()
                .flatMap(route -> route.interest().stream())
                .anyMatch(told -> told.account().equals(account.publicKey())
                        && told.pattern().equals(pattern)));
    }
}
