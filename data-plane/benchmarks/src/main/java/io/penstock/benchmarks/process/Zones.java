package io.penstock.benchmarks.process;

import static io.penstock.testkit.ServerProcess.freePort;

import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/** Three nodes that sync every write, and reach each other only through {@link DelayedLink}s. */
public final class Zones implements AutoCloseable {
    private static final int NODES = 3;
    private static final String RELAY_HOST = "127.0.0.2";

    private final List<DelayedLink> routes = new ArrayList<>();
    private final List<DelayedLink> peerLinks = new ArrayList<>();
    private final Cluster cluster;

    /** @param penstock whether the executable is Penstock, whose nodes have peer links beside their routes */
    public Zones(Path executable, boolean penstock) throws IOException, InterruptedException {
        for (int i = 0; i < NODES; i++) {
            routes.add(new DelayedLink(freePort(), DelayedLink.BETWEEN_ZONES));
            int port = freePort();
            peerLinks.add(new DelayedLink(
                    new ServerSocket(port, 0, InetAddress.ofLiteral(RELAY_HOST)), port, DelayedLink.BETWEEN_ZONES));
        }
        cluster = Cluster.start(NODES, (folder, index) -> configure(executable, penstock, folder, index));
    }

    /** A node announces the peer address that it listens on, so the others resolve that name to the relay. */
    private Node configure(Path executable, boolean penstock, Path folder, int index) throws IOException {
        Path hosts = Files.write(
                folder.resolve(index + ".hosts"),
                IntStream.range(0, NODES)
                        .mapToObj(i -> (i == index ? "127.0.0.1 localhost" : RELAY_HOST) + " zone" + i + ".test")
                        .toList());
        String options = System.getenv().getOrDefault("PENSTOCK_JAVA_OPTS", "") + " -Djdk.net.hosts.file=" + hosts;
        Node node = new Node(
                executable,
                folder,
                "n" + (index + 1),
                new Node.Settings("sync_interval: always", "", Map.of("PENSTOCK_JAVA_OPTS", options)));
        DelayedLink own = routes.get(index);
        node.configure(
                own.target(),
                routes.stream()
                        .map(route -> route == own ? route.target() : route.port())
                        .toList(),
                "advertise: \"127.0.0.1:%d\"".formatted(own.port())
                        + (penstock
                                ? ", peer_listen: \"zone%d.test:%d\""
                                        .formatted(index, peerLinks.get(index).port())
                                : ""));
        return node;
    }

    public Cluster cluster() {
        return cluster;
    }

    /** The bytes that have passed between the zones. */
    public long carried() {
        return Stream.concat(routes.stream(), peerLinks.stream())
                .mapToLong(DelayedLink::carried)
                .sum();
    }

    @Override
    public void close() throws IOException {
        cluster.close();
        for (int i = 0; i < NODES; i++) {
            routes.get(i).close();
            peerLinks.get(i).close();
        }
    }
}
