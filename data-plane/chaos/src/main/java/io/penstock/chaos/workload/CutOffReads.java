package io.penstock.chaos.workload;

import io.nats.client.Connection;
import io.nats.client.Message;
import io.penstock.chaos.check.Violations;
import io.penstock.chaos.host.Api;
import io.penstock.chaos.host.ChaosCluster;
import io.penstock.chaos.host.ChaosNode;
import io.penstock.chaos.host.Client;
import io.penstock.chaos.host.Network;
import java.io.IOException;
import java.time.Duration;
import java.util.concurrent.CancellationException;
import java.util.concurrent.ExecutionException;

/** Cuts a node off from the others but not from its client, which must soon stop reading a value that they have replaced. */
public final class CutOffReads {
    private static final String GET = "$JS.API.DIRECT.GET.CUT_OFF.cut-off";
    private static final Duration OLDEST = Duration.ofSeconds(10);
    private static final Duration PATIENCE = Duration.ofSeconds(5);
    private static final Duration LIMIT = Duration.ofMinutes(1);

    private CutOffReads() {}

    /** The cluster is whole before and after. */
    public static void check(ChaosCluster cluster, int node, Violations violations) throws IOException {
        Network network = cluster.network();
        ChaosNode alone = cluster.nodes().get(node);
        try (Client reader = cluster.connectKnowingOne("app", node);
                Client writer = cluster.connectKnowingOne("app", node + 1)) {
            Api.require(writer.nats(), "STREAM.CREATE.CUT_OFF", """
                    {"name":"CUT_OFF","subjects":["cut-off"],"num_replicas":3,"allow_direct":true}
                    """);
            put(writer.nats(), "old");
            require(ChaosCluster.await(LIMIT, () -> get(reader.nats()).equals("old")), "the first value is not read");
            long dropped = network.dropped();
            try {
                for (ChaosNode other : cluster.nodes()) {
                    if (other.number() != alone.number()) {
                        network.drop(alone.number(), other.number());
                        network.drop(other.number(), alone.number());
                    }
                }
                put(writer.nats(), "new");
                var _ = ChaosCluster.await(OLDEST, () -> false);
                if (get(reader.nats()).equals("old")) {
                    violations.add(
                            "reads",
                            "%s is cut off and shows a value that was replaced over %d s ago"
                                    .formatted(alone.name(), OLDEST.toSeconds()));
                }
                if (!alone.name().equals(reader.nats().getServerInfo().getServerName())) {
                    violations.stuck("the reader has left " + alone.name() + ", which was cut off");
                }
            } finally {
                network.heal();
            }
            if (network.dropped() == dropped) {
                violations.add("proof", "nothing was dropped while " + alone.name() + " was cut off");
            }
            require(ChaosCluster.await(LIMIT, () -> get(reader.nats()).equals("new")), "the new value is not read");
        }
        require(cluster.awaitHealthy(LIMIT), "not every node is healthy after the cut");
    }

    private static void put(Connection connection, String value) throws IOException {
        require(
                ChaosCluster.await(
                        LIMIT,
                        () -> Api.request(connection, "cut-off", value, PATIENCE)
                                        .path("seq")
                                        .asLong()
                                > 0),
                "the value is not stored");
    }

    /** Empty without a value. */
    private static String get(Connection connection) {
        try {
            Message answer =
                    connection.requestWithTimeout(GET, new byte[0], PATIENCE).get();
            return Api.text(answer);
        } catch (ExecutionException | CancellationException _) {
            return "";
        } catch (InterruptedException _) {
            Thread.currentThread().interrupt();
            return "";
        }
    }

    private static void require(Duration took, String otherwise) throws IOException {
        if (took == null) {
            throw new IOException(otherwise);
        }
    }
}
