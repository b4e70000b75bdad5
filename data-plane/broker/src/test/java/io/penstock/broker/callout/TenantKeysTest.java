package io.penstock.broker.callout;

import static io.penstock.broker.testing.TestingOperator.encode;
import static io.penstock.broker.testing.TestingOperator.now;
import static io.penstock.broker.testing.TestingOperator.pair;
import static io.penstock.broker.testing.TestingSide.await;
import static org.assertj.core.api.Assertions.assertThat;

import io.penstock.broker.Account;
import io.penstock.broker.AuthResult;
import io.penstock.broker.BrokerEvents;
import io.penstock.broker.Connection;
import io.penstock.broker.ConnectionKind;
import io.penstock.broker.Management;
import io.penstock.broker.auth.tenant.TenantClaims;
import io.penstock.broker.internal.InternalClient;
import io.penstock.broker.permission.SystemDenials;
import io.penstock.broker.resolver.ResolverConfig;
import io.penstock.broker.testing.TestingBroker;
import io.penstock.broker.testing.TestingOperator;
import io.penstock.broker.testing.TestingWire;
import io.penstock.claims.AccountClaims;
import io.penstock.claims.AccountClaimsBuilder;
import io.penstock.claims.AccountLimits;
import io.penstock.claims.ActivationClaims;
import io.penstock.claims.Export;
import io.penstock.claims.ExternalAuthorization;
import io.penstock.claims.GenericClaims;
import io.penstock.claims.Import;
import io.penstock.claims.JetStreamClaimLimits;
import io.penstock.claims.JwtDecoder;
import io.penstock.claims.JwtEncoder;
import io.penstock.claims.KeyType;
import io.penstock.claims.NKeyPair;
import io.penstock.claims.Permissions;
import io.penstock.claims.Permissions.Rules;
import io.penstock.claims.Registered;
import io.penstock.claims.ShareKind;
import io.penstock.claims.SigningKey;
import io.penstock.claims.TenantKeys;
import io.penstock.claims.UserClaims;
import io.penstock.claims.UserLimits;
import io.penstock.claims.WeightedMapping;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import java.util.function.IntFunction;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** What a tenant can sign with its own keys, in a user JWT or a callout's answer, and what confines it. */
class TenantKeysTest {
    private static final String AUTH = SystemDenials.CALLOUT_REQUEST;
    private static final String EVENT = "$SYS.ACCOUNT.a.CONNECT";
    private static final String DENIED = "Permissions Violation";
    private static final Rules NOTHING = new Rules(List.of(), List.of(">"));
    private static final UserLimits DENY_ALL =
            UserLimits.UNLIMITED.withPermissions(new Permissions(NOTHING, NOTHING, null));

    @TempDir
    Path folder;

    private final TestingOperator operator = new TestingOperator();
    private final NKeyPair account = pair(KeyType.ACCOUNT);
    private final NKeyPair other = pair(KeyType.ACCOUNT);
    private final NKeyPair management = pair(KeyType.ACCOUNT);
    private final NKeyPair unscoped = pair(KeyType.ACCOUNT);
    private final NKeyPair scoped = pair(KeyType.ACCOUNT);
    private final NKeyPair user = pair(KeyType.USER);
    private final NKeyPair serviceUser = pair(KeyType.USER);
    private final List<AutoCloseable> open = new ArrayList<>();
    private final BlockingQueue<String> refusals = new LinkedBlockingQueue<>();
    private TestingBroker node;
    private TestingWire system;
    private long revision = now();

    @BeforeEach
    void start() throws Exception {
        node = kept(TestingBroker.node(operator.config(ResolverConfig.full(folder.resolve("n1"))), "n1"));
        system = kept(operator.dialSystem(node.port()));
        node.broker().addEvents(new BrokerEvents() {
            @Override
            public void authenticationFailed(Connection connection, AuthResult.Rejected rejected) {
                refusals.add(rejected.detail());
            }
        });
        push(tenant());
        push(neighbour());
    }

    @AfterEach
    void stop() throws Exception {
        for (AutoCloseable each : open.reversed()) {
            each.close();
        }
    }

