package io.penstock.benchmarks.fleet;

import io.penstock.benchmarks.client.Api;
import io.penstock.benchmarks.client.ApiConnection;
import io.penstock.benchmarks.client.Latencies;
import io.penstock.benchmarks.client.SteadyWriter;
import io.penstock.benchmarks.fleet.Outcomes.Range;
import io.penstock.benchmarks.process.DiskWrites;
import io.penstock.benchmarks.process.Period;
import io.penstock.benchmarks.process.Usage;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.function.BooleanSupplier;

/** One row of {@code bench fleet}, on nodes that have just started. */
final class FleetRun {
    private static final String HEAVY = "heavy";
    private static final int HEAVY_STREAM_BYTES = 256 << 20;
    private static final int CREATING_AT_ONCE = 16;
    private static final int CREATE_ATTEMPTS = 3;
    private static final int READY_SECONDS = 300;
    private static final int AFTER_READY_SECONDS = 5;
    private static final int BEFORE_KILL_SECONDS = 30;

    /** Enough for two missed heartbeats and a consumer's {@code ack_wait}, 30 s each. */
    private static final int DRAIN_SECONDS = 90;

    private static final double MIB = 1 << 20;

    /** @param replayCli the nats CLI if another account replays a stream, else null */
    record Shape(
            int tenants,
            int rate,
            int warmUpSeconds,
            int seconds,
            double heavyMibPerSecond,
            int heavyMessageBytes,
            Path replayCli) {}

    /** Of the measured time. The disk's figures are NaN if the store has no block device. */
    record Costs(Usage usage, double diskOperationsPerSecond, double diskMibPerSecond, double heavyMibPerSecond) {}

    record Losses(int published, int failed, int missing) {}

    /** @param readySeconds NaN if the killed node did not become ready */
    record Result(double p50, double p99, double max, Losses measured, Costs costs, double readySeconds, Losses kill) {}

    private final FleetNodes nodes;
    private final List<Integer> ports;
    private final Shape shape;

    /** For each tenant, the index of the node that led its stream when it was created. */
    private final List<Integer> leaders = new ArrayList<>();

    FleetRun(FleetNodes nodes, Shape shape) {
        this.nodes = nodes;
        this.ports = nodes.ports();
        this.shape = shape;
    }

    void createTenants() throws IOException, InterruptedException {
        try (ExecutorService threads = Executors.newFixedThreadPool(CREATING_AT_ONCE)) {
            List<Future<Integer>> created = new ArrayList<>();
            for (int i = 0; i < shape.tenants(); i++) {
                int tenant = i;
                created.add(threads.submit(() -> create(tenant)));
            }
            try {
                for (Future<Integer> leader : created) {
                    leaders.add(leader.get());
                }
            } catch (ExecutionException e) {
                threads.shutdownNow();
                throw new IOException(
                        "tenant " + (leaders.size() + 1) + " could not be created: "
                                + e.getCause().getMessage(),
                        e);
            }
        }
    }

    /** Returns the index of the stream's leader. Both requests can be repeated. */
    private int create(int tenant) throws IOException, InterruptedException {
        for (int attempt = 1; ; attempt++) {
            int port = ports.get(tenant % ports.size());
            try (ApiConnection connection =
                    ApiConnection.open(port, nodes.users().get(tenant))) {
                Api api = new Api(connection);
                String leader = api.create(Api.stream(Load.STREAM, Load.SUBJECT));
                api.require(
                        "CONSUMER.CREATE." + Load.STREAM + "." + Load.CONSUMER,
                        "{\"stream_name\":\"" + Load.STREAM + "\",\"config\":{\"durable_name\":\"" + Load.CONSUMER
                                + "\",\"ack_policy\":\"explicit\"}}");
                if (!nodes.names().contains(leader)) {
                    throw new IOException("no node is called '" + leader + "'");
                }
                return nodes.names().indexOf(leader);
            } catch (IOException e) {
                if (attempt == CREATE_ATTEMPTS) {
                    throw e;
                }
                Period.elapse(Duration.ofSeconds(1));
            }
        }
    }

