package io.penstock.broker.management;

import static io.penstock.broker.testing.TestingOperator.claims;
import static io.penstock.broker.testing.TestingOperator.dial;
import static io.penstock.broker.testing.TestingOperator.encode;
import static io.penstock.broker.testing.TestingOperator.pair;
import static io.penstock.broker.testing.TestingOperator.user;
import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.penstock.broker.Management;
import io.penstock.broker.resolver.ResolverConfig;
import io.penstock.broker.testing.TestingBroker;
import io.penstock.broker.testing.TestingOperator;
import io.penstock.broker.testing.TestingWire;
import io.penstock.claims.AccountClaims;
import io.penstock.claims.AccountLimits;
import io.penstock.claims.JetStreamClaimLimits;
import io.penstock.claims.KeyType;
import io.penstock.claims.NKeyPair;
import io.penstock.claims.Permissions;
import io.penstock.claims.SigningKey;
import io.penstock.claims.UserClaims;
import io.penstock.claims.UserLimits;
import io.penstock.claims.WeightedMapping;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Callable;
import java.util.concurrent.locks.LockSupport;
import java.util.stream.Collectors;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.io.TempDir;

/** The control plane's questions on two nodes. The tenant may have three connections; its neighbour has the same keys. */
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
class ManagementServicesTest {
    private static final ObjectMapper JSON = new ObjectMapper();
    private static final String INBOX = Management.INBOX_PREFIX + "abc";
    private static final Permissions LISTS = new Permissions(
            new Permissions.Rules(
                    List.of("orders.>", "users.{{name()}}.*", "teams.{{tag(team)}}", "none.{{tag(absent)}}", "moved"),
                    List.of("orders.secret.>")),
            new Permissions.Rules(
                    List.of("orders.>", "jobs.* workers.*", "mixed.>", "mixed.a only", "_INBOX.{{subject()}}.>"),
                    List.of("orders.secret.>", "orders.audit spies")),
            null);
    private static final Permissions EMPTIED = new Permissions(
            new Permissions.Rules(List.of("none.{{tag(absent)}}"), List.of()), Permissions.Rules.NONE, null);
    private static final Permissions REPLIER =
            new Permissions(Permissions.Rules.NONE, Permissions.Rules.NONE, new Permissions.Responses(1, 0));
    private static final Permissions PRESET = new Permissions(
            Permissions.Rules.NONE, new Permissions.Rules(List.of("_INBOX.>", "_INBOX.$OWN"), List.of()), null);
    private static final Permissions DEFAULTS =
            new Permissions(new Permissions.Rules(List.of(), List.of("users.>")), Permissions.Rules.NONE, null);

    private final TestingOperator operator = new TestingOperator();
    private final NKeyPair account = pair(KeyType.ACCOUNT);
    private final NKeyPair neighbour = pair(KeyType.ACCOUNT);
    private final NKeyPair managementKey = pair(KeyType.ACCOUNT);
    private final Map<Permissions, NKeyPair> groups = Map.of(
            LISTS,
            pair(KeyType.ACCOUNT),
            EMPTIED,
            pair(KeyType.ACCOUNT),
            PRESET,
            pair(KeyType.ACCOUNT),
            REPLIER,
            pair(KeyType.ACCOUNT),
            Permissions.NONE,
            pair(KeyType.ACCOUNT));
    private final NKeyPair revoked = pair(KeyType.USER);
    private final List<TestingWire> wires = new ArrayList<>();
    private TestingBroker one;
    private TestingBroker two;
    private TestingWire control;
    private TestingWire neighbours;

    @BeforeAll
    void start(@TempDir Path folder) throws Exception {
        operator.preload(account, accountClaims(account)).preload(neighbour, accountClaims(neighbour));
        one = TestingBroker.node(operator.config(ResolverConfig.full(folder.resolve("n1"))), "n1");
        two = TestingBroker.node(operator.config(ResolverConfig.full(folder.resolve("n2"))), "n2", one);
        await(() -> hears(one, "$SYS.MANAGE.QUESTION.") && hears(two, "$SYS.MANAGE.ANSWER."));
        control = management(account);
        neighbours = management(neighbour);
    }

