package io.penstock.chaos.workload;

import com.fasterxml.jackson.databind.JsonNode;
import io.nats.client.Connection;
import io.penstock.chaos.check.CopyCheck;
import io.penstock.chaos.check.DeadLetterCheck;
import io.penstock.chaos.check.Entry;
import io.penstock.chaos.check.PublishCheck;
import io.penstock.chaos.check.Violations;
import io.penstock.chaos.host.Api;
import io.penstock.chaos.host.ChaosCluster;
import io.penstock.chaos.host.Client;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.Set;
import java.util.concurrent.atomic.AtomicReference;

/** W5: a mirror, a stream with two sources and a dead-letter stream, each in another group than its origin. */
final class CopiesWorkload implements Workload {
    private static final String ORIGIN = "ORIGIN";
    private static final String JOBS = "JOBS";
    private static final String MIRROR = "MIRROR";
    private static final String MERGED = "MERGED";
    private static final String DEAD = "DEAD";
    private static final List<String> STREAMS = List.of(ORIGIN, JOBS, MIRROR, MERGED, DEAD);
    private static final String CONSUMER = "failing";

    private static final Duration ACK_WAIT = Duration.ofSeconds(2);
    private static final Duration DRAIN = Duration.ofMinutes(2);
    private static final Duration PATIENCE = Duration.ofSeconds(2);

    private final ChaosCluster cluster;
    private final Violations violations;
    private final Publishers publishers;
    private final Publishers jobs;
    private final FailingWorker worker = new FailingWorker(ORIGIN, CONSUMER, ACK_WAIT);
    private final Routine working;

    /** The stream whose leader the faults prefer, and which F14 moves. */
    private final String focus;

    CopiesWorkload(ChaosCluster cluster, Random random, Violations violations) {
        this.cluster = cluster;
        this.violations = violations;
        this.publishers = new Publishers(cluster, prefix(), 3, 10);
        this.jobs = new Publishers(cluster, "jobs", 2, 5);
        this.working = new Routine("failing-worker", () -> cluster.connect("app"), Duration.ofMillis(5), worker);
        this.focus = STREAMS.get(random.nextInt(STREAMS.size()));
    }

    @Override
    public void prepare() throws IOException {
        String window = ",\"duplicate_window\":" + DUPLICATE_WINDOW.toNanos();
        try (Client client = cluster.connect("app")) {
            Connection nats = client.nats();
            create(nats, ORIGIN, "\"subjects\":[\"origin.>\"]" + window);
            create(nats, JOBS, "\"subjects\":[\"jobs.>\"],\"retention\":\"workqueue\"" + window);
            // The copies get no duplicate window, which would hide a message that is copied twice.
            create(nats, MIRROR, "\"mirror\":{\"name\":\"ORIGIN\"}");
            create(nats, MERGED, "\"sources\":[{\"name\":\"ORIGIN\"},{\"name\":\"JOBS\"}]");
            create(nats, DEAD, "\"subjects\":[\"dead\"],\"duplicate_window\":100000000");
            Api.require(nats, "CONSUMER.CREATE.ORIGIN." + CONSUMER, """
                    {"stream_name":"ORIGIN","config":{"durable_name":"%s","ack_policy":"explicit","ack_wait":%d,
                     "max_deliver":%d,"metadata":{"penstock.dead_letter_subject":"dead"}}}""".formatted(
                            CONSUMER, ACK_WAIT.toNanos(), FailingWorker.MAX_DELIVER));
            requireOwnGroups(nats);
        }
    }

    private void create(Connection nats, String stream, String settings) throws IOException {
        Api.require(
                nats,
                "STREAM.CREATE." + stream,
                "{\"name\":\"%s\",\"num_replicas\":%d,%s}"
                        .formatted(stream, cluster.nodes().size(), settings));
    }

    /** A new stream goes to the group with the fewest streams. Should that change, the run would show less than it says. */
    private void requireOwnGroups(Connection nats) throws IOException {
        Set<String> groups = new HashSet<>();
        for (String stream : STREAMS) {
            groups.add(Api.require(nats, "STREAM.INFO." + stream, "")
                    .at("/cluster/raft_group")
                    .asText());
        }
        if (groups.size() < STREAMS.size()) {
            violations.add("rig", "%s share the groups %s".formatted(STREAMS, groups));
        }
    }

