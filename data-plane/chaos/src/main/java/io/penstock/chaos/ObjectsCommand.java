package io.penstock.chaos;

import com.fasterxml.jackson.databind.JsonNode;
import io.nats.client.Connection;
import io.penstock.chaos.check.Violations;
import io.penstock.chaos.fault.Fault;
import io.penstock.chaos.fault.Leaders;
import io.penstock.chaos.host.Api;
import io.penstock.chaos.host.ChaosCluster;
import io.penstock.chaos.host.Client;
import io.penstock.chaos.host.Folders;
import io.penstock.chaos.host.LoopbackNode;
import java.io.BufferedReader;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.Callable;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.BooleanSupplier;
import java.util.stream.Collectors;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/** Object puts and pipelined publishes of nats.go, the one library that repeats a publish behind later ones. */
@Command(
        name = "objects",
        mixinStandardHelpOptions = true,
        description =
                "nats.go clients on the followers put objects of 1 MB and pipeline publishes, on nodes with little"
                        + " memory. In each round the leader is paused or killed, in turn. Exits with 1 when a confirmed object"
                        + " is corrupt, a publish is out of order, or either waits until its deadline.")
final class ObjectsCommand implements Callable<Integer> {
    private static final String STREAM = "OBJ_UPLOADS";
    private static final Duration WHOLE = Duration.ofMinutes(3);

    @Mixin
    private Place place;

    @Option(names = "--client", required = true, description = "The program tests/e2e/clients/go/uploads.")
    private Path client;

    @Option(names = "--rounds", defaultValue = "10", description = "Pauses and kills. Default: 10.")
    private int rounds;

    @Option(names = "--puts", defaultValue = "100", description = "Puts in each round. Default: 100.")
    private int puts;

    @Option(names = "--clients", defaultValue = "60", description = "Connections that put. Default: 60.")
    private int clients;

    @Option(names = "--memory", defaultValue = "1GiB", description = "Memory of each node. Default: 1GiB.")
    private String memory;

    @Option(names = "--pause-ms", defaultValue = "2500", description = "Length of a pause. Default: 2500.")
    private int pauseMillis;

    private final List<LoopbackNode> nodes = new ArrayList<>();
    private final Violations violations = new Violations();

    @Override
    public Integer call() throws Exception {
        Path folder = place.folder("objects");
        int confirmed = 0;
        try {
            start(folder);
            for (int round = 0; round < rounds; round++) {
                JsonNode result = play(round);
                System.out.printf("round %d, leader %s: %s%n", round + 1, kills(round) ? "killed" : "paused", result);
                result.path("violations").forEach(found -> violations.add("uploads", found.asText()));
                confirmed += result.path("confirmed").asInt();
                if (result.path("confirmed").asInt() == 0
                        || result.path("acked").asInt() == 0) {
                    violations.stuck("round %d has nothing to check".formatted(round + 1));
                }
            }
            nodes.forEach(node -> node.checkCrashes(List.of(Fault.SILENT_FOLLOWER), violations));
        } finally {
            nodes.forEach(LoopbackNode::close);
        }
        violations.list().forEach(System.out::println);
        violations.misses().forEach(System.out::println);
        System.out.printf("%d of %d puts confirmed, %d violations%n", confirmed, rounds * puts, violations.count());
        if (!violations.passed()) {
            System.out.println("the logs are in " + folder);
            return 1;
        }
        Folders.remove(folder);
        return 0;
    }

    private static boolean kills(int round) {
        return round % 2 == 1;
    }

