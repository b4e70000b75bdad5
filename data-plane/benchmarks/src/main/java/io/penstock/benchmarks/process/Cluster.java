package io.penstock.benchmarks.process;

import static io.penstock.testkit.ServerProcess.freePort;

import io.penstock.benchmarks.client.Api;
import io.penstock.benchmarks.client.ApiConnection;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.locks.LockSupport;
import java.util.stream.Stream;

/** One node alone, or several in as many zones, made by configuration files. */
public final class Cluster implements AutoCloseable {
    private static final long FORM_SECONDS = 60;
    private static final long POLL_NANOS = 20_000_000L;

    private final Path folder;
    private final List<Node> nodes = new ArrayList<>();

    /** Writes the configuration of one node. */
    interface Layout {
        Node configure(Path folder, int index) throws IOException;
    }

    private Cluster(Path folder) {
        this.folder = folder;
    }

    /** Starts three nodes with this in their jetstream block, and waits until a stream can be made. */
    public static Cluster start(Path executable, String jetStream) throws IOException, InterruptedException {
        return start(executable, 3, new Node.Settings(jetStream, "", Map.of()));
    }

    public static Cluster start(Path executable, int size, Node.Settings settings)
            throws IOException, InterruptedException {
        List<Integer> routes = Stream.generate(() -> freePort()).limit(size).toList();
        return start(size, (folder, index) -> {
            Node node = new Node(executable, folder, "n" + (index + 1), settings);
            if (size == 1) {
                node.configureAlone();
            } else {
                node.configure(routes.get(index), routes);
            }
            return node;
        });
    }

    static Cluster start(int size, Layout layout) throws IOException, InterruptedException {
        Cluster cluster = new Cluster(Files.createTempDirectory("penstock-bench-"));
        // Who interrupts a measurement leaves nothing behind.
        Runtime.getRuntime().addShutdownHook(new Thread(cluster::abandon));
        try {
            for (int i = 0; i < size; i++) {
                Node node = layout.configure(cluster.folder, i);
                cluster.nodes.add(node);
                node.start();
            }
            cluster.awaitHealthy(cluster.nodes, FORM_SECONDS);
            if (size > 1) {
                cluster.awaitStreams();
            }
            return cluster;
        } catch (IOException | InterruptedException | RuntimeException e) {
            cluster.close();
            throw e;
        }
    }

    /** A cluster that has just formed may not have its groups yet. */
    private void awaitStreams() throws IOException, InterruptedException {
        long until = System.nanoTime() + FORM_SECONDS * 1_000_000_000L;
        try (ApiConnection connection = ApiConnection.open(nodes.getFirst().port())) {
            Api api = new Api(connection);
            while (true) {
                try {
                    String leader =
                            api.create(Api.stream("probe", "probe").put("num_replicas", Math.min(3, nodes.size())));
                    api.ask("STREAM.DELETE.probe", new byte[0]);
                    System.err.println(nodes.size() + " nodes, the first stream is led by " + leader);
                    return;
                } catch (IOException e) {
                    if (System.nanoTime() > until) {
                        throw e;
                    }
                    LockSupport.parkNanos(10 * POLL_NANOS);
                }
            }
        }
    }

    /** Waits until these say that they are ready; the time it took, in nanoseconds. */
    public long awaitHealthy(List<Node> which, long limitSeconds) throws IOException {
        long begin = System.nanoTime();
        for (Node node : which) {
            while (!node.healthy()) {
                if (System.nanoTime() - begin > limitSeconds * 1_000_000_000L) {
                    // A peer that has ended is the likely cause, and its check throws with its own log.
                    for (Node peer : which) {
                        peer.healthy();
                    }
                    throw new IOException(node.name() + " is not ready after " + limitSeconds + " s; its log is "
                            + Files.readAllLines(node.log()).stream()
                                    .skip(Math.max(
                                            0, Files.readAllLines(node.log()).size() - 20L))
                                    .toList());
                }
                LockSupport.parkNanos(POLL_NANOS);
            }
        }
        return System.nanoTime() - begin;
    }

    public List<Node> nodes() {
        return nodes;
    }

    public Node node(String name) throws IOException {
        return nodes.stream()
                .filter(n -> n.name().equals(name))
                .findFirst()
                .orElseThrow(() -> new IOException("no node is called '" + name + "'"));
    }

    /** CPU time of all nodes. */
    public long cpuNanos() throws IOException {
        long sum = 0;
        for (Node node : nodes) {
            sum += Proc.cpuNanos(node.pid());
        }
        return sum;
    }

    private void abandon() {
        try {
            close();
        } catch (IOException e) {
            System.err.println(folder + " is left behind: " + e.getMessage());
        }
    }

    @Override
    public synchronized void close() throws IOException {
        nodes.forEach(n -> n.stop(true));
        if (Files.exists(folder)) {
            ServerProcess.deleteAll(folder);
        }
    }
}