    @Test
    void aNodeSaysThatItConfinesTenants() throws Exception {
        assertThat(system.request("$SYS.REQ.SERVER.PING.IDZ", "").payload()).contains("\"confines_tenants\":true");
    }

    @Test
    void permissionsOpenNoSystemSubject() throws Exception {
        TestingWire wire = subscribed(admitted(signed(allowing(List.of(">", "$SYS.>")))), "$SYS.> q");
        for (String subject :
                List.of(EVENT, AUTH, "$SYS.REQ.CLAIMS.UPDATE", "$SYS.REQ.SERVER.a.KICK", "$SYS._INBOX.a")) {
            wire.publish(subject, "", "");
            assertThat(wire.next()).contains(DENIED, subject);
        }
        for (String pattern : List.of(AUTH, AUTH + " q", "$SYS.REQ.*.INFO", "$SYS._INBOX.>")) {
            wire.send("SUB " + pattern + " 2");
            assertThat(wire.next()).contains(DENIED);
        }
        assertThat(wire.request("$SYS.REQ.USER.INFO", "").payload()).contains(user.publicKey());
        assertThat(wire.isQuiet()).isTrue();
    }

    @Test
    void repliesOpenNoSystemSubject() throws Exception {
        TestingWire watcher = subscribed(admitted(signed(UserLimits.UNLIMITED)), EVENT);
        watcher.publish("$SYS.REQ.USER.INFO", EVENT, "");
        assertThat(watcher.next()).contains(DENIED, "Reply");

        Permissions answering =
                new Permissions(Rules.NONE, Rules.NONE, new Permissions.Responses(Long.MAX_VALUE, Long.MAX_VALUE));
        TestingWire responder = subscribed(admitted(signed(UserLimits.UNLIMITED.withPermissions(answering))), "ask");
        InternalClient server = in(node).internalClient(ConnectionKind.JETSTREAM);
        server.publish("ask", EVENT, new byte[0], new byte[0]);
        server.flush();
        responder.publish(responder.message().reply(), "", "");
        responder.flush();
        assertHeardNothing(watcher);
    }

    @Test
    void mappingsAndImportsOpenNoSystemSubject() throws Exception {
        push(neighbour()
                .exports(List.of(Export.of("feed", "feed", ShareKind.STREAM)))
                .imports(List.of(Import.of("mapped", "mapped", account.publicKey(), ShareKind.SERVICE))));
        push(tenant().mappings(Map.of("mapped", List.of(new WeightedMapping(EVENT, 100, ""))))
                .exports(List.of(Export.of("mapped", "mapped", ShareKind.SERVICE)))
                .imports(List.of(
                        new Import("feed", "feed", other.publicKey(), "", "", EVENT, ShareKind.STREAM, false, false))));
        TestingWire watcher = subscribed(admitted(signed(UserLimits.UNLIMITED)), EVENT);
        TestingWire neighbour = neighbourUser();

        watcher.publish("mapped", "", "");
        assertThat(watcher.next()).contains(DENIED);
        neighbour.publish("feed", "", "");
        neighbour.publish("mapped", "", "");
        neighbour.flush();
        assertHeardNothing(watcher);
    }

    @Test
    void noNameOrRoleGivesManagementRights() throws Exception {
        push(tenant(new SigningKey.Scope(Management.ROLE, UserLimits.UNLIMITED, "")));
        TestingWire wire = admitted(named("penstock-control-plane", List.of(Management.ROLE)));

        assertThat(wire.request("$SYS.REQ.MANAGE.KICK", "{}").headers()).contains("503");
        wire.publish("a", Management.INBOX_PREFIX + "a", "");
        assertThat(wire.next()).contains(DENIED);
        await(() -> in(node).metered().inMessages() == 2);
    }

    @Test
    void aLongJwtStaysOutOfASharedRequestsHeader() throws Exception {
        push(neighbour().exports(List.of(Export.of("ask", "ask", ShareKind.SERVICE))));
        push(tenant(new SigningKey.Scope("all", UserLimits.UNLIMITED, ""))
                .imports(List.of(
                        new Import("ask", "ask", other.publicKey(), "", "", "", ShareKind.SERVICE, true, false))));
        TestingWire service = subscribed(neighbourUser(), "ask");

        admitted(named("a", numbered("group:" + "x".repeat(32), 200))).publish("ask", "reply", "");

        assertThat(service.message().headers()).contains("issuer_key").doesNotContain("\"jwt\"");
    }