    @Override
    public void start() {
        publishers.start();
        jobs.start();
        working.start();
    }

    @Override
    public void stopWriting() {
        publishers.stop();
        jobs.stop();
    }

    @Override
    public void check() throws Exception {
        try (Client client = cluster.connect("app")) {
            try {
                drain(client.nats());
            } finally {
                working.stop();
            }
            Replicas.compareStates(cluster, violations);
            List<Entry> origin = Stored.read(client.nats(), ORIGIN);
            PublishCheck.check(publishers.publishes(), origin, PublishCheck.NONE_GONE, ORIGIN, violations);
            read(client.nats(), MIRROR).forEach((where, copy) -> CopyCheck.check(origin, copy, where, violations));
            read(client.nats(), MERGED).forEach((where, merged) -> {
                CopyCheck.check(origin, CopyCheck.sourcedFrom(ORIGIN, merged), where, violations);
                // The work queue is empty by now, so its copy is held against what was published.
                List<Entry> moved = CopyCheck.sourcedFrom(JOBS, merged);
                PublishCheck.check(jobs.publishes(), moved, PublishCheck.NONE_GONE, where, violations);
            });
            DeadLetterCheck letters = new DeadLetterCheck(origin, worker.outcomes(), FailingWorker.MAX_DELIVER);
            read(client.nats(), DEAD).forEach((where, dead) -> letters.check(dead, where, violations));
        }
    }

    /** Reads the focus from each replica and the others from their leader, since each change of leader takes time. */
    private Map<String, List<Entry>> read(Connection nats, String stream) throws Exception {
        return stream.equals(focus)
                ? Replicas.read(cluster, stream, connection -> Stored.read(connection, stream), violations)
                : Map.of(stream, Stored.read(nats, stream));
    }

    private void drain(Connection nats) {
        AtomicReference<List<String>> last = new AtomicReference<>();
        if (ChaosCluster.await(
                        DRAIN, () -> last.updateAndGet(_ -> unfinished(nats)).isEmpty())
                == null) {
            violations.stuck("not drained after %d s: %s".formatted(DRAIN.toSeconds(), last.get()));
        }
    }

    /** What has not caught up yet. A missing answer never equals a figure. */
    private List<String> unfinished(Connection nats) {
        List<String> open = new ArrayList<>();
        long origin = ask(nats, "STREAM.INFO." + ORIGIN).at("/state/last_seq").asLong(Integer.MIN_VALUE);
        JsonNode queue = ask(nats, "STREAM.INFO." + JOBS);
        if (queue.at("/state/messages").asLong(-1) != 0) {
            open.add(JOBS + " " + queue.path("state"));
        }
        Map.of(MIRROR, origin, MERGED, origin + queue.at("/state/last_seq").asLong())
                .forEach((stream, due) -> {
                    long stored = ask(nats, "STREAM.INFO." + stream)
                            .at("/state/last_seq")
                            .asLong(-1);
                    if (due < 0 || stored < due) {
                        open.add("%s has %d of %d, %s"
                                .formatted(stream, stored, due, ask(nats, "STREAM.STATUS." + stream)));
                    }
                });
        JsonNode consumer = ask(nats, "CONSUMER.INFO.ORIGIN." + CONSUMER);
        JsonNode letters = ask(nats, "CONSUMER.STATUS.ORIGIN." + CONSUMER).path("dead_letters");
        if (consumer.path("num_pending").asLong(-1) != 0
                || consumer.path("num_ack_pending").asLong(-1) != 0
                || letters.path("waiting").asLong(-1) != 0) {
            open.add("%s, dead letters %s".formatted(consumer, letters));
        }
        return open;
    }

    private static JsonNode ask(Connection nats, String subject) {
        return Api.ask(nats, subject, "", PATIENCE);
    }

    @Override
    public AckGap gap() {
        return publishers.gap();
    }

    @Override
    public void spread() {
        publishers.spread();
        jobs.spread();
    }

    @Override
    public String stream() {
        return focus;
    }

    @Override
    public String prefix() {
        return "origin";
    }

    @Override
    public long acked() {
        return (long) publishers.publishes().acked().size()
                + jobs.publishes().acked().size();
    }
}
