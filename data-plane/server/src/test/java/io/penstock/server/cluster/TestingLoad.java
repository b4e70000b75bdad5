package io.penstock.server.cluster;

import io.nats.client.Connection;
import io.nats.client.JetStreamApiException;
import io.nats.client.Nats;
import io.nats.client.ObjectStore;
import io.nats.client.ObjectStoreOptions;
import io.nats.client.Options;
import io.penstock.server.TestingNodeProcess;
import io.penstock.server.TestingProcessCluster;
import java.io.IOException;
import java.net.SocketTimeoutException;
import java.security.NoSuchAlgorithmException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Queue;
import java.util.Random;
import java.util.concurrent.Callable;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;

/** Clients of account A that work beside the test, each on a thread of its own. */
final class TestingLoad implements AutoCloseable {
    /** The answers to publishes: a body, or the first line of a status. */
    final Queue<String> answers = new ConcurrentLinkedQueue<>();

    /** The objects whose put was completed. */
    final Queue<String> objects = new ConcurrentLinkedQueue<>();

    private final ExecutorService threads = Executors.newCachedThreadPool();
    private final List<Future<Void>> clients = new ArrayList<>();
    private final CountDownLatch end = new CountDownLatch(1);

    static Connection connect(TestingNodeProcess node) throws IOException, InterruptedException {
        return Nats.connect(Options.builder()
                .server("nats://127.0.0.1:" + node.port("nats"))
                .userInfo("a", "a")
                .connectionTimeout(TestingProcessCluster.PATIENCE)
                .reconnectWait(Duration.ofMillis(100))
                .build());
    }

    /** A request that was lost with a node is given up after seconds. */
    private static ObjectStore store(Connection connection, String bucket) throws IOException {
        return connection.objectStore(
                bucket,
                ObjectStoreOptions.builder()
                        .jsRequestTimeout(Duration.ofSeconds(3))
                        .build());
    }

    /** What an object of this name holds: several chunks. */
    static byte[] content(String name) {
        byte[] bytes = new byte[1 << 20];
        new Random(name.hashCode()).nextBytes(bytes);
        return bytes;
    }

    /** Publishes up to 200 messages a second through a node, until {@link #finish}. */
    void publish(TestingNodeProcess node, String subject) {
        start(() -> {
            try (TestingNodeProcess.Client client = node.connect(",\"user\":\"a\",\"pass\":\"a\"")) {
                while (!end.await(5, TimeUnit.MILLISECONDS)) {
                    answers.add(client.request(subject, "x"));
                }
            } catch (SocketTimeoutException e) {
                // A leader change leaves a publish unanswered. The test decides whether there was one.
                answers.add("no answer");
            }
            return null;
        });
    }

    /** Puts so many objects through a node, or the next one when that goes; a put that fails is followed by another. */
    void put(TestingNodeProcess node, String bucket, String prefix, int count)
            throws IOException, InterruptedException {
        Connection connection = connect(node);
        start(() -> {
            try {
                for (int attempt = 0, done = 0;
                        done < count && !Thread.currentThread().isInterrupted();
                        attempt++) {
                    done += put(connection, bucket, prefix + "-" + attempt) ? 1 : 0;
                }
            } finally {
                connection.close();
            }
            return null;
        });
    }

    private boolean put(Connection connection, String bucket, String name) throws NoSuchAlgorithmException {
        try {
            store(connection, bucket).put(name, content(name));
            return objects.add(name);
        } catch (IOException | JetStreamApiException e) {
            return false;
        }
    }

    private void start(Callable<Void> client) {
        clients.add(threads.submit(client));
    }

    /** Ends publishing and waits for all clients. */
    void finish() throws InterruptedException, ExecutionException, TimeoutException {
        end.countDown();
        for (Future<Void> client : clients) {
            client.get(TestingProcessCluster.PATIENCE.toSeconds(), TimeUnit.SECONDS);
        }
    }

    @Override
    public void close() {
        end.countDown();
        threads.shutdownNow();
    }
}
