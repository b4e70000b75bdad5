package io.penstock.benchmarks.js;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.penstock.benchmarks.client.Api;
import io.penstock.benchmarks.client.ApiConnection;
import io.penstock.benchmarks.client.RequestLoad;
import io.penstock.benchmarks.comparison.Report;
import io.penstock.benchmarks.comparison.Report.Round;
import io.penstock.benchmarks.comparison.Selection;
import io.penstock.benchmarks.comparison.Servers;
import io.penstock.benchmarks.comparison.Side;
import io.penstock.benchmarks.load.PipelinedLoad;
import io.penstock.benchmarks.process.Cluster;
import io.penstock.benchmarks.process.Node;
import io.penstock.benchmarks.process.Period;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.locks.LockSupport;

/** Mirrors, sources and schedules, on servers with their default settings. */
final class MirrorScenarios {
    private static final String CATCH_UP = "mirror catch-up 256 B";
    private static final String RESUME = "mirror resume";
    private static final String SOURCES = "idle sources";
    private static final String SCHEDULES = "idle schedules";

    private static final byte[] NONE = new byte[0];
    private static final byte[] BODY = new byte[256];
    private static final Duration LIMIT = Duration.ofMinutes(5);
    private static final long POLL_NANOS = 10_000_000;

    /** Longer than the 10 s of silence after which nats-server gives a consumer up. */
    private static final Duration OUTAGE = Duration.ofSeconds(15);

    private final Servers servers;
    private final Selection size;

    MirrorScenarios(Servers servers, Selection size) {
        this.servers = servers;
        this.size = size;
    }

    /** From the request that creates a mirror until it has the origin's last message. The first round is a warm-up. */
    void catchUp(Report report) throws IOException, InterruptedException {
        int messages = size.scaled(1_000_000);
        try (Cluster ours = alone(Side.OURS);
                Cluster theirs = alone(Side.REFERENCE)) {
            for (Cluster server : List.of(ours, theirs)) {
                try (ApiConnection connection = connect(server)) {
                    new Api(connection).create(stream("origin"));
                }
                PipelinedLoad.run(server.nodes(), List.of("origin"), 500, messages, BODY.length);
                catchUp(server, messages);
            }
            for (int round = 0; round < servers.rounds(); round++) {
                report.add(CATCH_UP, Side.OURS, catchUp(ours, messages));
                report.add(CATCH_UP, Side.REFERENCE, catchUp(theirs, messages));
            }
        }
    }

    private static Round catchUp(Cluster server, int messages) throws IOException, InterruptedException {
        try (ApiConnection connection = connect(server)) {
            Api api = new Api(connection);
            long cpu = server.cpuNanos();
            long begin = System.nanoTime();
            api.create(mirror());
            awaitMessages(api, "mirror", messages);
            double seconds = (System.nanoTime() - begin) / 1e9;
            long used = server.cpuNanos() - cpu;
            api.ask("STREAM.DELETE.mirror", NONE);
            return new Round(messages / seconds, (double) used / messages, 0);
        }
    }

    /** Kills the node of an origin. Measures from the origin's first acknowledgement until the mirror has that message. */
    void resume(Side side) throws IOException, InterruptedException {
        try (Cluster cluster = Cluster.start(servers.executable(side), "");
                ApiConnection connection = connect(cluster)) {
            Api api = new Api(connection);
            Node origin = cluster.nodes().getLast();
            api.create(on(origin, stream("origin")));
            api.create(on(cluster.nodes().getFirst(), mirror()));
            awaitMessages(api, "mirror", publish(connection));
            List<Double> millis = new ArrayList<>();
            for (int round = 0; round < servers.rounds(); round++) {
                origin.stop(true);
                Period.elapse(OUTAGE);
                origin.start();
                long messages = publish(connection);
                long begin = System.nanoTime();
                awaitMessages(api, "mirror", messages);
                millis.add((System.nanoTime() - begin) / 1e6);
            }
            System.out.printf(
                    "%s after %d s without its origin, %s: median %,.0f ms of %s%n",
                    RESUME,
                    OUTAGE.toSeconds(),
                    Servers.plain(side),
                    Report.median(millis),
                    millis.stream().map(Math::round).toList());
        }
    }