    @Test
    void aKeyOpensNoOtherAccount() throws Exception {
        for (NKeyPair target : List.of(other, operator.system)) {
            assertRefused(TestingOperator.user(user, target, unscoped, UserLimits.UNLIMITED), "wrong issuer_account");
        }
    }

    @Test
    void aKeySignsNoActivation() throws Exception {
        push(tenant().exports(List.of(
                new Export("p", "p.*", ShareKind.STREAM, true, Map.of(), "", 0, null, 0, false, false, "", ""))));
        push(neighbour().imports(List.of(activated("p.tenant", unscoped), activated("p.service", management))));
        TestingWire neighbour = subscribed(neighbourUser(), "p.*");
        TestingWire wire = admitted(signed(UserLimits.UNLIMITED));

        wire.publish("p.tenant", "", "");
        wire.publish("p.service", "", "");
        assertThat(neighbour.message().subject()).isEqualTo("p.service");
    }

    private Import activated(String subject, NKeyPair signer) {
        String token =
                encode(ActivationClaims.of(other.publicKey(), account.publicKey(), subject, ShareKind.STREAM), signer);
        return new Import(subject, subject, account.publicKey(), token, "", "", ShareKind.STREAM, false, false);
    }

    @Test
    void limitsStayWithinThePlan() throws Exception {
        push(tenant().limits(new AccountLimits(
                1, -1, 4, -1, -1, true, true, 1, 0, JetStreamClaimLimits.DISABLED, Map.of())));
        assertRefused(signed(limits(List.of(), true)), "bearer");
        TestingWire wire = subscribed(admitted(signed(limits(List.of(), false))), "a");

        assertThat(dial(signed(UserLimits.UNLIMITED)).next()).contains("maximum account active connections");
        wire.send("SUB b 2");
        assertThat(wire.next()).containsIgnoringCase("maximum subscriptions");
        wire.publish("b", "", "12345");
        assertThat(wire.next()).contains("Maximum Payload");
    }

    @Test
    void rateTagsStayWithinThePlan() throws Exception {
        push(tenant().tags(List.of(TenantKeys.tag(scoped.publicKey()), "penstock-rate:connects:1")));
        String jwt = named("a", List.of("penstock-rate:connects:1000000"));
        List<TestingWire> wires = new ArrayList<>();
        for (int i = 0; i < 100; i++) {
            wires.add(kept(TestingWire.open(node.port())));
        }
        for (TestingWire wire : wires) {
            wire.send("CONNECT {\"verbose\":true," + TestingOperator.login(jwt, user, wire.nonce()) + "}");
        }
        List<String> answers = new ArrayList<>();
        for (TestingWire wire : wires) {
            answers.add(wire.next());
        }
        assertThat(answers).contains("+OK").anyMatch(answer -> answer.contains("Connect Rate Exceeded"));
    }

    @Test
    void templateValuesAreSingleTokens() throws Exception {
        TestingWire alice = subscribed(admitted(named("a", List.of("id:alice", "mail:a@b.org"))), "users.alice.>");
        alice.send("SUB users.bob.> 2");
        assertThat(alice.next()).contains(DENIED);
        for (String value : List.of("*", ">", "alice.x", "alice q")) {
            assertRefused(named("a", List.of("id:" + value)), "{{tag(id)}}");
            assertRefused(named(value, List.of()), "{{name()}}");
        }
        assertRefused(TestingOperator.user(user, account, scoped, allowing(List.of(">"))), "of its own");
    }

    @Test
    void aMailAddressIsOneTokenThatNoOtherValueGives() throws Exception {
        TestingWire wire = subscribed(admitted(named("a.b@c.co", List.of("id:a@b.co"))), "users.a@b//co.>");
        subscribed(wire, "names.a//b@c//co");
        for (String pattern : List.of("users.a@b//co//uk.>", "users.a@b.co.>")) {
            wire.send("SUB " + pattern + " 2");
            assertThat(wire.next()).contains(DENIED);
        }
        for (String name : List.of("a@b//co", "a/.b@c", "a@b.*", "a@b.>")) {
            assertRefused(named(name, List.of()), "{{name()}}");
        }
    }