    private static boolean hears(TestingBroker node, String prefix) {
        return node.broker().routes(true).stream()
                .flatMap(route -> route.interest().stream())
                .anyMatch(told -> told.pattern().startsWith(prefix));
    }

    private AccountClaims accountClaims(NKeyPair key) {
        List<SigningKey> keys = new ArrayList<>();
        keys.add(new SigningKey(
                managementKey.publicKey(), new SigningKey.Scope(Management.ROLE, UserLimits.UNLIMITED, "")));
        groups.forEach((permissions, group) -> keys.add(new SigningKey(
                group.publicKey(),
                new SigningKey.Scope("group", UserLimits.UNLIMITED.withPermissions(permissions), ""))));
        return AccountClaims.builder(key.publicKey(), "acme")
                .limits(new AccountLimits(
                        -1, -1, -1, -1, -1, true, false, 3, -1, JetStreamClaimLimits.DISABLED, Map.of()))
                .signingKeys(keys)
                .defaultPermissions(DEFAULTS)
                .revocations(Map.of(revoked.publicKey(), TestingOperator.now() + 3600))
                .mappings(Map.of("moved", List.of(new WeightedMapping("orders.secret.x", 100, ""))))
                .build();
    }

    @AfterEach
    void disconnect() throws Exception {
        for (TestingWire wire : wires) {
            wire.close();
        }
        wires.clear();
        await(() -> List.of(one, two).stream()
                .map(node -> node.broker().accounts().find(account.publicKey()))
                .allMatch(known -> known == null || known.connectionCount() + known.remoteConnectionCount() == 0));
    }

    @AfterAll
    void stop() throws IOException {
        control.close();
        neighbours.close();
        one.close();
        two.close();
    }

    @Test
    void listsFiltersAndPagesTheTenantsConnectionsOnEveryNode() throws Exception {
        NKeyPair busy = pair(KeyType.USER);
        TestingWire first = client(one, busy, Permissions.NONE);
        first.send("SUB orders.* workers 1");
        for (int i = 0; i < 32; i++) {
            first.publish("$JS.API.CONSUMER.MSG.NEXT.ORDERS.c" + i % 16, "reply", "");
        }
        first.publish("$JS.API.CONSUMER.MSG.NEXT.ORDERS.ship", "reply", "");
        first.flush();
        client(one, pair(KeyType.USER), Permissions.NONE).flush();
        client(two, pair(KeyType.USER), Permissions.NONE).flush();

        assertThat(rows(control, "LIST", "{\"limit\":9}")).hasSize(3);
        assertThat(rows(neighbours, "LIST", "{\"limit\":9}")).isEmpty();
        for (String filter : List.of(
                "\"users\":[\"" + busy.publicKey() + "\"]",
                "\"subject\":\"orders.new\"",
                "\"consumer\":\"ORDERS.ship\"")) {
            assertThat(rows(control, "LIST", "{\"limit\":9," + filter + "}"))
                    .extracting(row -> row.path("user_key").asText())
                    .containsExactly(busy.publicKey());
        }
        String sorted = "{\"limit\":1,\"node\":\"n1\",\"sort\":\"subscriptions\",\"descending\":true";
        JsonNode top = rows(control, "LIST", sorted + "}").getFirst();
        JsonNode next = rows(control, "LIST", sorted + ",\"after\":" + top.get("key") + "}")
                .getFirst();
        assertThat(List.of(top, next))
                .extracting(row -> row.path("subscriptions").asInt())
                .containsExactly(1, 0);
        JsonNode detail = data(control, "GET", "{\"id\":" + top.get("id") + "}").getFirst();
        assertThat(detail.at("/subscription_list/0/queue").asText()).isEqualTo("workers");
        assertThat(detail.path("consumers"))
                .extracting(JsonNode::asText)
                .hasSize(16)
                .startsWith("ORDERS.c1")
                .endsWith("ORDERS.ship");
    }

