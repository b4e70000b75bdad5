package io.penstock.benchmarks.start;

import io.penstock.benchmarks.client.Api;
import io.penstock.benchmarks.client.ApiConnection;
import io.penstock.benchmarks.client.Spread;
import io.penstock.benchmarks.comparison.Servers;
import io.penstock.benchmarks.comparison.Side;
import io.penstock.benchmarks.process.ServerProcess;
import java.io.IOException;
import java.util.ArrayList;
import java.util.EnumMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/** From fork to the first accepted connection, and the first requests directly after it. */
@Command(
        name = "start",
        mixinStandardHelpOptions = true,
        description = "Time from exec to listening, then for the first login, stream and consumer.")
public final class StartCommand implements Callable<Integer> {
    private static final String JETSTREAM = "jetstream { store_dir: \"@STORE@\" }\n";
    private static final int CLIENT_WARM_UPS = 50;

    @Mixin
    private Servers servers;

    @Option(names = "--starts", defaultValue = "20", description = "Number of starts for each server. Default: 20.")
    private int starts;

    private final Map<String, Map<Side, List<Long>>> steps = new LinkedHashMap<>();

    @Override
    public Integer call() throws IOException, InterruptedException {
        try (ServerProcess server = ServerProcess.start(servers.executable(Side.REFERENCE), JETSTREAM)) {
            for (int i = 0; i < CLIENT_WARM_UPS; i++) {
                firstUse(Side.REFERENCE, server, "warm" + i);
            }
        }
        steps.clear();
        for (int i = 0; i < starts; i++) {
            for (Side side : Side.values()) {
                try (ServerProcess server = ServerProcess.start(servers.executable(side), "")) {
                    add("exec to listening, core", side, server.startNanos());
                }
                try (ServerProcess server = ServerProcess.start(servers.executable(side), JETSTREAM)) {
                    firstUse(side, server, "first");
                }
            }
        }
        String row = "%-34s %20s %20s%n";
        System.out.printf(row, "ms: median (range)", "ours", "reference");
        steps.forEach((step, sides) -> System.out.printf(
                row,
                step,
                Spread.of(sides.get(Side.OURS), nanos -> nanos / 1e6),
                Spread.of(sides.get(Side.REFERENCE), nanos -> nanos / 1e6)));
        return 0;
    }

    private void firstUse(Side side, ServerProcess server, String stream) throws IOException, InterruptedException {
        long begin = System.nanoTime();
        try (ApiConnection connection = ApiConnection.open(server.port())) {
            if (!connection.sendAndWait("")) {
                throw new IOException("the first login failed: " + connection.error());
            }
            long loggedIn = System.nanoTime();
            Api api = new Api(connection);
            api.create(Api.stream(stream, stream).put("num_replicas", 1));
            long created = System.nanoTime();
            api.require(
                    "CONSUMER.CREATE." + stream + ".C",
                    "{\"stream_name\":\"" + stream
                            + "\",\"config\":{\"durable_name\":\"C\",\"ack_policy\":\"explicit\"}}");
            long end = System.nanoTime();
            add("exec to listening, with JetStream", side, server.startNanos());
            add("first login", side, loggedIn - begin);
            add("first stream", side, created - loggedIn);
            add("first consumer", side, end - created);
            add("exec to first consumer", side, server.startNanos() + end - begin);
        }
    }

    private void add(String step, Side side, long nanos) {
        steps.computeIfAbsent(step, _ -> new EnumMap<>(Side.class))
                .computeIfAbsent(side, _ -> new ArrayList<>())
                .add(nanos);
    }
}