    @Test
    void templateValuesOpenNoInboxOrApi() throws Exception {
        push(tenant(new SigningKey.Scope("users", allowing(List.of("{{name()}}.>", "users.{{tag(id)}}")), "")));
        for (String name : List.of("_INBOX", "_R_", "_GR_", "$JS", "$KV")) {
            assertRefused(named(name, List.of()), "reserved prefix");
        }
        subscribed(admitted(named("_alice", List.of("id:$a"))), "_alice.>");
    }

    @Test
    void reservedNamesAndTagsAreRefused() throws Exception {
        assertRefused(named("connector-conn_" + "0".repeat(26), List.of()), "reserved for connectors");
        assertRefused(named("a", List.of("penstock-mqtt-pub:>")), "reserved for devices");
        assertRefused(named("a\r\nb", List.of()), "control characters");
        assertRefused(named("a", List.of("a\nb")), "control characters");
    }

    @Test
    void sizesAreBounded() throws Exception {
        assertBound(TenantClaims.MAX_NAME_CHARS, n -> named("x".repeat(n), List.of()));
        assertBound(TenantClaims.MAX_TAGS, n -> named("a", numbered("t", n)));
        assertBound(TenantClaims.MAX_TAG_CHARS, n -> named("a", List.of("x".repeat(n))));
        assertBound(TenantClaims.MAX_PERMISSIONS, n -> signed(allowing(numbered("s", n))));
        assertBound(TenantClaims.MAX_PERMISSION_CHARS, n -> signed(allowing(List.of("x".repeat(n)))));
        assertBound(TenantClaims.MAX_CONDITIONS, n -> signed(limits(Collections.nCopies(n, "127.0.0.0/8"), false)));
        Map<String, Object> unknown = Map.of("x", "x".repeat(TenantClaims.MAX_OTHER_CHARS));
        assertRefused(
                encode(
                        new UserClaims(
                                Registered.about(user.publicKey(), "a"),
                                2,
                                List.of(),
                                UserLimits.UNLIMITED,
                                account.publicKey(),
                                unknown),
                        unscoped),
                "unknown fields");
    }

    private void assertBound(int bound, IntFunction<String> jwt) throws Exception {
        admitted(jwt.apply(bound));
        assertRefused(jwt.apply(bound + 1), "more than " + bound);
    }

    @Test
    void filledTemplatesAreBoundedAndCharged() throws Exception {
        push(tenant(new SigningKey.Scope("pairs", allowing(List.of("{{tag(id)}}.{{tag(id)}}")), "")));
        assertRefused(named("a", numbered("id:" + "x".repeat(200), 64)), "fill its template");

        TestingWire wire = admitted(named("a", numbered("id:", 64)));
        assertThat(in(node).memory().subscriptions().charged()).isGreaterThan(500_000);
        wire.close();
        await(() -> in(node).memory().subscriptions().charged() < 100_000);
    }

    @Test
    void noTimeUndoesARevocation() throws Exception {
        UserClaims claims = TestingOperator.claims(user, account, UserLimits.UNLIMITED);
        assertRefused(JwtEncoder.encode(claims, unscoped, now() + 3600), "issued in the future");
        String jwt = JwtEncoder.encode(
                claims.withRegistered(claims.registered().expiringAt(1L << 50)), unscoped, now() + 60);
        TestingWire wire = admitted(jwt);
        assertThat(TestingService.whoIs(wire).path("expires").asLong()).isPositive();

        push(tenant().revocations(Map.of(user.publicKey(), now() - 1)));
        assertThat(wire.next()).contains("Revoked");
        assertRefused(jwt, "revoked");
    }

