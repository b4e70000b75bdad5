package io.penstock.benchmarks.schemas;

import io.penstock.benchmarks.accounts.AckProbe;
import io.penstock.benchmarks.accounts.Tenant;
import io.penstock.benchmarks.client.RequestLoad;
import io.penstock.benchmarks.client.Spread;
import io.penstock.benchmarks.comparison.Selection;
import io.penstock.benchmarks.comparison.Servers;
import io.penstock.benchmarks.comparison.Side;
import io.penstock.benchmarks.process.Cluster;
import io.penstock.benchmarks.process.Node;
import io.penstock.benchmarks.process.Period;
import io.penstock.benchmarks.process.ServerProcess;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/** What schema checks cost their stream, its neighbours, and a node that has no schemas. */
@Command(
        name = "schemas",
        mixinStandardHelpOptions = true,
        description = {
            "One node. Cases: rates (1 KiB messages, bound against unbound), neighbour (a quiet bound stream beside costly schemas),",
            "start (the start and an unbound stream's rate, against --baseline).",
            "The aim is 0.7 of the rate without a schema, and 0.5 for JSON Schema."
        })
public final class SchemasCommand implements Callable<Integer> {
    private static final int MESSAGES = 300_000;
    private static final int IN_FLIGHT = 2_000;
    private static final int COSTLY_IN_FLIGHT = 4;
    private static final int STARTS = 20;

    @Mixin
    private Servers servers;

    @Mixin
    private Selection selection;

    @Option(names = "--baseline", description = "The nats-server executable of an earlier build, for the case start.")
    private Path baseline;

    private final Map<String, List<Double>> figures = new LinkedHashMap<>();

    @Override
    public Integer call() throws IOException, InterruptedException {
        for (String name : selection.of(List.of("rates", "neighbour", "start"), each -> each)) {
            switch (name) {
                case "rates" -> rates();
                case "neighbour" -> neighbour();
                default -> start();
            }
            System.out.printf("%n%-48s median (range)%n", name);
            figures.forEach(
                    (label, values) -> System.out.printf("%-48s %s%n", label, Spread.of(values, value -> value)));
            figures.clear();
        }
        return 0;
    }

    private void add(String label, double value) {
        figures.computeIfAbsent(label, _ -> new ArrayList<>()).add(value);
    }

    private static Cluster node(Path executable, String jetStream) throws IOException, InterruptedException {
        return Cluster.start(executable, 1, new Node.Settings(jetStream, Tenant.accounts(""), Map.of()));
    }

    private void rates() throws IOException, InterruptedException {
        try (Cluster cluster = node(servers.executable(Side.OURS), "");
                Tenant tenant = new Tenant(cluster.nodes().getFirst(), Tenant.LOUD, 1)) {
            // Round 0 warms up.
            for (int round = 0; round <= servers.rounds(); round++) {
                for (Sample sample : Sample.ordinary()) {
                    double unbound = rate(tenant, sample, false);
                    double bound = rate(tenant, sample, true);
                    if (round > 0) {
                        add(sample.name() + ", unbound, msg/s", unbound);
                        add(sample.name() + ", bound, msg/s", bound);
                        add(sample.name() + ", ratio", bound / unbound);
                    }
                }
            }
        }
    }

    private double rate(Tenant tenant, Sample sample, boolean bound) throws IOException, InterruptedException {
        tenant.create(tenant.stream("s"));
        if (bound) {
            tenant.ask("STREAM.SCHEMAS.SET.s", sample.binding());
        }
        RequestLoad.Request publish = new RequestLoad.Request(tenant.connection(), "s.a", sample.payload());
        RequestLoad.Result result = RequestLoad.untilRefused(IN_FLIGHT, selection.scaled(MESSAGES), (_, _) -> publish)
                .requireSuccess();
        if (bound && tenant.ask("STREAM.STATUS.s", "").at("/schemas/checked").asLong() != result.succeeded()) {
            throw new IOException("not every message was checked");
        }
        tenant.ask("STREAM.DELETE.s", "");
        return result.rate();
    }

    /** Runs without fsync, as the benchmark neighbours does, so that the disk's pauses do not count. */
    private void neighbour() throws IOException, InterruptedException {
        try (Cluster cluster = node(servers.executable(Side.OURS), "sync_interval: \"2m\"");
                AckProbe probe = AckProbe.start(cluster.nodes().getFirst(), 1);
                Tenant quiet = new Tenant(cluster.nodes().getFirst(), Tenant.QUIET, 1);
                Tenant loud = new Tenant(cluster.nodes().getFirst(), Tenant.LOUD, 1)) {
            quiet.ask(
                    "STREAM.SCHEMAS.SET.quiet",
                    Sample.ofLength(AckProbe.PAYLOAD_BYTES).binding());
            loud.create(loud.stream("s").put("max_msgs", 10));
            for (int round = 0; round <= servers.rounds(); round++) {
                if (round == 1) {
                    // Round 0 warmed up.
                    figures.clear();
                }
                probe.take();
                Period.elapse(selection.seconds(2));
                addWaits("alone", probe.take());
                for (Sample sample : Sample.costly()) {
                    loud.ask("STREAM.SCHEMAS.SET.s", sample.binding());
                    disturb(probe, sample.name(), new RequestLoad.Request(loud.connection(), "s.a", sample.payload()));
                }
                disturb(
                        probe,
                        "compile",
                        loud.apiRequest("STREAM.SCHEMAS.SET.s", Sample.large().binding()));
            }
        }
    }

    private void disturb(AckProbe probe, String name, RequestLoad.Request request)
            throws IOException, InterruptedException {
        probe.take();
        RequestLoad.Result result = RequestLoad.during(selection.seconds(2), COSTLY_IN_FLIGHT, (_, _) -> request);
        addWaits(name, probe.take());
        if (!result.refusal().contains("\"err_code\":19003")) {
            result.requireSuccess();
        }
        add(name + ", one costly request, ms", 1_000 * result.seconds() / (result.succeeded() + result.refused()));
    }

    private void addWaits(String name, AckProbe.Waits waits) throws IOException {
        if (waits.failed() > 0) {
            throw new IOException(waits.failed() + " publishes of the quiet account failed in the case " + name);
        }
        add(name + ", neighbour's p99, ms", waits.p99Millis());
        add(name + ", neighbour's longest wait, ms", waits.longestMillis());
    }

    private void start() throws IOException, InterruptedException {
        Map<String, Path> builds = new LinkedHashMap<>(Map.of("this build", servers.executable(Side.OURS)));
        if (baseline != null) {
            builds.put("baseline", baseline);
        }
        for (int i = 0; i < selection.scaled(STARTS); i++) {
            for (Map.Entry<String, Path> build : builds.entrySet()) {
                try (ServerProcess server =
                        ServerProcess.start(build.getValue(), "jetstream { store_dir: \"@STORE@\" }\n")) {
                    add(build.getKey() + ", exec to listening, ms", server.startNanos() / 1e6);
                }
            }
        }
        Sample sample = Sample.ofLength(1024);
        for (int round = 0; round < servers.rounds(); round++) {
            for (Map.Entry<String, Path> build : builds.entrySet()) {
                try (Cluster cluster = node(build.getValue(), "");
                        Tenant tenant = new Tenant(cluster.nodes().getFirst(), Tenant.LOUD, 1)) {
                    rate(tenant, sample, false);
                    add(build.getKey() + ", unbound, msg/s", rate(tenant, sample, false));
                }
            }
        }
    }
}
