package io.penstock.server.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import io.penstock.server.TestingClient;
import io.penstock.server.TestingNodeProcess;
import io.penstock.server.TestingProcessCluster;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

@Tag("wire")
class LeaderTransferWireTest {
    private static final int TRANSFERS = 3;

    @TempDir
    Path directory;

    @Test
    void everyRequestIsAnsweredWhileLeadershipIsTransferred() throws Exception {
        try (TestingProcessCluster nodes = new TestingProcessCluster(directory, 3, null, null);
                ExecutorService threads = Executors.newCachedThreadPool()) {
            nodes.startAll();
            try (TestingClient client = TestingClient.connect(nodes.node(0), "a")) {
                client.stream("S", "'subjects':['s'],'num_replicas':3");
                nodes.awaitWhole(0, "S", 3);
                client.publish("s", 1, 1);
                client.consumer("S", "c", "'max_deliver':1");

                Future<?> transfers = threads.submit(() -> stepDown(nodes, client));
                List<Future<Void>> askers = new ArrayList<>();
                for (int i = 0; i < 3; i++) {
                    TestingNodeProcess node = nodes.node(i);
                    askers.add(threads.submit(() -> askUntilDone(node, transfers)));
                }

                transfers.get();
                for (Future<Void> asker : askers) {
                    asker.get();
                }
            }
        }
    }

    /** A step-down is refused while no follower is current. */
    private static void stepDown(TestingProcessCluster nodes, TestingClient client) {
        for (int i = 0; i < TRANSFERS; i++) {
            nodes.awaitWhole(0, "S", 3);
            client.require("STREAM.LEADER.STEPDOWN.S", "");
        }
    }

    private static Void askUntilDone(TestingNodeProcess node, Future<?> transfers) throws Exception {
        try (TestingClient client = TestingClient.connect(node, "a")) {
            while (!transfers.isDone()) {
                assertThat(client.ask("STREAM.MSG.GET.S", "{'seq':1}").has("type"))
                        .as("read answered")
                        .isTrue();
                assertThat(client.ask("CONSUMER.PAUSE.S.c", "").has("type"))
                        .as("change answered")
                        .isTrue();
            }
        }
        return null;
    }
}