    Result measure() throws IOException, InterruptedException {
        int victim = leaders.getFirst();
        int survivor = ports.get((victim + 1) % ports.size());
        try (Load load = new Load(shape.rate());
                ApiConnection connection =
                        ApiConnection.open(survivor, nodes.users().getLast());
                SteadyWriter heavy = startHeavyWriter(connection);
                Replays replays = startReplays(connection, survivor)) {
            load.start(ports, nodes.users(), leaders);
            Outcomes outcomes = load.outcomes();
            int first = shape.rate() * shape.warmUpSeconds();
            Range measured = new Range(first, first + shape.rate() * shape.seconds());
            Period.elapse(Duration.ofSeconds(shape.warmUpSeconds()).minusNanos(load.now()));
            Costs costs = costs(heavy);
            if (replays != null) {
                System.err.printf("  replayed %.0f MiB/s%n", replays.finish() / MIB);
            }
            // The kill must not delay a measured message.
            await(load, BEFORE_KILL_SECONDS, () -> outcomes.complete(measured));

            double ready = killAndStart(victim);
            Period.elapse(Duration.ofSeconds(Math.min(AFTER_READY_SECONDS, shape.seconds())));
            load.stop();
            if (heavy != null) {
                heavy.finish();
                System.err.println("  " + heavy);
            }
            Range all = new Range(0, load.sent());
            await(load, Outcomes.TIMEOUT_NANOS / 1_000_000_000L, () -> outcomes.complete(all));
            await(load, DRAIN_SECONDS, () -> outcomes.missing(all) == 0);
            return result(load, measured, costs, ready);
        }
    }

    private static Result result(Load load, Range measured, Costs costs, double ready) throws IOException {
        if (load.sent() < measured.to()) {
            throw new IOException("the load generator could not keep up; lower --rate");
        }
        Outcomes outcomes = load.outcomes();
        if (!outcomes.firstRefusal().isEmpty()) {
            System.err.println("  the first refused publish: " + outcomes.firstRefusal());
        }
        Latencies waits = outcomes.waits(measured, load.now());
        Range kill = new Range(measured.to(), load.sent());
        // A message that is missing from the warm-up must show too.
        int missing = outcomes.missing(new Range(0, measured.to()));
        return new Result(
                waits.at(0.5),
                waits.at(0.99),
                waits.at(1),
                new Losses(measured.size(), outcomes.failed(measured), missing),
                costs,
                ready,
                new Losses(kill.size(), outcomes.failed(kill), outcomes.missing(kill)));
    }

    /** Null if the shape has none. */
    private SteadyWriter startHeavyWriter(ApiConnection connection) throws IOException, InterruptedException {
        if (shape.heavyMibPerSecond() == 0) {
            return null;
        }
        new Api(connection).create(Api.stream("HEAVY", HEAVY).put("max_bytes", HEAVY_STREAM_BYTES));
        return new SteadyWriter(connection, _ -> HEAVY, shape.heavyMessageBytes(), shape.heavyMibPerSecond() * MIB);
    }

    /** Null if the shape has none. */
    private Replays startReplays(ApiConnection connection, int port) throws IOException, InterruptedException {
        String url = "nats://%1$s:%1$s@127.0.0.1:%2$d".formatted(nodes.users().getLast(), port);
        return shape.replayCli() == null ? null : new Replays(connection, shape.replayCli(), url);
    }

    /** Lets the measured time pass. */
    private Costs costs(SteadyWriter heavy) throws IOException, InterruptedException {
        long storedBefore = heavy == null ? 0 : heavy.stored();
        Optional<DiskWrites> diskBefore = DiskWrites.of(nodes.disk());
        Usage before = Usage.of(nodes.pids());
        Period.elapse(Duration.ofSeconds(shape.seconds()));
        Usage usage = Usage.of(nodes.pids()).since(before);
        Optional<DiskWrites> disk = DiskWrites.of(nodes.disk()).flatMap(end -> diskBefore.map(end::since));
        long stored = heavy == null ? 0 : heavy.stored() - storedBefore;
        double seconds = usage.nanos() / 1e9;
        return new Costs(
                usage,
                disk.map(writes -> writes.operations() / seconds).orElse(Double.NaN),
                disk.map(writes -> writes.bytes() / MIB / seconds).orElse(Double.NaN),
                stored * shape.heavyMessageBytes() / MIB / seconds);
    }

    /** Returns the seconds from the new process's start until it is ready, or NaN. */
    private double killAndStart(int node) throws InterruptedException {
        try {
            return nodes.killAndStart(node, READY_SECONDS) / 1e9;
        } catch (IOException e) {
            System.err.println("  " + e.getMessage());
            return Double.NaN;
        }
    }

    /** Returns when the condition holds or the time is over. */
    private static void await(Load load, long seconds, BooleanSupplier condition)
            throws IOException, InterruptedException {
        long until = load.now() + seconds * 1_000_000_000L;
        do {
            Period.elapse(Duration.ofMillis(100));
            load.requireRunning();
        } while (!condition.getAsBoolean() && load.now() < until);
    }
}