    @Test
    void kicksOnlyWithinTheAccountAndOnlyForTheControlPlane() throws Exception {
        NKeyPair user = pair(KeyType.USER);
        TestingWire victim = client(two, user, Permissions.NONE);
        victim.flush();
        String id =
                "{\"id\":" + rows(control, "LIST", "{\"limit\":1}").getFirst().get("id") + "}";

        assertThat(data(neighbours, "KICK", id)).isEmpty();
        assertThat(victim.request("$SYS.REQ.MANAGE.KICK", id).headers()).contains("503");
        assertThat(data(control, "KICK", id)).hasSize(1);

        assertThat(victim.isClosed()).isTrue();
        await(() -> events(control, user).contains("disconnect 1 Kicked"));
    }

    @Test
    void remembersRefusalsForTheAccountThatIssuedTheUser() throws Exception {
        NKeyPair user = pair(KeyType.USER);
        NKeyPair group = groups.get(LISTS);
        UserClaims valid = claims(user, account, UserLimits.SCOPED);
        String expired = encode(valid.withRegistered(valid.registered().expiringAt(1000)), group);
        NKeyPair stranger = pair(KeyType.USER);
        String foreign = user(stranger, account, pair(KeyType.ACCOUNT), UserLimits.SCOPED);
        assertThat(kept(dial(two.port(), expired, user)).next()).contains("Authorization Violation");
        assertThat(kept(dial(two.port(), foreign, stranger)).next()).contains("Authorization Violation");
        assertThat(client(two, revoked, LISTS).next()).contains("Authorization Violation");
        TestingWire wire = client(two, user, LISTS);
        for (int i = 0; i < 2; i++) {
            wire.publish("other", "", "");
            assertThat(wire.next()).contains("Permissions Violation");
        }
        client(two, user, LISTS).flush();
        client(two, user, LISTS).flush();
        assertThat(client(two, user, LISTS).next()).contains("maximum account active connections");

        await(() -> events(control, user).contains("permission 2 Permissions Violation for Publish to \"other\""));
        assertThat(events(control, user))
                .hasSize(3)
                .contains("limit 1 maximum account active connections exceeded")
                .anyMatch(event -> event.startsWith("login 1 ") && event.contains("expired"));
        assertThat(events(control, revoked)).containsExactly("login 1 user w1 has been revoked");
        assertThat(events(control, stranger)).isEmpty();
        assertThat(rows(neighbours, "EVENTS", "{\"limit\":99}")).isEmpty();
    }

    @Test
    void theAccessCheckAgreesWithWhatClientsMayDo() throws Exception {
        NKeyPair user = pair(KeyType.USER);
        List<String> subjects = List.of(("orders.new orders.secret.x orders.audit users.w1.a users.w2.a teams.red"
                        + " teams.blue none.x moved jobs.a mixed.a mixed.b other _GR_.x $NRG.x " + INBOX + " _INBOX."
                        + user.publicKey() + ".1")
                .split(" ", -1));
        List<String> patterns = new ArrayList<>(subjects);
        patterns.addAll(List.of(">", "orders.>", "orders.secret.*", "jobs.*", "jobs.>"));
        for (Permissions group : groups.keySet()) {
            try (TestingWire wire = client(one, user, group)) {
                for (String subject : subjects) {
                    wire.publish(subject, "", "");
                    assertThat(check(user, group, "publish", subject, null)
                                    .path("allowed")
                                    .asBoolean())
                            .as("publish %s under %s", subject, group)
                            .isEqualTo(accepted(wire));
                }
                for (String pattern : patterns) {
                    for (String queue : new String[] {null, "workers.eu", "only", "spies", "_sys_"}) {
                        wire.send("SUB " + pattern + (queue == null ? "" : " " + queue) + " 1\r\nUNSUB 1");
                        assertThat(check(user, group, "subscribe", pattern, queue)
                                        .path("allowed")
                                        .asBoolean())
                                .as("subscribe %s in %s under %s", pattern, queue, group)
                                .isEqualTo(accepted(wire));
                    }
                }
            }
            disconnect();
        }
    }