    /** Publishes to the origin until it acknowledges, and returns the sequence. */
    private static long publish(ApiConnection connection) throws IOException, InterruptedException {
        long until = System.nanoTime() + LIMIT.toNanos();
        while (System.nanoTime() < until) {
            long sequence =
                    new Api(connection).attempt("origin", BODY).path("seq").asLong();
            if (sequence > 0) {
                return sequence;
            }
            LockSupport.parkNanos(POLL_NANOS);
        }
        throw new IOException("the origin took no message in " + LIMIT.toSeconds() + " s");
    }

    /** One stream with many sources, each of which has delivered its one message. */
    void idleSources(Side side) throws IOException, InterruptedException {
        int count = size.scaled(1_000);
        try (Cluster server = alone(side);
                ApiConnection connection = connect(server)) {
            Api api = new Api(connection);
            ObjectNode target = stream("target");
            ArrayNode sources = target.putArray("sources");
            for (int i = 0; i < count; i++) {
                api.create(stream("o" + i));
                sources.addObject().put("name", "o" + i);
            }
            RequestLoad.untilRefused(100, count, (number, _) -> new RequestLoad.Request(connection, "o" + number, BODY))
                    .requireSuccess();
            api.create(target);
            awaitMessages(api, "target", count);
            idle(server, "%s (%,d), %s".formatted(SOURCES, count, Servers.plain(side)));
        }
    }

    /** One stream with many schedules, none of which is due. */
    void idleSchedules(Side side) throws IOException, InterruptedException {
        int count = size.scaled(100_000);
        List<String> patterns = List.of("@at 2101-01-01T00:00:00Z", "@every 24h", "0 0 0 29 2 *");
        try (Cluster server = alone(side);
                ApiConnection connection = connect(server)) {
            Api api = new Api(connection);
            api.create(Api.stream("plans", "plans.>").put("num_replicas", 1).put("allow_msg_schedules", true));
            RequestLoad.untilRefused(500, count, (number, _) -> {
                        String headers = "Nats-Schedule: " + patterns.get((int) (number % patterns.size()))
                                + "\r\nNats-Schedule-Target: plans.due";
                        return new RequestLoad.Request(connection, "plans." + number, headers, BODY);
                    })
                    .requireSuccess();
            awaitMessages(api, "plans", count);
            idle(server, "%s (%,d), %s".formatted(SCHEDULES, count, Servers.plain(side)));
        }
    }

    /** Measures twice: checkpoints and the compiler are still at work in the first period. */
    private void idle(Cluster server, String what) throws IOException, InterruptedException {
        Duration period = size.seconds(30);
        for (String which : List.of("first", "next")) {
            long cpu = server.cpuNanos();
            long begin = System.nanoTime();
            Period.elapse(period);
            System.out.printf(
                    "%s: %.1f %% of a core over the %s %.1f s%n",
                    what,
                    100.0 * (server.cpuNanos() - cpu) / (System.nanoTime() - begin),
                    which,
                    period.toMillis() / 1e3);
        }
    }

    private static void awaitMessages(Api api, String stream, long messages) throws IOException, InterruptedException {
        long until = System.nanoTime() + LIMIT.toNanos();
        while (true) {
            JsonNode state = api.attempt("$JS.API.STREAM.INFO." + stream, NONE).path("state");
            if (state.path("messages").asLong() >= messages) {
                return;
            }
            if (System.nanoTime() > until) {
                throw new IOException(
                        "%s has not got %d messages in %d s: %s".formatted(stream, messages, LIMIT.toSeconds(), state));
            }
            LockSupport.parkNanos(POLL_NANOS);
        }
    }

    private Cluster alone(Side side) throws IOException, InterruptedException {
        return Cluster.start(servers.executable(side), 1, Node.Settings.NONE);
    }

    private static ApiConnection connect(Cluster cluster) throws IOException {
        return ApiConnection.open(cluster.nodes().getFirst().port());
    }

    private static ObjectNode stream(String name) {
        return Api.stream(name, name).put("num_replicas", 1);
    }

    private static ObjectNode mirror() {
        ObjectNode config = stream("mirror").without("subjects");
        config.putObject("mirror").put("name", "origin");
        return config;
    }

    private static ObjectNode on(Node node, ObjectNode config) {
        config.putObject("placement").putArray("tags").add("az:" + node.name());
        return config;
    }
}
