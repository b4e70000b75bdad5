package io.penstock.broker.node;

import static io.penstock.broker.testing.TestingOperator.dial;
import static io.penstock.broker.testing.TestingOperator.pair;
import static io.penstock.broker.testing.TestingOperator.user;
import static org.assertj.core.api.Assertions.assertThat;

import io.penstock.broker.resolver.ResolverConfig;
import io.penstock.broker.testing.TestingBroker;
import io.penstock.broker.testing.TestingOperator;
import io.penstock.broker.testing.TestingSide;
import io.penstock.broker.testing.TestingWire;
import io.penstock.claims.AccountClaims;
import io.penstock.claims.AccountClaimsBuilder;
import io.penstock.claims.Export;
import io.penstock.claims.Import;
import io.penstock.claims.KeyType;
import io.penstock.claims.NKeyPair;
import io.penstock.claims.Permissions;
import io.penstock.claims.ShareKind;
import io.penstock.claims.UserLimits;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Queue members that may not receive a subject, on four nodes. Messages are published on the first. */
class QueueDenialTest {
    private static final int MESSAGES = 200;
    private static final NKeyPair ACCOUNT = pair(KeyType.ACCOUNT);
    private static final NKeyPair IMPORTER = pair(KeyType.ACCOUNT);
    private static final TestingOperator OPERATOR = new TestingOperator();
    private static final List<TestingBroker> NODES = new ArrayList<>();

    @TempDir
    static Path folder;

    private final NKeyPair user = pair(KeyType.USER);
    private final List<TestingWire> wires = new ArrayList<>();

    @BeforeAll
    static void start() throws Exception {
        OPERATOR.preload(
                        ACCOUNT,
                        AccountClaims.builder(ACCOUNT.publicKey(), "a")
                                .exports(List.of(Export.of("out", "out.>", ShareKind.STREAM)))
                                .build())
                .preload(IMPORTER, importerClaims().build());
        for (int i = 0; i < 4; i++) {
            ResolverConfig resolver = ResolverConfig.full(folder.resolve("n" + i));
            NODES.add(TestingBroker.node(OPERATOR.config(resolver), "n" + i, NODES.toArray(TestingBroker[]::new)));
        }
    }

    private static AccountClaimsBuilder importerClaims() {
        Import renamed = new Import("in", "out.>", ACCOUNT.publicKey(), "", "", "in.>", ShareKind.STREAM, false, false);
        return AccountClaims.builder(IMPORTER.publicKey(), "b").imports(List.of(renamed));
    }

    @AfterAll
    static void stop() {
        NODES.forEach(TestingBroker::close);
    }

    @AfterEach
    void disconnect() throws IOException {
        for (TestingWire wire : wires) {
            wire.close();
        }
    }

    @Test
    void theOnlyMemberThatMayReceiveGetsEveryMessageAndNobodyGetsOneTwice() throws Exception {
        subscriber(1, ACCOUNT, "jobs.> w", "jobs.secret");
        subscriber(2, ACCOUNT, "jobs.> w", "jobs.secret");
        TestingWire allowed = subscriber(3, ACCOUNT, "jobs.> w");
        TestingWire plain = subscriber(3, ACCOUNT, "jobs.*");
        TestingWire otherGroup = subscriber(3, ACCOUNT, "jobs.secret other");
        awaitInterest("jobs.", 5);

        publish("jobs.secret");

        for (TestingWire receiver : List.of(allowed, plain, otherGroup)) {
            assertThat(receive(receiver)).hasSize(MESSAGES);
        }
        assertThat(wires).allMatch(QueueDenialTest::isQuiet);
    }