    @Test
    void theAccessCheckNamesTheRuleThatDecides() throws Exception {
        NKeyPair user = pair(KeyType.USER);
        assertThat(check(user, LISTS, "publish", "users.w1.a", null).toString())
                .contains("allow_rule", "\"rule\":\"users.w1.*\"", "\"template\":\"users.{{name()}}.*\"");
        assertThat(check(user, LISTS, "publish", "moved", null).toString())
                .contains("deny_rule", "\"rule\":\"orders.secret.>\"", "\"mapped_to\":\"orders.secret.x\"");
        assertThat(check(user, LISTS, "subscribe", "orders.>", null).toString())
                .contains("allow_rule", "\"withheld\":[\"orders.secret.>\"]");
        assertThat(check(user, LISTS, "subscribe", "mixed.a", "spies").toString())
                .contains("other_queue", "\"rule\":\"mixed.a only\"");
        assertThat(check(user, PRESET, "subscribe", "_INBOX.*.*", null).toString())
                .contains("other_inboxes");
        assertThat(check(user, PRESET, "subscribe", "_INBOX.a.*", null).toString())
                .contains("allow_rule");
        assertThat(check(user, EMPTIED, "publish", "a", null).toString()).contains("not_in_allow_list");
        assertThat(check(user, REPLIER, "publish", "a", null).toString()).contains("\"replies_allowed\":true");
        assertThat(check(user, Permissions.NONE, "publish", "a", null).toString())
                .contains("no_allow_list");
        assertThat(check(user, Permissions.NONE, "publish", "users.a", null).toString())
                .contains("deny_rule", "\"rule\":\"users.>\"");
    }

    private static boolean accepted(TestingWire wire) throws IOException {
        wire.send("PING");
        boolean accepted = true;
        for (String line = wire.next(); !line.equals("PONG"); line = wire.next()) {
            assertThat(line).contains("Permissions Violation");
            accepted = false;
        }
        return accepted;
    }

    private JsonNode check(NKeyPair user, Permissions group, String action, String subject, String queue)
            throws IOException {
        ObjectNode question = JSON.createObjectNode()
                .put("signing_key", groups.get(group).publicKey())
                .put("user_key", user.publicKey())
                .put("user_name", "w1")
                .put("action", action)
                .put("subject", subject)
                .put("queue", queue);
        question.putArray("tags").add("team:red");
        return data(control, "ACCESS", question.toString()).getFirst();
    }

    private List<String> events(TestingWire asker, NKeyPair user) throws IOException {
        return rows(asker, "EVENTS", "{\"limit\":99,\"users\":[\"" + user.publicKey() + "\"]}").stream()
                .map(row -> row.path("type").asText() + " " + row.path("count") + " "
                        + row.path("reason").asText())
                .toList();
    }

    private static List<JsonNode> rows(TestingWire asker, String operation, String question) throws IOException {
        List<JsonNode> rows = new ArrayList<>();
        data(asker, operation, question).forEach(part -> part.path("rows").forEach(rows::add));
        return rows;
    }

    private static List<JsonNode> data(TestingWire asker, String operation, String question) throws IOException {
        asker.publish("$SYS.REQ.MANAGE." + operation, INBOX, question);
        List<JsonNode> answers = new ArrayList<>();
        do {
            answers.add(JSON.readTree(asker.message().payload()));
        } while (answers.size() <= answers.getFirst().path("peers").size());
        return answers.stream()
                .map(answer -> answer.path("data"))
                .filter(JsonNode::isObject)
                .toList();
    }

