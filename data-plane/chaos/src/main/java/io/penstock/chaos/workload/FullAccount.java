package io.penstock.chaos.workload;

import com.fasterxml.jackson.databind.JsonNode;
import io.nats.client.Connection;
import io.penstock.chaos.check.LimitCheck;
import io.penstock.chaos.check.LimitCheck.Limits;
import io.penstock.chaos.check.PublishCheck;
import io.penstock.chaos.check.Publishes;
import io.penstock.chaos.check.SequenceCheck;
import io.penstock.chaos.check.StreamSample;
import io.penstock.chaos.check.Violations;
import io.penstock.chaos.host.Api;
import io.penstock.chaos.host.ChaosCluster;
import io.penstock.chaos.host.ChaosNode;
import io.penstock.chaos.host.Client;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.atomic.AtomicReference;

/** An account beside every workload that fills its storage, goes on publishing, purges and fills it again. */
public final class FullAccount {
    private static final String ACCOUNT = "SMALL";
    private static final String STREAM = "FULL";
    private static final int ACCOUNT_RESOURCES_EXCEEDED = 10002;
    private static final int REFUSALS_BEFORE_PURGE = 10;
    private static final Duration PATIENCE = Duration.ofSeconds(1);
    private static final Duration SETTLE = Duration.ofSeconds(30);

    private final ChaosCluster cluster;
    private final Violations violations;
    private final PublishLog log = new PublishLog(ACCOUNT);
    private final Samples samples = new Samples(STREAM, List.of());
    private final Routine routine;

    /** Owned by the routine's thread. */
    private int refusals;

    public FullAccount(ChaosCluster cluster, Violations violations) {
        this.cluster = cluster;
        this.violations = violations;
        this.routine = new Routine("full-account", () -> cluster.connect("small"), Duration.ofMillis(100), this::step);
    }

    public void prepare() throws IOException {
        try (Client client = cluster.connect("small")) {
            Api.require(
                    client.nats(),
                    "STREAM.CREATE." + STREAM,
                    "{\"name\":\"%s\",\"num_replicas\":%d}"
                            .formatted(STREAM, cluster.nodes().size()));
        }
    }

    public void start() {
        routine.start();
    }

    public void stop() {
        routine.stop();
    }

    private void step(Connection connection, int round) {
        String value = log.send(round + "-".repeat(900), STREAM);
        JsonNode ack = Api.request(connection, STREAM, value, PATIENCE);
        if (ack.has("seq") && !ack.has("error")) {
            log.acked(ack.path("seq").asLong(), value, 0);
        }
        if (round % 5 == 0) {
            samples.take(connection);
        }
        if (ack.at("/error/err_code").asInt() == ACCOUNT_RESOURCES_EXCEEDED
                && ++refusals % REFUSALS_BEFORE_PURGE == 0) {
            samples.take(connection);
            Api.ask(connection, "STREAM.PURGE." + STREAM, "", PATIENCE);
            if (Api.ask(connection, "STREAM.CREATE.SECOND", "{\"name\":\"SECOND\"}", PATIENCE)
                    .has("created")) {
                violations.add("I9", ACCOUNT + " got a second stream, the limit is one");
            }
        }
    }

    /** Once it has stopped and the cluster is whole. */
    public void check() {
        String name = ACCOUNT + " > " + STREAM;
        int replicas = cluster.nodes().size();
        Publishes publishes = log.publishes();
        List<StreamSample> sampled = samples.ofStream(violations);
        Limits share = new Limits(Limits.ANY, ChaosNode.SMALL_ACCOUNT_BYTES / replicas, Limits.ANY);
        LimitCheck.stream(name, share, sampled, violations);
        SequenceCheck.check(name, sampled, publishes.acked(), violations);
        PublishCheck.check(publishes, List.of(), purged -> true, name, violations);
        try (Client client = cluster.connect("small")) {
            AtomicReference<String> wrong = new AtomicReference<>();
            // Nodes tell each other of their usage from time to time.
            Duration agreed = ChaosCluster.await(SETTLE, () -> {
                StreamSample held = samples.ask(client.nats(), PATIENCE);
                long counted = Api.ask(client.nats(), "INFO", "", PATIENCE)
                        .path("storage")
                        .asLong(-1);
                wrong.set("%s counts %d bytes, and has %d replicas of %s".formatted(ACCOUNT, counted, replicas, held));
                return held != null && counted == held.bytes() * replicas;
            });
            if (agreed == null) {
                violations.add("I9", wrong.get());
            }
        }
    }
}
