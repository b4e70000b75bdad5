package io.penstock.chaos.workload;

import io.penstock.chaos.check.Acked;
import io.penstock.chaos.check.RepublishCheck;
import io.penstock.chaos.check.Violations;
import io.penstock.chaos.host.Api;
import io.penstock.chaos.host.ChaosCluster;
import io.penstock.chaos.host.Client;
import java.io.IOException;
import java.time.Duration;
import java.util.List;

/** A stream that republishes into another. It keeps one message a subject, so that a repeat cannot be read from its store. */
public final class Republishing {
    private static final String SECOND = "REPUBLISHED";
    private static final Duration CATCH_UP = Duration.ofSeconds(30);

    private final ChaosCluster cluster;
    private final Violations violations;
    private final Publishers publishers;

    public Republishing(ChaosCluster cluster, Violations violations) {
        this.cluster = cluster;
        this.violations = violations;
        this.publishers = new Publishers(cluster, "republishing", 2, 3);
    }

    public void prepare() throws IOException {
        try (Client client = cluster.connect("app")) {
            Api.require(client.nats(), "STREAM.CREATE." + SECOND, """
                    {"name":"%s","subjects":["republished.*"],"num_replicas":3,"duplicate_window":100000000}
                    """.formatted(SECOND));
            Api.require(
                    client.nats(), "STREAM.CREATE.REPUBLISHING", """
                    {"name":"REPUBLISHING","subjects":["republishing.*"],"num_replicas":3,"max_msgs_per_subject":1,
                     "duplicate_window":%d,"republish":{"src":"republishing.*","dest":"republished.$1"}}
                    """.formatted(Workload.DUPLICATE_WINDOW.toNanos()));
        }
    }

    public void start() {
        publishers.start();
    }

    public void stop() {
        publishers.stop();
    }

    public void check() throws Exception {
        List<Acked> acked = publishers.publishes().acked();
        if (acked.isEmpty()) {
            violations.stuck("the stream that republishes has acknowledged nothing");
        }
        long last = acked.stream().mapToLong(Acked::sequence).max().orElse(0);
        try (Client client = cluster.connect("app")) {
            var _ = ChaosCluster.await(
                    CATCH_UP,
                    () -> Api.ask(client.nats(), "STREAM.INFO." + SECOND, "", CATCH_UP)
                                    .at("/state/messages")
                                    .asLong()
                            >= last);
            RepublishCheck.check(acked, Stored.read(client.nats(), SECOND), violations);
        }
    }
}