    private TestingWire management(NKeyPair of) throws Exception {
        NKeyPair user = pair(KeyType.USER);
        TestingWire wire = dial(one.port(), user(user, of, managementKey, UserLimits.SCOPED), user);
        wire.send("SUB " + INBOX + " 1");
        wire.flush();
        return wire;
    }

    private TestingWire client(TestingBroker node, NKeyPair user, Permissions group) throws Exception {
        return kept(dial(node.port(), user(user, account, groups.get(group), UserLimits.SCOPED), user));
    }

    private TestingWire kept(TestingWire wire) {
        wires.add(wire);
        return wire;
    }

    private static void await(Callable<Boolean> condition) throws Exception {
        long start = System.nanoTime();
        while (!condition.call()) {
            assertThat(Duration.ofNanos(System.nanoTime() - start)).isLessThan(Duration.ofSeconds(60));
            LockSupport.parkNanos(1_000_000);
        }
    }

    /** A client that subscribes to its own name and publishes there. */
    private void named(String name, String language, int subscriptions, int messages, String payload) throws Exception {
        NKeyPair user = pair(KeyType.USER);
        TestingWire wire = kept(TestingWire.open(one.port()));
        String login = TestingOperator.login(
                user(user, account, groups.get(Permissions.NONE), UserLimits.SCOPED), user, wire.nonce());
        wire.send("CONNECT {\"verbose\":false,\"name\":\"%s\",\"lang\":\"%s\",\"version\":\"v.%s\",%s}"
                .formatted(name, language, language.length(), login));
        for (int i = 0; i < subscriptions; i++) {
            wire.send("SUB " + name + " " + i);
        }
        for (int i = 0; i < messages; i++) {
            wire.publish(name, "", payload);
        }
        for (int i = 0; i < subscriptions * messages; i++) {
            wire.message();
        }
        wire.flush();
    }

    private String names(String fields) throws IOException {
        return rows(control, "LIST", "{\"limit\":9," + fields.replace('\'', '"') + "}").stream()
                .map(row -> row.path("name").asText())
                .collect(Collectors.joining(" "));
    }

    @Test
    void sortsByEachCounterAndSearchesInAnyCase() throws Exception {
        named("Yak", "Rust", 2, 2, "xxx");
        named("ox", "Elixir", 1, 3, "x");
        named("ram", "Ruby", 9, 1, "x");

        assertThat(names("'sort':'name'")).isEqualTo("ox ram Yak");
        assertThat(names("'sort':'in_messages'")).isEqualTo("ram Yak ox");
        assertThat(names("'sort':'in_bytes'")).isEqualTo("ram ox Yak");
        assertThat(names("'sort':'out_messages'")).isEqualTo("ox Yak ram");
        assertThat(names("'sort':'out_bytes'")).isEqualTo("ox ram Yak");
        assertThat(names("'text':'RUST'")).isEqualTo("Yak");
        assertThat(names("'text':'V.6','kind':'client'")).isEqualTo("ox");
        assertThat(names("'kind':'mqtt'")).isEmpty();
        JsonNode row =
                rows(control, "LIST", "{\"limit\":9,\"text\":\"Elixir\"}").getFirst();
        assertThat(row.toString())
                .contains(
                        "\"language\":\"Elixir\"",
                        "\"version\":\"v.6\"",
                        "\"ip\":\"127.0.0.1\"",
                        "\"user_name\":\"w1\"");
        assertThat(rows(control, "LIST", "{\"limit\":9,\"text\":\"rust\"}")
                        .getFirst()
                        .toString())
                .contains("\"in_messages\":2,", "\"in_bytes\":6,", "\"out_messages\":4,", "\"out_bytes\":12,");
    }
}
