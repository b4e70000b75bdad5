package io.penstock.server.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import io.nats.client.Connection;
import io.nats.client.Message;
import io.nats.client.Subscription;
import io.penstock.server.TestingClient;
import io.penstock.server.TestingNodeProcess;
import io.penstock.server.TestingProcessCluster;
import io.penstock.server.TestingProgram;
import io.penstock.server.TestingSites;
import io.penstock.server.TestingUsage;
import io.penstock.testkit.FreePorts;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Clients of a follower, an edge site and another region publish while the stream's leader hangs and then dies. */
@Tag("wire")
class RemotePublishersWireTest {

    private static final int MESSAGES = 100;
    private static final int BYTES = 10_000;

    @Test
    void eachPublishIsAnsweredStoredAndMeteredOnce(@TempDir Path directory) throws Exception {
        List<Integer> ports = FreePorts.take(5);
        String gateway =
                "gateway { name: %s, listen: '127.0.0.1:%d', gateways: [{name: %s, url: 'nats://127.0.0.1:%d'}] }\n";
        try (TestingProcessCluster nodes = new TestingProcessCluster(directory, 3, null, null);
                TestingSites sites = new TestingSites(directory)) {
            TestingNodeProcess region = sites.start(
                    TestingProgram.OURS,
                    "far",
                    "accounts { A { users: [{user: a, password: p}] } }\n"
                            + gateway.formatted("far", ports.get(3), "C1", ports.get(0)));
            region.allowError("Error connecting to gateway");
            for (int i = 0; i < 3; i++) {
                nodes.configure("metering { account: B, interval: '500ms' }\n"
                        + gateway.formatted("C1", ports.get(i), "far", ports.get(3))
                        + (i == 0 ? "leafnodes { listen: '127.0.0.1:%d' }".formatted(ports.get(4)) : ""));
                nodes.start(i);
                // The other region connects to the first node that it finds.
                TestingClient.eventually()
                        .until(() -> nodes.node(0)
                                .json("gatewayz")
                                .path("inbound_gateways")
                                .has("far"));
            }
            nodes.awaitReady();
            nodes.allowError("Error connecting to gateway");
            TestingNodeProcess edge = sites.start(
                    TestingProgram.REFERENCE,
                    "edge",
                    "leafnodes { remotes: [{url: 'nats://a:a@127.0.0.1:%d'}] }".formatted(ports.get(4)));
            TestingClient home = sites.keep(nodes.connect(0, "a"));
            home.stream("S", "'subjects':['s.*'],'num_replicas':3");
            nodes.awaitWhole(0, "S", 3);
            if (nodes.awaitLeader(0, "S").equals("n0")) {
                home.require("STREAM.LEADER.STEPDOWN.S", "{'placement':{'preferred':'n1'}}");
                home.await("STREAM.INFO.S", "/cluster/leader", "n1");
            }
            List<Connection> publishers =
                    List.of(home.nats(), sites.connect(edge, (String) null), sites.connect(region, "a"));
            Subscription onlooker = home.nats().subscribe("s.*");
            for (Connection publisher : publishers) {
                TestingSites.settle(publisher, home.nats());
            }
            TestingNodeProcess leader =
                    nodes.node(Integer.parseInt(nodes.awaitLeader(0, "S").substring(1)));

            leader.signal("STOP");
            var answers =
                    publishers.stream().map(RemotePublishersWireTest::publish).toList();
            TestingClient.eventually().until(() -> onlooker.getPendingMessageCount() >= 3 * MESSAGES);
            leader.kill();

            for (List<CompletableFuture<Message>> each : answers) {
                assertThat(each.stream().map(RemotePublishersWireTest::sequence).toList())
                        .isSorted()
                        .doesNotHaveDuplicates();
            }
            assertThat(nodes.messages(0, "S")).isEqualTo(3 * MESSAGES);
            assertThat(onlooker.getPendingMessageCount()).isEqualTo(3 * MESSAGES);
            assertThat(nodes.node(0).get("metrics").body())
                    .containsPattern("resent_requests_total\\{account=\"A\".*} [1-9]");
            // The other region meters its own clients. API requests add less than one message.
            TestingUsage usage = sites.keep(new TestingUsage(TestingUsage.client(nodes.node(0), "b")));
            TestingClient.eventually()
                    .untilAsserted(() ->
                            assertThat(usage.total("A", "in_bytes") / BYTES).isEqualTo(2 * MESSAGES));
        }
    }

    private static List<CompletableFuture<Message>> publish(Connection from) {
        return IntStream.range(0, MESSAGES)
                .mapToObj(_ -> from.requestWithTimeout("s.x", new byte[BYTES], TestingSites.PATIENCE))
                .toList();
    }

    private static long sequence(CompletableFuture<Message> answer) {
        return Long.parseLong(
                TestingClient.text(answer.join()).replaceAll("^\\{\"stream\":\"S\",\"seq\":(\\d+)}$", "$1"));
    }
}
