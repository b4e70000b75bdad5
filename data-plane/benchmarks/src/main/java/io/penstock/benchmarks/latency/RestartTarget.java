package io.penstock.benchmarks.latency;

import io.penstock.benchmarks.client.Api;
import io.penstock.benchmarks.client.ApiConnection;
import io.penstock.benchmarks.process.Cluster;
import io.penstock.benchmarks.process.Node;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.FutureTask;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;

/**
 * Three nodes that are restarted in turn, and a client that survives it. The client moves to the next node when its own
 * stops, repeats publishes under their message id, and pulls again when deliveries stop.
 */
final class RestartTarget implements Target {
    private static final int PULL_MESSAGES = 250;
    private static final long CHECK_NANOS = TimeUnit.MILLISECONDS.toNanos(10);

    /** The wait after a refusal, as in the Go client. */
    private static final long RETRY_NANOS = TimeUnit.MILLISECONDS.toNanos(250);

    /** The wait for a publish's answer, and the consumer's {@code ack_wait}. */
    private static final long TIMEOUT_NANOS = TimeUnit.SECONDS.toNanos(2);

    /** A node that is not ready this long after its start fails the phase. */
    private static final long READY_SECONDS = 120;

    /** More would not fit into the client's heap. */
    private static final int MAX_UNACKNOWLEDGED_MESSAGES = 200_000;

    private record Pending(byte[] body, long repeatAt) {}

    private final Cluster cluster;
    private final Events events;
    private final Map<Long, Pending> unacknowledged = new ConcurrentSkipListMap<>();
    private volatile ApiConnection connection;
    private volatile long lastDelivery;
    private volatile long lastReady = System.nanoTime();
    private volatile boolean closed;
    private long published;
    private int connects;

    private RestartTarget(Cluster cluster, Events events) {
        this.cluster = cluster;
        this.events = events;
    }

    /**
     * Runs one phase on fresh nodes. Each node gets a third of it to stop and be ready again. A slower one delays the next,
     * and the load goes on until the last is ready.
     */
    static OpenLoop.Result measure(Path executable, String jetStream, Phase phase)
            throws IOException, InterruptedException {
        OpenLoop loop = new OpenLoop();
        try (RestartTarget target = new RestartTarget(Cluster.start(executable, jetStream), loop)) {
            target.begin();
            FutureTask<Long> restarts = new FutureTask<>(() -> target.restartAll(phase));
            Thread.ofPlatform().name("restarts").daemon().start(restarts);
            OpenLoop.Result result;
            long restartNanos;
            try {
                // A sender that is late must still send what was due during the restarts.
                result = loop.run(target, phase, end -> !restarts.isDone() || target.lastReady - end > 0);
            } finally {
                // Otherwise a node could be started after the cluster is closed.
                restartNanos = restarts.get();
            }
            System.err.printf(
                    "the restarts took %.1f s together, in %d s of load; the percentiles are of the slowest %,d messages%n",
                    restartNanos / 1e9,
                    result.bySecond().size(),
                    result.latencies().getTotalCount());
            return result;
        } catch (ExecutionException e) {
            throw new IOException("a restart failed: " + e.getCause().getMessage(), e);
        }
    }

    private void begin() throws IOException, InterruptedException {
        try (ApiConnection setUp = ApiConnection.open(cluster.nodes().getFirst().port())) {
            Api api = new Api(setUp);
            api.create(Api.stream("L", "load"));
            api.require("CONSUMER.CREATE.L.C", """
                    {"stream_name":"L","config":{"durable_name":"C","ack_policy":"explicit","ack_wait":%d}}\
                    """.formatted(TIMEOUT_NANOS));
        }
        connect();
        Thread.ofPlatform().name("retries").daemon().start(this::retry);
    }

