package io.penstock.chaos.workload;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.nats.client.Connection;
import io.penstock.chaos.check.Acked;
import io.penstock.chaos.check.Entry;
import io.penstock.chaos.check.PublishCheck;
import io.penstock.chaos.check.Violations;
import io.penstock.chaos.host.Api;
import io.penstock.chaos.host.ChaosCluster;
import io.penstock.chaos.host.Client;
import io.penstock.testkit.s3.TestingS3;
import java.io.IOException;
import java.time.Duration;
import java.util.HashSet;
import java.util.List;
import java.util.Random;
import java.util.Set;

/** I16: archives the workload's streams, and adds a stream whose old messages are read and erased under the faults. */
public final class ArchiveLoad {
    private static final String STREAM = "HISTORY";
    private static final int ERASE_EVERY = 40;
    private static final Duration PATIENCE = Duration.ofSeconds(5);
    private static final Duration CLEAN_UP = Duration.ofMinutes(3);

    private final ChaosCluster cluster;
    private final TestingS3 store;
    private final Random random;
    private final Violations violations;
    private final Publishers publishers;
    private final Routine reader;

    // The reader's thread owns these until it has stopped.
    private final Set<Long> maybeErased = new HashSet<>();
    private final Set<Long> erased = new HashSet<>();
    private int reads;
    private int failedReads;

    public ArchiveLoad(ChaosCluster cluster, TestingS3 store, long seed, Violations violations) {
        this.cluster = cluster;
        this.store = store;
        this.random = new Random(seed);
        this.violations = violations;
        this.publishers = new Publishers(cluster, "history", 2, 10);
        this.reader = new Routine("history-reader", () -> cluster.connect("app"), Duration.ofMillis(50), this::visit);
    }

    /** Call this once the workload has its streams. */
    public void prepare() throws IOException {
        try (Client client = cluster.connect("app")) {
            if (!streams(client.nats()).contains(STREAM)) {
                Api.require(client.nats(), "STREAM.CREATE." + STREAM, """
                        {"name":"%s","subjects":["history.>"],"num_replicas":3,"duplicate_window":%d}
                        """.formatted(
                                STREAM, Workload.DUPLICATE_WINDOW.toNanos()));
            }
            for (String stream : streams(client.nats())) {
                ObjectNode config =
                        Api.require(client.nats(), "STREAM.INFO." + stream, "").withObjectProperty("config");
                config.withObjectProperty("metadata").put("penstock.archive_after", "1s");
                Api.require(client.nats(), "STREAM.UPDATE." + stream, config.toString());
            }
        }
    }

    private static List<String> streams(Connection nats) throws IOException {
        return Api.require(nats, "STREAM.NAMES", "")
                .path("streams")
                .valueStream()
                .map(JsonNode::asText)
                .toList();
    }

    public void start() {
        publishers.start();
        reader.start();
    }

    public void stop() {
        publishers.stop();
        reader.stop();
    }

    private void visit(Connection nats, int round) {
        List<Acked> acked = publishers.publishes().acked();
        if (acked.isEmpty()) {
            return;
        }
        Acked message = acked.get(random.nextInt(acked.size()));
        String request = "{\"seq\":" + message.sequence() + "}";
        if (round % ERASE_EVERY == 0) {
            maybeErased.add(message.sequence());
            if (Api.ask(nats, "STREAM.MSG.DELETE." + STREAM, request, PATIENCE)
                    .path("success")
                    .asBoolean()) {
                erased.add(message.sequence());
            }
        } else if (!maybeErased.contains(message.sequence())) {
            compare(message, Api.ask(nats, "STREAM.MSG.GET." + STREAM, request, PATIENCE));
        }
    }

    /** A read may fail, but never deny or change a message. */
    private void compare(Acked message, JsonNode answer) {
        reads++;
        try {
            if (!Stored.found(answer).map(Entry::value).orElse("").equals(message.value())) {
                violations.add("I16", "a get of %s was answered with %s".formatted(message, answer));
            }
        } catch (IOException _) {
            failedReads++;
        }
    }

    /** Deletes all streams of the account, so it must be the last check. */
    public void check() throws Exception {
        Replicas.read(cluster, STREAM, nats -> Stored.read(nats, STREAM), violations)
                .forEach((node, entries) -> {
                    PublishCheck.check(publishers.publishes(), entries, maybeErased::contains, node, violations);
                    entries.stream()
                            .filter(entry -> erased.contains(entry.sequence()))
                            .forEach(entry -> violations.add("I16", node + " has the erased " + entry));
                });
        int objects = store.names().size();
        try (Client client = cluster.connect("app")) {
            long archived = Api.require(client.nats(), "INFO", "")
                    .path("archived_bytes")
                    .asLong();
            System.err.printf(
                    "  %d bytes archived, %d objects; %d requests to the store failed; %d of %d gets failed; %d erases%n",
                    archived, objects, store.failedRequests(), failedReads, reads, erased.size());
            if (archived == 0 || store.failedRequests() == 0) {
                violations.add("proof", "nothing was archived, or no request to the store failed");
            }
            if (!violations.passed()) {
                // The stores are evidence now.
                return;
            }
            store.fail(TestingS3.Failure.UNAVAILABLE);
            for (String stream : streams(client.nats())) {
                Api.require(client.nats(), "STREAM.DELETE." + stream, "");
            }
            store.fail(TestingS3.Failure.NONE);
        }
        if (ChaosCluster.await(CLEAN_UP, () -> store.names().isEmpty()) == null) {
            violations.add("I16", "objects are left after the streams were deleted: " + store.names());
        }
    }
}