    private void start(Path folder) throws IOException {
        for (int number = 0; number < 3; number++) {
            nodes.add(new LoopbackNode(folder.resolve("n" + number), place.server()));
        }
        String routes = nodes.stream()
                .map(node -> "\"nats://chaos:chaos@" + node.routeAddress() + "\"")
                .collect(Collectors.joining(", "));
        for (int number = 0; number < 3; number++) {
            LoopbackNode node = nodes.get(number);
            node.limitMemory(memory);
            node.configure("""
                    server_name: n%d
                    jetstream { store_dir: "%s"%s }
                    cluster { name: chaos, listen: "%s", authorization { user: chaos, password: chaos }, routes: [%s] }
                    system_account: SYS
                    accounts { SYS {}, APP { jetstream: enabled, users: [{ user: app, password: app }] } }
                    """.formatted(
                            number,
                            folder.resolve("n" + number).resolve("store"),
                            place.jetStream().isBlank() ? "" : ", " + place.jetStream(),
                            node.routeAddress(),
                            routes));
            node.start();
        }
        awaitHealthy();
        try (Client app = connect()) {
            // The pipelines share the bucket's stream, so that each fault strikes their leader too.
            Api.require(app.nats(), "STREAM.CREATE." + STREAM, """
                    {"name": "%s", "subjects": ["$O.UPLOADS.C.>", "$O.UPLOADS.M.>", "pipeline.>"], "num_replicas": 3,
                     "discard": "new", "allow_rollup_hdrs": true, "allow_direct": true}""".formatted(STREAM));
        }
    }

    private Client connect() {
        return ChaosCluster.connect("app", List.of(nodes.getFirst().url("app")));
    }

    private void awaitHealthy() throws IOException {
        BooleanSupplier ended = () -> !nodes.stream().allMatch(LoopbackNode::running);
        BooleanSupplier healthy = () -> nodes.stream().allMatch(LoopbackNode::healthy);
        if (ChaosCluster.await(WHOLE, () -> ended.getAsBoolean() || healthy.getAsBoolean()) == null
                || ended.getAsBoolean()) {
            throw new IOException("the cluster does not get healthy; the logs are in " + place.folder("objects"));
        }
    }

    /** Returns the leader once all replicas are current. */
    private LoopbackNode awaitLeader() throws IOException {
        awaitHealthy();
        AtomicReference<List<String>> settled = new AtomicReference<>();
        try (Client app = connect()) {
            Connection nats = app.nats();
            Duration waited = ChaosCluster.await(WHOLE, () -> {
                settled.set(Leaders.settled(Api.ask(nats, "STREAM.INFO." + STREAM, "", Duration.ofSeconds(2))));
                return settled.get().size() == nodes.size();
            });
            if (waited == null) {
                throw new IOException("the replicas are not current after " + WHOLE.toSeconds() + " s");
            }
        }
        return nodes.get(Integer.parseInt(settled.get().getFirst().substring(1)));
    }

    private JsonNode play(int round) throws IOException {
        LoopbackNode leader = awaitLeader();
        String followers = nodes.stream()
                .filter(node -> !node.equals(leader))
                .map(node -> node.url("app"))
                .collect(Collectors.joining(","));
        Process load = new ProcessBuilder(
                        client.toString(),
                        "-urls=" + followers,
                        "-round=" + round,
                        "-clients=" + clients,
                        "-puts=" + puts)
                .redirectError(ProcessBuilder.Redirect.INHERIT)
                .start();
        try (BufferedReader output = load.inputReader()) {
            if (!"running".equals(output.readLine())) {
                throw new IOException("the client did not start");
            }
            AtomicLong struckAt = new AtomicLong();
            if (kills(round)) {
                leader.kill();
                struckAt.set(System.currentTimeMillis());
            } else {
                leader.whilePaused(() -> {
                    struckAt.set(System.currentTimeMillis());
                    ChaosRun.sleep(Duration.ofMillis(pauseMillis));
                });
            }
            String result = output.readLine();
            if (result == null) {
                throw new IOException("the client ended without a result");
            }
            if (kills(round) && round < rounds - 1) {
                leader.start();
            }
            JsonNode parsed = Api.parse(result);
            if (parsed.path("puts_end_ms").asLong() < struckAt.get()) {
                violations.stuck("the puts of round %d ended before its fault; use more --puts".formatted(round + 1));
            }
            return parsed;
        } finally {
            load.destroyForcibly();
        }
    }
}
