package io.penstock.broker.ratelimit;

import static io.penstock.broker.testing.TestingOperator.pair;
import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import io.penstock.broker.Management;
import io.penstock.broker.resolver.ResolverConfig;
import io.penstock.broker.testing.TestingBroker;
import io.penstock.broker.testing.TestingOperator;
import io.penstock.broker.testing.TestingWire;
import io.penstock.claims.AccountClaims;
import io.penstock.claims.KeyType;
import io.penstock.claims.NKeyPair;
import io.penstock.claims.SigningKey;
import io.penstock.claims.UserClaims;
import io.penstock.claims.UserLimits;
import io.penstock.claims.WeightedMapping;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Rate limits from claims, over sockets. At one byte a second a large message waits for longer than any test runs. */
class RateLimitedClientsTest {
    private static final String ONE_BYTE_A_SECOND = "penstock-rate:bytes:1";
    private static final String ADVISORIES = "$PENSTOCK.ADVISORY.RATE_LIMITED";
    private static final String LARGE = "x".repeat(2000);

    @TempDir
    Path folder;

    private final TestingOperator operator = new TestingOperator();
    private final NKeyPair account = pair(KeyType.ACCOUNT);
    private final NKeyPair neighbour = pair(KeyType.ACCOUNT);
    private final NKeyPair managementKey = pair(KeyType.ACCOUNT);
    private final List<TestingWire> wires = new ArrayList<>();
    private long issuedAt = TestingOperator.now() - 100;
    private TestingBroker broker;
    private TestingWire system;

    @BeforeEach
    void start() throws Exception {
        operator.preload(
                neighbour, AccountClaims.builder(neighbour.publicKey(), "other").build());
        broker = TestingBroker.start(operator.config(ResolverConfig.full(folder)));
        system = kept(operator.dialSystem(broker.port()));
    }

    @AfterEach
    void stop() throws IOException {
        for (TestingWire wire : wires) {
            wire.close();
        }
        broker.close();
    }

    private TestingWire kept(TestingWire wire) {
        wires.add(wire);
        return wire;
    }

    private String push(String... tags) throws IOException {
        AccountClaims claims = AccountClaims.builder(account.publicKey(), "acme")
                .tags(List.of(tags))
                .signingKeys(List.of(new SigningKey(
                        managementKey.publicKey(), new SigningKey.Scope(Management.ROLE, UserLimits.UNLIMITED, ""))))
                .mappings(Map.of("alias", List.of(new WeightedMapping("$JS.API.INFO", 100, ""))))
                .build();
        return system.request("$SYS.REQ.CLAIMS.UPDATE", operator.sign(claims, issuedAt++))
                .payload();
    }

    private void limit(String... tags) throws IOException {
        assertThat(push(tags)).contains("jwt updated");
    }

    private TestingWire dial(NKeyPair in, NKeyPair user, String... tags) throws Exception {
        UserClaims claims = UserClaims.of(user.publicKey(), "u", in.publicKey(), UserLimits.UNLIMITED, List.of(tags));
        return kept(TestingOperator.dial(broker.port(), TestingOperator.encode(claims, in), user));
    }

    private TestingWire client(NKeyPair in, String... subjects) throws Exception {
        TestingWire wire = dial(in, pair(KeyType.USER));
        for (String subject : subjects) {
            wire.send("SUB " + subject + " " + subject);
        }
        wire.flush();
        return wire;
    }

    private TestingWire management() throws Exception {
        NKeyPair user = pair(KeyType.USER);
        String jwt = TestingOperator.user(user, account, managementKey, UserLimits.SCOPED);
        TestingWire wire = kept(TestingOperator.dial(broker.port(), jwt, user));
        wire.flush();
        return wire;
    }

    private static JsonNode json(TestingWire.Message message) throws IOException {
        return new ObjectMapper().readTree(message.payload());
    }

    private RateLimitStats stats() {
        return broker.broker()
                .accounts()
                .find(account.publicKey())
                .rateLimiter()
                .stats();
    }

    private static void publishNumbers(TestingWire publisher, int count) throws IOException {
        StringBuilder all = new StringBuilder();
        for (int i = 0; i < count; i++) {
            all.append("PUB data 8\r\n").append("%08d".formatted(i)).append(i + 1 < count ? "\r\n" : "");
        }
        publisher.send(all.toString());
    }

    private static void expectNumbers(TestingWire subscriber, int count) throws IOException {
        for (int i = 0; i < count; i++) {
            assertThat(subscriber.message().payload()).isEqualTo("%08d".formatted(i));
        }
    }

    @Test
    void slowsAPublisherAndDeliversEverythingInOrder() throws Exception {
        limit("penstock-rate:messages:2000");
        TestingWire subscriber = client(account, "data");
        TestingWire publisher = client(account);

        publishNumbers(publisher, 4000);
        publisher.flush();

        expectNumbers(subscriber, 4000);
        assertThat(subscriber.isQuiet()).isTrue();
    }

    @Test
    void aWaitingMessageIsNotRoutedUntilTheLimitIsLifted() throws Exception {
        limit(ONE_BYTE_A_SECOND);
        TestingWire subscriber = client(account, "data", ADVISORIES);
        TestingWire publisher = client(account);

        publisher.publish("data", "reply", LARGE);
        publishNumbers(publisher, 100);

        assertThat(subscriber.message().subject()).isEqualTo(ADVISORIES);
        assertThat(subscriber.isQuiet()).isTrue();
        assertThat(stats().delays()).containsOnlyKeys(Rate.BYTES);
        limit();
        assertThat(subscriber.message()).isEqualTo(new TestingWire.Message("data", "data", "reply", "", LARGE));
        expectNumbers(subscriber, 100);
        publisher.flush();
    }

