package io.penstock.server.account;

import static org.assertj.core.api.Assertions.assertThat;

import io.nats.client.Message;
import io.nats.client.Subscription;
import io.penstock.claims.KeyType;
import io.penstock.server.TestingClient;
import io.penstock.server.TestingIdentities;
import io.penstock.server.TestingProcessCluster;
import io.penstock.testkit.WireRow;
import io.penstock.testkit.WireRunner;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicLong;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * Clients in an account with the Free plan's claims, on three nodes. {@code -Dreads.rounds} sets the rounds of put and get
 * through each node.
 */
@Tag("wire")
class FreeAccountWireTest {
    private static final int ROUNDS = Integer.getInteger("reads.rounds", 400);
    private static final int CLIENTS_PER_NODE = 8;
    private static final Duration PATIENCE = TestingClient.PATIENCE;

    /** A request that meets a frozen leader may never be answered. */
    private static final Duration ATTEMPT = Duration.ofSeconds(3);

    @TempDir
    private static Path directory;

    @AutoClose
    private static TestingProcessCluster nodes;

    private static TestingIdentities identities;

    private final AtomicLong acknowledgedToAny = new AtomicLong();
    private final AtomicLong completed = new AtomicLong();
    private final AtomicLong oldValues = new AtomicLong();
    private final AtomicLong failedGets = new AtomicLong();
    private final AtomicBoolean disturbing = new AtomicBoolean(true);

    @BeforeAll
    static void form() throws IOException, InterruptedException {
        identities = new TestingIdentities(directory);
        nodes = new TestingProcessCluster(directory, 3, identities, null);
        nodes.configure("max_payload: 8MB");
        nodes.startAll();
        nodes.push(identities.freeAccountJwt(identities.account()));
    }

    private static void stream(String name, String settings) throws Exception {
        stream(name, 1, settings);
    }

    private static void stream(String name, int declared, String settings) throws Exception {
        try (TestingClient client = nodes.connect(0, "a")) {
            client.stream(name, "'num_replicas':" + declared + ",'allow_direct':true" + settings);
        }
        nodes.awaitWhole(0, name, 3);
    }

    private static int leader(String stream) {
        return Integer.parseInt(nodes.awaitLeader(0, stream).substring(1));
    }

    @Test
    void aMessageAboveTheAccountsLimitIsRefusedAndTheClientLivesOn() throws Exception {
        stream("LARGE", "");
        String limit = "x".repeat(1 << 20);
        String row = """
                == sizes
                A> CONNECT {"verbose":false,"jwt":"%s"}
                A> SUB reply 1
                A> PUB LARGE reply 1048577
                A> %sx
                A< -ERR 'Permissions Violation for Publish to "LARGE": Maximum Payload Violation: 1048577 bytes...
                A< MSG reply ...10054...the payload limit is 1048576 bytes...
                A> PUB LARGE reply 1048576
                A> %s
                A< MSG reply ..."seq":1}
                A> PUB LARGE 8388609
                A< -ERR 'Maximum Payload Violation'
                A closes
                """.formatted(identities.bearer(TestingIdentities.pair(KeyType.USER)), limit, limit);

        assertThat(WireRunner.play(WireRow.parse(row).getFirst(), nodes.node(0).port("nats"))
                        .replace(limit, ""))
                .isEmpty();
    }

    @Test
    void theLimitOfSubscriptionsIsWordedSoThatEachLibraryLivesOn() throws IOException {
        String jwt = identities.bearer(TestingIdentities.pair(KeyType.USER));
        String subscriptions = IntStream.rangeClosed(0, 10_000)
                .mapToObj(sid -> "A> SUB many " + sid)
                .collect(Collectors.joining("\n"));
        for (String language : List.of("python3", "go")) {
            String prefix = language.equals("go") ? "" : "Permissions Violation: ";
            String row = """
                == limit
                A> CONNECT {"verbose":false,"lang":"%s","jwt":"%s"}
                %s
                A< -ERR '%smaximum subscriptions exceeded'
                """.formatted(language, jwt, subscriptions, prefix);
            assertThat(WireRunner.play(
                            WireRow.parse(row).getFirst(), nodes.node(0).port("nats")))
                    .isEmpty();
        }
    }

    @Test
    void aGetTellsTheReplicaOfItsClientsPublishOrPurge() throws Exception {
        stream("MARKED", 3, "");
        String get = "$JS.API.DIRECT.GET.MARKED.MARKED";
        for (String write : List.of("MARKED", "$JS.API.STREAM.PURGE.MARKED")) {
            try (TestingClient client = nodes.connect((leader("MARKED") + 1) % 3, "a")) {
                Subscription gets = client.nats().subscribe(get);
                assertThat(client.request(write, null, "", PATIENCE).has("error"))
                        .isFalse();
                client.nats().publish(get, "_INBOX.marked", new byte[0]);
                assertThat(gets.nextMessage(PATIENCE).getHeaders().keySet()).containsExactly("Penstock-Acked");
            }
        }
    }

    @Test
    void anApplicationsSubjectThatLooksLikeAGetIsNotMarked() throws Exception {
        try (TestingClient client = nodes.connect(0, "a")) {
            Subscription requests = client.nats().subscribe("http.>");
            client.nats().publish("http.DIRECT.GET.users", "_INBOX.plain", new byte[0]);
            assertThat(requests.nextMessage(PATIENCE).hasHeaders()).isFalse();
        }
    }