    /** Returns the sum of the times from stop to ready, in nanoseconds. */
    private long restartAll(Phase phase) throws IOException {
        long sum = 0;
        long due = System.nanoTime() + TimeUnit.SECONDS.toNanos(1);
        for (Node node : cluster.nodes()) {
            while (due - System.nanoTime() > 0) {
                LockSupport.parkNanos(due - System.nanoTime());
            }
            long begin = System.nanoTime();
            node.stop(false);
            long stopNanos = System.nanoTime() - begin;
            node.start();
            long startNanos = cluster.awaitHealthy(cluster.nodes(), READY_SECONDS);
            lastReady = System.nanoTime();
            sum += lastReady - begin;
            System.err.printf(
                    "%s stopped in %.1f s and is ready after %.1f s%n", node.name(), stopNanos / 1e9, startNanos / 1e9);
            due += TimeUnit.SECONDS.toNanos(phase.seconds()) / cluster.nodes().size();
        }
        return sum;
    }

    private void connect() throws IOException {
        List<Node> nodes = cluster.nodes();
        ApiConnection next =
                ApiConnection.open(nodes.get(connects++ % nodes.size()).port());
        long[] received = {0};
        next.listen(inbox(), (int status, String reply, ByteBuffer body) -> {
            if (status == 0) {
                lastDelivery = System.nanoTime();
                events.delivered(body);
                next.send("PUB " + reply + " 4\r\n+ACK\r\n" + (++received[0] % PULL_MESSAGES == 0 ? pull() : ""));
            }
        });
        connection = next;
        pullAgain();
    }

    private String inbox() {
        return "deliveries." + connects;
    }

    private String pull() {
        return "PUB $JS.API.CONSUMER.MSG.NEXT.L.C " + inbox() + " 13\r\n{\"batch\":" + PULL_MESSAGES + "}\r\n";
    }

    private void pullAgain() throws IOException {
        lastDelivery = System.nanoTime();
        connection.send(pull() + pull());
    }

    private void retry() {
        while (!closed) {
            LockSupport.parkNanos(CHECK_NANOS);
            try {
                if (connection.isLost()) {
                    connection.close();
                    connect();
                } else if (System.nanoTime() - lastDelivery > RETRY_NANOS) {
                    pullAgain();
                }
            } catch (IOException e) {
                // The next check tries another node.
                continue;
            }
            long now = System.nanoTime();
            unacknowledged.forEach((id, pending) -> {
                if (now - pending.repeatAt() > 0) {
                    repeatAfter(id, TIMEOUT_NANOS);
                    send(id, pending.body());
                }
            });
        }
    }

    @Override
    public void publish(byte[] body) throws IOException {
        if (unacknowledged.size() >= MAX_UNACKNOWLEDGED_MESSAGES) {
            throw new IOException(
                    MAX_UNACKNOWLEDGED_MESSAGES + " publishes are unacknowledged in a restart; lower --cold-rate");
        }
        unacknowledged.put(++published, new Pending(body.clone(), System.nanoTime() + TIMEOUT_NANOS));
        send(published, body);
    }

    private void send(long id, byte[] body) {
        try {
            connection.request("load", "Nats-Msg-Id: " + id, body, (status, answer) -> {
                if (answer == null) {
                    repeatAfter(id, 0);
                } else if (status != 0 || new String(answer, StandardCharsets.UTF_8).contains("\"error\"")) {
                    repeatAfter(id, RETRY_NANOS);
                } else if (unacknowledged.remove(id) != null) {
                    events.acknowledged();
                }
            });
        } catch (IOException e) {
            repeatAfter(id, 0);
        }
    }

    private void repeatAfter(long id, long nanos) {
        unacknowledged.computeIfPresent(id, (_, pending) -> new Pending(pending.body(), System.nanoTime() + nanos));
    }

    /** Each publish is sent at once. */
    @Override
    public void flush() {}

    /** The processes change, so their usage is not measured. */
    @Override
    public List<Long> pids() {
        return List.of();
    }

    @Override
    public void close() throws IOException {
        try (cluster;
                ApiConnection _ = connection) {
            closed = true;
        }
    }
}