    @Test
    void aMessageThatNobodyMayReceiveVisitsEachNodeOnce() throws Exception {
        for (int node = 1; node <= 3; node++) {
            subscriber(node, ACCOUNT, "void.> w", "void.secret");
        }
        awaitInterest("void.", 3);
        long before = routedBytes();
        int size = 100_000;

        TestingWire publisher = subscriber(0, ACCOUNT, "unused");
        publisher.publish("void.secret", "", "x".repeat(size));

        TestingSide.await(() -> routedBytes() - before >= 3L * size);
        assertThat(wires).allMatch(QueueDenialTest::isQuiet);
        assertThat((routedBytes() - before) / size).isEqualTo(3);
    }

    @Test
    void aDenialNamesTheSubjectAsTheImporterSeesIt() throws Exception {
        subscriber(1, IMPORTER, "in.a.> w", "in.a.secret");
        TestingWire allowed = subscriber(2, IMPORTER, "in.a.> w");
        awaitInterest("out.a.", 2);

        publish("out.a.secret");

        assertThat(receive(allowed)).hasSize(MESSAGES);
        assertThat(wires).allMatch(QueueDenialTest::isQuiet);
    }

    @Test
    void aNewDenialReachesWhatIsImported() throws Exception {
        TestingWire importer = subscriber(0, IMPORTER, "in.b.>");
        TestingWire publisher = subscriber(0, ACCOUNT, "unused");
        publisher.publish("out.b.secret", "", "before");
        assertThat(importer.message().payload()).isEqualTo("before");
        Permissions denial =
                new Permissions(Permissions.Rules.NONE, new Permissions.Rules(List.of(), List.of("in.b.secret")), null);
        try (TestingWire system = OPERATOR.dialSystem(NODES.getFirst().port())) {
            AccountClaims claims = importerClaims().defaultPermissions(denial).build();
            system.request(
                    "$SYS.REQ.CLAIMS.UPDATE",
                    OPERATOR.sign(claims, Instant.now().getEpochSecond() + 1));
        }
        TestingSide.await(() -> NODES.getFirst().broker().accounts().find(IMPORTER.publicKey()).connections().stream()
                .noneMatch(connection -> connection.permissions().canSubscribe("in.b.secret", null)));
        importer.flush();

        publisher.publish("out.b.secret", "", "after");
        publisher.publish("out.b.open", "", "open");

        assertThat(importer.message().payload()).isEqualTo("open");
    }

    private TestingWire subscriber(int node, NKeyPair account, String subscription, String... denied) throws Exception {
        Permissions permissions =
                new Permissions(Permissions.Rules.NONE, new Permissions.Rules(List.of(), List.of(denied)), null);
        String jwt = user(user, account, null, UserLimits.UNLIMITED.withPermissions(permissions));
        TestingWire wire = dial(NODES.get(node).port(), jwt, user);
        wires.add(wire);
        wire.send("SUB " + subscription + " 1");
        wire.flush();
        return wire;
    }

    /** Until every node knows of the subscriptions on all the others. */
    private static void awaitInterest(String prefix, int subscriptions) throws Exception {
        TestingSide.await(() -> NODES.stream()
                        .flatMap(node -> node.broker().routes(true).stream())
                        .flatMap(route -> route.interest().stream())
                        .filter(told -> told.pattern().startsWith(prefix))
                        .count()
                == (long) subscriptions * (NODES.size() - 1));
    }

    private static long routedBytes() {
        return NODES.stream()
                .flatMap(node -> node.broker().routes(false).stream())
                .mapToLong(route -> route.inBytes())
                .sum();
    }

    private void publish(String subject) throws Exception {
        TestingWire publisher = subscriber(0, ACCOUNT, "unused");
        for (int i = 0; i < MESSAGES; i++) {
            publisher.publish(subject, "", Integer.toString(i));
        }
    }

    private static Set<String> receive(TestingWire wire) throws IOException {
        Set<String> payloads = new TreeSet<>();
        for (int i = 0; i < MESSAGES; i++) {
            payloads.add(wire.message().payload());
        }
        return payloads;
    }

    private static boolean isQuiet(TestingWire wire) {
        try {
            return wire.isQuiet();
        } catch (IOException e) {
            throw new AssertionError(e);
        }
    }
}
