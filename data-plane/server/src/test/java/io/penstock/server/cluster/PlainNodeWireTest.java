package io.penstock.server.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import io.penstock.server.TestingNodeProcess;
import io.penstock.server.TestingNodeProcess.Client;
import io.penstock.testkit.FreePorts;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Collectors;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A cluster in which one of the nodes that the routes name has no JetStream. */
@Tag("wire")
class PlainNodeWireTest {
    private static final int PLAIN = 3;

    @TempDir
    private Path directory;

    private final List<Integer> routes = FreePorts.take(4);
    private final List<TestingNodeProcess> nodes = new ArrayList<>();

    @AfterEach
    void stop() {
        TestingNodeProcess.closeAll(nodes);
    }

    private void start(int node) throws IOException {
        Path home = Files.createDirectories(directory.resolve("n" + node));
        Path file = home.resolve("node.conf");
        String others = routes.stream()
                .filter(port -> !port.equals(routes.get(node)))
                .map(port -> "\"nats-route://127.0.0.1:" + port + "\"")
                .collect(Collectors.joining(", "));
        String jetStream = node == PLAIN ? "" : "jetstream { store_dir: \"" + home + "\", max_file: 1G }";
        Files.writeString(file, """
                server_name: n%d
                listen: "127.0.0.1:-1"
                http: "127.0.0.1:-1"
                cluster { name: C, listen: "127.0.0.1:%d", routes: [%s] }
                %s
                """.formatted(node, routes.get(node), others, jetStream));
        nodes.add(TestingNodeProcess.start(home, "-c", file.toString()));
    }

    @Test
    void theOthersFormTheClusterAndStreamsWorkThroughEveryNode() throws Exception {
        for (int node = 0; node <= PLAIN; node++) {
            start(node);
        }
        nodes.forEach(TestingNodeProcess::awaitReady);
        assertThat(nodes.getFirst().json("jsz").at("/meta_cluster/cluster_size").asInt())
                .isEqualTo(3);

        String config = "{\"name\":\"S\",\"subjects\":[\"s\"],\"num_replicas\":3}";
        assertAnswer(PLAIN, "$JS.API.STREAM.CREATE.S", config, "\"replicas\":[");
        assertAnswer(PLAIN, "s", "through the plain node", "\"stream\":\"S\",\"seq\"");
        assertAnswer(0, "s", "through a node with JetStream", "\"stream\":\"S\",\"seq\"");
    }

    private void assertAnswer(int node, String subject, String body, String expected) throws IOException {
        try (Client client = nodes.get(node).connect("")) {
            assertThat(client.request(subject, body)).contains(expected);
        }
    }
}