    @Test
    void onlyTheServiceHearsCallouts() throws Exception {
        push(withCallout().exports(List.of(Export.of("all", ">", ShareKind.STREAM))));
        push(neighbour().imports(List.of(Import.of("all", ">", account.publicKey(), ShareKind.STREAM))));
        TestingWire service = service(node);
        TestingWire first = sentinel();
        answer(service, account, "bob");
        first.flush();
        List<TestingWire> listeners = List.of(
                first, neighbourUser(), admitted(TestingOperator.user(user, account, management, UserLimits.SCOPED)));
        for (TestingWire listener : listeners) {
            subscribed(listener, ">");
        }
        List<String> stored = new CopyOnWriteArrayList<>();
        var _ = in(node).internalClient(ConnectionKind.JETSTREAM)
                .subscribe(">", message -> stored.add(message.subject()));

        TestingWire second = sentinel();
        answer(service, account, "eve");
        second.publish("end", "", "");
        second.flush();

        for (TestingWire listener : listeners) {
            assertThat(listener.message().subject()).isEqualTo("end");
        }
        assertThat(stored).containsExactly("end");
        service.publish(AUTH, "", "");
        assertThat(service.next()).contains(DENIED);
        assertRefused(
                TestingOperator.user(serviceUser, account, unscoped, limits(List.of(), true)), "callout's service");
    }

    @Test
    void theServiceAnswersFromAnotherNodeUntilItIsReplaced() throws Exception {
        push(withCallout());
        operator.preload(account, withCallout().build());
        TestingBroker two =
                kept(TestingBroker.node(operator.config(ResolverConfig.full(folder.resolve("n2"))), "n2", node));
        TestingWire service = service(two);
        await(() -> in(node).hasInterest(AUTH));

        TestingWire client = sentinel();
        answer(service, account, "bob");
        client.flush();

        system = kept(operator.dialSystem(two.port()));
        revision = Math.max(revision, now() + 1);
        push(tenant());
        await(() -> in(two).connections().stream()
                .noneMatch(one -> one.permissions().answersCallouts()));
        InternalClient broker = in(two).internalClient(ConnectionKind.SYSTEM);
        broker.publish(AUTH, null, new byte[0], new byte[0]);
        broker.flush();
        assertThat(service.isQuiet()).isTrue();
    }

    @Test
    void aCalloutsAnswerIsConfinedToo() throws Exception {
        push(withCallout());
        TestingWire service = service(node);
        for (NKeyPair target : List.of(other, operator.system)) {
            TestingWire client = sentinel();
            answer(service, target, "bob");
            assertRefusal(client, "not permitted");
        }
        TestingWire connector = sentinel();
        answer(service, account, "connector-conn_" + "0".repeat(26));
        assertRefusal(connector, "reserved for connectors");

        TestingWire client = sentinel();
        answer(service, account, serviceUser.publicKey());
        for (String line : List.of("SUB " + AUTH + " 1", "SUB $SYS.REQ.USER.INFO 1", "PUB " + EVENT + " 0\r\n")) {
            client.send(line);
            assertThat(client.next()).contains(DENIED);
        }
    }

    @Test
    void aCalloutsUserMayHaveTheBearerFlagWhereBearerTokensAreOff() throws Exception {
        push(withCallout()
                .limits(new AccountLimits(
                        -1, -1, -1, -1, -1, true, true, -1, 0, JetStreamClaimLimits.DISABLED, Map.of())));
        TestingWire service = service(node);
        TestingWire client = sentinel();
        answer(service, account, "bob", limits(List.of(), true));

        subscribed(client, "a").publish("a", "", "hello");
        assertThat(client.message().payload()).isEqualTo("hello");
        assertRefused(signed(limits(List.of(), true)), "bearer");
    }

    private AccountClaimsBuilder withCallout() {
        return tenant().authorization(new ExternalAuthorization(List.of(serviceUser.publicKey()), List.of(), ""));
    }

    private TestingWire service(TestingBroker on) throws Exception {
        String jwt = TestingOperator.user(serviceUser, account, null, DENY_ALL);
        return subscribed(kept(TestingOperator.dial(on.port(), jwt, serviceUser)), AUTH + " q");
    }

    private TestingWire sentinel() throws Exception {
        return dial(TestingOperator.user(user, account, null, DENY_ALL));
    }

    private void answer(TestingWire service, NKeyPair target, String name) throws Exception {
        answer(service, target, name, UserLimits.UNLIMITED);
    }

