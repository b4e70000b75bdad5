package io.penstock.benchmarks.distance;

import static io.penstock.testkit.ServerProcess.freePort;

import io.penstock.benchmarks.client.Api;
import io.penstock.benchmarks.client.ApiConnection;
import io.penstock.benchmarks.client.RequestLoad;
import io.penstock.benchmarks.comparison.Report.Round;
import io.penstock.benchmarks.process.DelayedLink;
import io.penstock.benchmarks.process.Period;
import io.penstock.benchmarks.process.ServerProcess;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;

/** A hub with a full stream, and a leaf node in another region that mirrors it. */
final class DistantMirrors implements AutoCloseable {
    private static final String JETSTREAM = "jetstream { store_dir: \"@STORE@\", sync_interval: \"2m\", domain: %s }\n";
    private static final long LIMIT_NANOS = 120_000_000_000L;

    private final DelayedLink link = new DelayedLink(freePort(), DelayedLink.BETWEEN_REGIONS);
    private final int messages;
    private ServerProcess hub;
    private ServerProcess leaf;

    DistantMirrors(Path executable, int messages) throws IOException, InterruptedException {
        this.messages = messages;
        try {
            hub = ServerProcess.start(
                    executable,
                    JETSTREAM.formatted("hub")
                            + "leafnodes { listen: \"127.0.0.1:%d\", no_advertise: true, compression: off }\n"
                                    .formatted(link.target()));
            leaf = ServerProcess.start(
                    executable,
                    JETSTREAM.formatted("leaf")
                            + "leafnodes { remotes: [{url: \"nats://127.0.0.1:%d\", compression: off}] }\n"
                                    .formatted(link.port()));
            hub.awaitLog("Leafnode connection created");
            fill();
        } catch (IOException | InterruptedException | RuntimeException e) {
            close();
            throw e;
        }
    }

    private void fill() throws IOException, InterruptedException {
        byte[] body = new byte[1 << 10];
        try (ApiConnection connection = ApiConnection.open(hub.port())) {
            new Api(connection).create(Api.stream("S", "s").put("num_replicas", 1));
            RequestLoad.untilRefused(500, messages, (_, _) -> new RequestLoad.Request(connection, "s", body))
                    .requireSuccess();
        }
    }

    /** Makes the mirrors, waits until all have every message, and deletes them. */
    Round catchUp(int mirrors) throws IOException, InterruptedException {
        try (ApiConnection connection = ApiConnection.open(leaf.port())) {
            Api api = new Api(connection);
            long cpu = hub.cpuNanos() + leaf.cpuNanos();
            long begin = System.nanoTime();
            for (int i = 0; i < mirrors; i++) {
                String config = "{'name':'M" + i + "','mirror':{'name':'S','external':{'api':'$JS.hub.API'}}}";
                api.require("STREAM.CREATE.M" + i, config.replace('\'', '"'));
            }
            for (int i = 0; i < mirrors; i++) {
                while (api.require("STREAM.INFO.M" + i, "")
                                .at("/state/messages")
                                .asLong()
                        < messages) {
                    if (System.nanoTime() - begin > LIMIT_NANOS) {
                        throw new IOException("a mirror has not caught up in two minutes");
                    }
                    Period.elapse(Duration.ofMillis(20));
                }
            }
            double copied = (double) mirrors * messages;
            Round round = new Round(
                    copied * 1e9 / (System.nanoTime() - begin), (hub.cpuNanos() + leaf.cpuNanos() - cpu) / copied, 0);
            for (int i = 0; i < mirrors; i++) {
                api.require("STREAM.DELETE.M" + i, "");
            }
            return round;
        }
    }

    @Override
    public void close() throws IOException {
        try (ServerProcess _ = hub;
                ServerProcess _ = leaf) {
            link.close();
        }
    }
}