    @Test
    void aBackupWithTheGoClientsDefaultConsumerIsRestored() throws Exception {
        stream("BACK", ",'retention':'interest'");
        String backup = directory.resolve("backup").toString();
        try (TestingClient client = nodes.connect(0, "a")) {
            client.consumer("BACK", "go", "'max_ack_pending':65536,'num_replicas':1");
            nodes.succeed(0, "stream", "backup", "BACK", backup, "--no-progress");
            client.require("STREAM.DELETE.BACK", "");
            nodes.succeed(0, "stream", "restore", backup, "--no-progress");
            client.await("CONSUMER.INFO.BACK.go", "/config/max_ack_pending", 65_536);
        }
    }

    @Test
    void onlyTheLeaderReportsMirrorsAndSourcesInJsz() throws Exception {
        stream("ORIGIN", "");
        stream("MIRROR", ",'mirror':{'name':'ORIGIN'}");
        stream("MERGED", ",'sources':[{'name':'ORIGIN'}]");

        for (int node = 0; node < 3; node++) {
            String name = "n" + node;
            assertThat(nodes.node(node).json("jsz?streams=true").findValue("stream_detail"))
                    .filteredOn(stream -> stream.path("name").asText().matches("MIRROR|MERGED"))
                    .hasSize(2)
                    .allMatch(stream -> (stream.has("mirror") || stream.has("sources"))
                            == stream.at("/cluster/leader").asText().equals(name));
        }
    }

    @ParameterizedTest
    @ValueSource(ints = {1, 3})
    void noGetShowsAnOldValueWhileNodesFreezeAndLeadersChange(int declared) throws Exception {
        String stream = "FAULTS" + declared;
        underLoad(stream, declared, ROUNDS, ATTEMPT, () -> {
            do {
                freeze(stream, (leader(stream) + 1) % 3);
                stepDown(stream);
                freeze(stream, leader(stream));
                awaitRounds(ROUNDS / 4);
            } while (completed.get() < 3L * ROUNDS);
        });

        assertThat(oldValues).hasValue(0);
    }

    @ParameterizedTest
    @ValueSource(ints = {1, 3})
    void noGetFailsInAPlannedChangeOfLeader(int declared) throws Exception {
        String stream = "PLANNED" + declared;
        underLoad(stream, declared, 0, PATIENCE, () -> {
            awaitRounds(100);
            stepDown(stream);
        });

        assertThat(failedGets).hasValue(0);
        assertThat(oldValues).hasValue(0);
    }

    private interface Faults {
        void inject() throws Exception;
    }

    private void underLoad(String stream, int declared, int rounds, Duration timeout, Faults faults) throws Exception {
        stream(stream, declared, ",'max_msgs_per_subject':1");
        try (TestingClient first = nodes.connect(0, "a");
                TestingClient second = nodes.connect(1, "a");
                TestingClient third = nodes.connect(2, "a")) {
            List<CompletableFuture<Void>> running = new ArrayList<>();
            for (TestingClient client : List.of(first, second, third)) {
                AtomicLong acknowledged = declared == 1 ? acknowledgedToAny : new AtomicLong();
                for (int i = 0; i < CLIENTS_PER_NODE; i++) {
                    running.add(CompletableFuture.runAsync(
                            () -> putAndGet(client, acknowledged, stream, rounds / CLIENTS_PER_NODE, timeout),
                            Thread::startVirtualThread));
                }
            }
            try {
                faults.inject();
            } finally {
                disturbing.set(false);
            }
            running.forEach(CompletableFuture::join);
        }
        System.out.printf("%s: %s rounds, %s old values, %s failed gets%n", stream, completed, oldValues, failedGets);
    }

    /** Each get must show at least what was in {@code acknowledged} before it was sent. */
    private void putAndGet(TestingClient client, AtomicLong acknowledged, String stream, int rounds, Duration timeout) {
        for (int done = 0; done < rounds || disturbing.get(); ) {
            long put = client.request(stream, null, "x", timeout).path("seq").asLong();
            long floor = acknowledged.accumulateAndGet(put, Math::max);
            Message got = client.nats()
                    .requestWithTimeout("$JS.API.DIRECT.GET." + stream + "." + stream, new byte[0], timeout)
                    .exceptionally(_ -> null)
                    .join();
            if (got == null || (got.isStatusMessage() && got.getStatus().getCode() != 404)) {
                failedGets.incrementAndGet();
                continue;
            }
            long read =
                    got.isStatusMessage() ? 0 : Long.parseLong(got.getHeaders().getFirst("Nats-Sequence"));
            if (read < floor) {
                oldValues.incrementAndGet();
            }
            if (put > 0) {
                done++;
                completed.incrementAndGet();
            }
        }
    }

    /** Stops a node's process until the others have gone on without it. */
    private void freeze(String stream, int node) throws Exception {
        nodes.node(node).signal("STOP");
        try {
            awaitRounds(200);
        } finally {
            nodes.node(node).signal("CONT");
        }
        nodes.awaitWhole(node, stream, 3);
    }

    private void stepDown(String stream) throws Exception {
        try (TestingClient client = nodes.connect(0, "a")) {
            client.require("STREAM.LEADER.STEPDOWN." + stream, "");
        }
        awaitRounds(200);
    }

    private void awaitRounds(int more) {
        for (long end = completed.get() + more; completed.get() < end; ) {
            long seen = completed.get();
            TestingClient.eventually().until(() -> completed.get() > seen);
        }
    }
}