    private void answer(TestingWire service, NKeyPair target, String name, UserLimits limits) throws Exception {
        TestingWire.Message message = service.message();
        GenericClaims claims = (GenericClaims) JwtDecoder.decode(message.payload());
        var request = new TestingService.Request(
                claims, TestingService.JSON.valueToTree(claims.data()), message.reply(), null);
        service.publish(
                message.reply(),
                "",
                request.admit(unscoped, unscoped, request.user(name, "", 0), limits, target.publicKey()));
    }

    private AccountClaimsBuilder tenant() {
        return tenant(new SigningKey.Scope("users", allowing(List.of("users.{{tag(id)}}.>", "names.{{name()}}")), ""));
    }

    private AccountClaimsBuilder tenant(SigningKey.Scope scope) {
        return AccountClaims.builder(account.publicKey(), "acme")
                .tags(Stream.of(scoped, unscoped)
                        .map(key -> TenantKeys.tag(key.publicKey()))
                        .toList())
                .signingKeys(List.of(
                        new SigningKey(
                                management.publicKey(),
                                new SigningKey.Scope(Management.ROLE, UserLimits.UNLIMITED, "")),
                        new SigningKey(scoped.publicKey(), scope),
                        new SigningKey(unscoped.publicKey(), null)));
    }

    private AccountClaimsBuilder neighbour() {
        return AccountClaims.builder(other.publicKey(), "neighbour");
    }

    private TestingWire neighbourUser() throws Exception {
        return admitted(TestingOperator.user(user, other, null, UserLimits.UNLIMITED));
    }

    private void push(AccountClaimsBuilder claims) throws Exception {
        assertThat(system.request("$SYS.REQ.CLAIMS.UPDATE", operator.sign(claims.build(), revision++))
                        .payload())
                .doesNotContain("\"error\"");
    }

    private Account in(TestingBroker broker) {
        return broker.broker().accounts().find(account.publicKey());
    }

    private static UserLimits allowing(List<String> subjects) {
        Rules rules = new Rules(subjects, List.of());
        return UserLimits.UNLIMITED.withPermissions(new Permissions(rules, rules, null));
    }

    private static UserLimits limits(List<String> sources, boolean bearer) {
        return new UserLimits(
                Permissions.NONE, sources, List.of(), "", 1L << 40, -1, 1L << 40, bearer, false, List.of());
    }

    private static List<String> numbered(String prefix, int count) {
        return IntStream.range(0, count).mapToObj(i -> prefix + i).toList();
    }

    private String signed(UserLimits limits) {
        return TestingOperator.user(user, account, unscoped, limits);
    }

    private String named(String name, List<String> tags) {
        return encode(UserClaims.of(user.publicKey(), name, account.publicKey(), UserLimits.SCOPED, tags), scoped);
    }

    private TestingWire dial(String jwt) throws Exception {
        return kept(TestingOperator.dial(node.port(), jwt, user));
    }

    private TestingWire admitted(String jwt) throws Exception {
        TestingWire wire = dial(jwt);
        wire.flush();
        return wire;
    }

    private static TestingWire subscribed(TestingWire wire, String pattern) throws Exception {
        wire.send("SUB " + pattern + " 1");
        wire.flush();
        return wire;
    }

    /** Checks that the broker's own event is the first that the watcher gets. */
    private void assertHeardNothing(TestingWire watcher) throws Exception {
        InternalClient broker = in(node).internalClient(ConnectionKind.SYSTEM);
        broker.publish(EVENT, null, new byte[0], new byte[] {'1'});
        broker.flush();
        assertThat(watcher.message().payload()).isEqualTo("1");
    }

    private void assertRefused(String jwt, String cause) throws Exception {
        assertRefusal(dial(jwt), cause);
    }

    private void assertRefusal(TestingWire client, String cause) throws Exception {
        assertThat(client.next()).isEqualTo(TestingService.VIOLATION);
        assertThat(refusals.poll(1, TimeUnit.MINUTES)).contains(cause);
    }

    private <T extends AutoCloseable> T kept(T resource) {
        open.add(resource);
        return resource;
    }
}
