package io.penstock.server.store;

import static org.assertj.core.api.Assertions.assertThat;

import io.nats.client.JetStream;
import io.penstock.server.TestingClient;
import io.penstock.server.TestingNodeProcess;
import io.penstock.server.TestingProcessCluster;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

@Tag("wire")
class BatchingWireTest {
    @Test
    void aCleanStopStoresWhatTheLingerHolds(@TempDir Path directory) throws Exception {
        try (TestingProcessCluster nodes = new TestingProcessCluster(directory, 1, null, null)) {
            nodes.jetStream("linger: \"50ms\"");
            nodes.start(0, false);
            try (TestingNodeProcess.Client client = nodes.node(0).connect("")) {
                client.request("$JS.API.STREAM.CREATE.S", "{\"name\":\"S\"}");
                client.request("S", "x");
                client.request("S", "x");
                client.send("PUB S 1\r\nx\r\n".repeat(10));
                client.ping();
                nodes.node(0).terminate();
                assertThat(nodes.node(0).awaitExit()).isZero();
            }
            nodes.start(0, false);
            assertThat(nodes.node(0).json("jsz").required("messages").asInt()).isEqualTo(12);
        }
    }

    @Test
    void mixedSizesUnderALingerAreTheSameAfterAKill(@TempDir Path directory) throws Exception {
        List<String> sent = IntStream.range(0, 120)
                .mapToObj(i -> (i + " ").repeat(List.of(1, 5_000, 40, 70_000).get(i % 4)))
                .toList();
        try (TestingProcessCluster nodes = new TestingProcessCluster(directory, 1, null, null)) {
            nodes.jetStream("linger: \"5ms\"");
            nodes.start(0, false);
            try (TestingClient client = TestingClient.connect(nodes.node(0), "a")) {
                client.stream("S", "'subjects':['s']");
                JetStream stream = client.nats().jetStream();
                var acks = sent.stream()
                        .map(text -> stream.publishAsync("s", text.getBytes(StandardCharsets.UTF_8)))
                        .toList();
                assertThat(acks.getLast().join().getSeqno()).isEqualTo(sent.size());
                assertThat(client.texts("S", sent.size())).isEqualTo(sent);
            }
            nodes.kill(0);
            nodes.start(0, false);
            try (TestingClient client = TestingClient.connect(nodes.node(0), "a")) {
                assertThat(client.texts("S", sent.size())).isEqualTo(sent);
            }
        }
    }
}
