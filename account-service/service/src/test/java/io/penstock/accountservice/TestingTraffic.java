package io.penstock.accountservice;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.nats.client.Connection;
import io.nats.client.ErrorListener;
import io.nats.client.Nats;
import io.nats.client.Options;
import io.penstock.accountservice.TestingControlPlane.Answer;
import java.io.IOException;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Queue;
import java.util.UUID;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.locks.ReentrantLock;

/**
 * Issues credentials at the replicas in turn and connects with each, until it is closed. Every fourth round makes a new
 * account. One client stays connected all the time. Nothing is tried twice.
 */
@SuppressWarnings("try")
final class TestingTraffic implements AutoCloseable {
    private static final Duration PATIENCE = Duration.ofSeconds(30);

    private final String nodeUrl;
    private final Connection steady;
    private final AtomicInteger rounds = new AtomicInteger();
    private final Queue<String> failures = new ConcurrentLinkedQueue<>();
    private final ScheduledExecutorService timer = Executors.newSingleThreadScheduledExecutor();

    /** Fair, so that the test gets its turn between two rounds. */
    private final ReentrantLock turn = new ReentrantLock(true);

    private List<TestingControlPlane> replicas;
    private String account;

    TestingTraffic(String nodeUrl, String creds, List<TestingControlPlane> replicas)
            throws IOException, InterruptedException {
        this.nodeUrl = nodeUrl;
        this.replicas = replicas;
        this.steady = connect(nodeUrl, creds);
        var _ = timer.scheduleWithFixedDelay(this::round, 0, 700, TimeUnit.MILLISECONDS);
    }

    static Connection connect(String url, String creds) throws IOException, InterruptedException {
        return Nats.connect(Options.builder()
                .server(url)
                .authHandler(Nats.staticCredentials(creds.getBytes(UTF_8)))
                .noReconnect()
                .connectionTimeout(PATIENCE)
                .errorListener(new ErrorListener() {})
                .build());
    }

    /** Makes an account with the group {@code all}, and waits until the node has it. */
    static String newAccount(TestingControlPlane replica) {
        String id = "acc_" + UUID.randomUUID();
        assertThat(replica.put("/accounts/" + id, Wishes.account(1, "acme", "active"))
                        .status())
                .isEqualTo(201);
        assertThat(replica.put(group(id), Wishes.group("all", List.of(), List.of()))
                        .status())
                .isEqualTo(200);
        await().atMost(PATIENCE)
                .pollDelay(Duration.ZERO)
                .until(() -> replica.get("/accounts/" + id).text("sync_state").equals("synced"));
        return id;
    }

    static Answer issue(TestingControlPlane replica, String account) {
        Answer issued = replica.post(group(account) + "/issue", Wishes.issue("iss_" + UUID.randomUUID(), "app", null));
        assertThat(issued.status()).as(issued.text("detail")).isEqualTo(201);
        return issued;
    }

    private static String group(String account) {
        return "/accounts/" + account + "/signing-key-groups/all";
    }

    /** Does what a load balancer does before and after a replica's restart. */
    void use(List<TestingControlPlane> serving) {
        turn.lock();
        try {
            replicas = serving;
        } finally {
            turn.unlock();
        }
    }

    /** Waits for four more rounds, and demands that none has ever failed. Returns the number of rounds so far. */
    int assertUnbroken() {
        int before = rounds.get();
        await().atMost(TestingInstallation.LIMIT).until(() -> rounds.get() >= before + 4 || !failures.isEmpty());
        assertThat(failures).isEmpty();
        return rounds.get();
    }

    private void round() {
        turn.lock();
        try {
            int round = rounds.get();
            if (round % 4 == 0) {
                account = newAccount(replicas.get(round / 4 % replicas.size()));
            }
            try (Connection client = connect(
                    nodeUrl,
                    issue(replicas.get(round % replicas.size()), account).text("creds"))) {
                client.flush(PATIENCE);
            }
            steady.flush(PATIENCE);
            rounds.incrementAndGet();
        } catch (IOException | InterruptedException | TimeoutException | RuntimeException | AssertionError e) {
            failures.add(Instant.now() + " " + e);
        } finally {
            turn.unlock();
        }
    }

    @Override
    public void close() {
        timer.close();
        try {
            steady.close();
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }
}
