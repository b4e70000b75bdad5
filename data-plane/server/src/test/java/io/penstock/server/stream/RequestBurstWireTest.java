package io.penstock.server.stream;

import static org.assertj.core.api.Assertions.assertThat;

import io.penstock.server.TestingClient;
import io.penstock.server.TestingProcessCluster;
import io.penstock.testkit.WireClient;
import java.nio.file.Path;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** A client sends all its requests in one write, to the stream's node or through a route. */
@Tag("wire")
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
class RequestBurstWireTest {
    private TestingProcessCluster nodes;

    @BeforeAll
    void form(@TempDir Path directory) throws Exception {
        nodes = new TestingProcessCluster(directory, 3, null, null);
        nodes.startAll();
        try (TestingClient client = TestingClient.connect(nodes.node(0), "a")) {
            client.stream("ONE", "'num_replicas':1,'allow_direct':true");
            client.stream("THREE", "'num_replicas':3,'allow_direct':true,'metadata':{'penstock.leader_reads':'true'}");
            client.publish("ONE", 1, 1);
            client.publish("THREE", 1, 1);
        }
    }

    @AfterAll
    void stop() {
        nodes.close();
    }

    @ParameterizedTest
    @CsvSource({
        "DIRECT.GET, ONE, 0, 60000, Nats-Sequence: 1",
        "DIRECT.GET, ONE, 1, 60000, Nats-Sequence: 1",
        "DIRECT.GET, THREE, 1, 60000, Nats-Sequence: 1",
        "STREAM.MSG.GET, ONE, 1, 20000, \"seq\":1"
    })
    void everyRequestIsAnswered(String api, String stream, int hops, int requests, String answer) throws Exception {
        int leader = Integer.parseInt(nodes.awaitLeader(0, stream).substring(1));
        String request = "PUB $JS.API." + api + "." + stream + " inbox 9\r\n{\"seq\":1}\r\n";
        try (WireClient client = new WireClient(nodes.node((leader + hops) % 3).port("nats"))) {
            client.send("CONNECT {\"verbose\":false,\"headers\":true}\r\nSUB inbox 1\r\n");
            var sent = CompletableFuture.runAsync(() -> client.send(request.repeat(requests)));

            for (int answered = 0; answered < requests; ) {
                String read = client.read(TestingClient.PATIENCE);
                if (read.startsWith("PING")) {
                    var _ = sent.thenRun(() -> client.send("PONG\r\n"));
                } else if (!read.startsWith("INFO")) {
                    assertThat(read).as("answer %d", ++answered).contains(answer);
                }
            }
        }
    }
}