    @Test
    void losesNothingOfAPublisherThatClosesWhileItWaits() throws Exception {
        limit(ONE_BYTE_A_SECOND);
        TestingWire subscriber = client(account, "data", ADVISORIES);
        TestingWire publisher = client(account);
        // Unread input, such as the INFO behind the first PONG, would turn the close into a reset.
        publisher.flush();

        publisher.publish("data", "", LARGE);
        publishNumbers(publisher, 100);
        publisher.close();

        assertThat(subscriber.message().subject()).isEqualTo(ADVISORIES);
        limit("penstock-rate:bytes:2000");
        assertThat(subscriber.message().payload()).isEqualTo(LARGE);
        expectNumbers(subscriber, 100);
    }

    @Test
    void aNewLimitReachesOpenConnectionsAndOnlyTheAccountAndTheOperatorHearOfIt() throws Exception {
        limit();
        TestingWire own = client(account, ADVISORIES);
        TestingWire other = client(neighbour, ">", ADVISORIES);
        TestingWire watcher = kept(operator.dialSystem(broker.port()));
        watcher.send("SUB $SYS.ACCOUNT.*.RATE_LIMITED 1");
        watcher.flush();
        TestingWire publisher = client(account);
        limit(ONE_BYTE_A_SECOND);
        publisher.flush();

        publisher.publish("data", "", LARGE);

        for (TestingWire listener : List.of(own, watcher)) {
            JsonNode advisory = json(listener.message());
            assertThat(advisory.get("type").asText()).isEqualTo("io.penstock.server.advisory.v1.rate_limited");
            assertThat(advisory.get("account").asText()).isEqualTo(account.publicKey());
            assertThat(advisory.get("scope").asText()).isEqualTo("account");
            assertThat(advisory.get("rate").asText()).isEqualTo("bytes");
            assertThat(advisory.get("limit").asLong()).isEqualTo(1);
            assertThat(advisory.get("client").fieldNames()).toIterable().containsExactly("id", "user");
        }
        assertThat(other.isQuiet()).isTrue();
    }

    @Test
    void anAccountAboveItsRateHoldsUpNeitherOthersNorManagementNorItsOwnAcks() throws Exception {
        limit(ONE_BYTE_A_SECOND);
        TestingWire subscriber = client(account, "data", "$JS.ACK.>", ADVISORIES);
        client(account).publish("data", "", LARGE);
        assertThat(subscriber.message().subject()).isEqualTo(ADVISORIES);

        TestingWire other = client(neighbour, "data");
        other.publish("data", "", LARGE);
        assertThat(other.message().payload()).isEqualTo(LARGE);
        management().publish("data", "", LARGE + "m");
        assertThat(subscriber.message().payload()).isEqualTo(LARGE + "m");
        client(account).publish("$JS.ACK.S.C.1.1.1.1.0", "", "+ACK");
        assertThat(subscriber.message().payload()).isEqualTo("+ACK");
    }

    @Test
    void aUsersRateCoversItsNewConnectionsAndSparesOtherUsers() throws Exception {
        limit();
        TestingWire subscriber = client(account, "data", ADVISORIES);
        NKeyPair user = pair(KeyType.USER);
        dial(account, user, ONE_BYTE_A_SECOND).publish("data", "", LARGE);
        assertThat(json(subscriber.message()).get("scope").asText()).isEqualTo("user");

        TestingWire second = dial(account, user, ONE_BYTE_A_SECOND);
        second.send("PING\r\nPUB data 1\r\n1");
        assertThat(second.next()).isEqualTo("PONG");
        client(account).publish("data", "", "another user");

        assertThat(subscriber.message().payload()).isEqualTo("another user");
        assertThat(subscriber.isQuiet()).isTrue();
    }

    @Test
    void aMappingDoesNotHideAnApiCall() throws Exception {
        limit("penstock-rate:api_calls:1");
        TestingWire subscriber = client(account, ADVISORIES);

        client(account).send("PUB alias 0\r\n\r\n".repeat(200) + "PING");

        assertThat(json(subscriber.message()).get("rate").asText()).isEqualTo("api_calls");
    }

    @Test
    void connectsAreDelayedAndThenRefusedWithTheReason() throws Exception {
        limit("penstock-rate:connects:1");
        NKeyPair user = pair(KeyType.USER);
        List<TestingWire> clients = new ArrayList<>();
        for (int i = 0; i < 30; i++) {
            clients.add(dial(account, user));
            clients.getLast().send("PING");
        }
        management();
        client(neighbour);

        List<String> answers = new ArrayList<>();
        for (TestingWire client : clients) {
            answers.add(client.next());
        }
        String refusal = "-ERR 'Connect Rate Exceeded: account allows 1 connects a second'";
        assertThat(answers).containsOnly("PONG", refusal);
        assertThat(stats().delays()).containsOnlyKeys(Rate.CONNECTS);
        assertThat(stats().refusedConnects())
                .isEqualTo(answers.stream().filter(refusal::equals).count());
        assertThat(broker.broker().stats().authenticationErrors()).isZero();
    }

    @Test
    void aTokenWithAnUnreadableRateIsRefused() throws Exception {
        assertThat(push("penstock-rate:bytes:10mb")).contains("penstock-rate:bytes needs a whole number");
        limit();

        assertThat(dial(account, pair(KeyType.USER), "penstock-rate:messages:0").next())
                .isEqualTo("-ERR 'Authorization Violation'");
    }
}
