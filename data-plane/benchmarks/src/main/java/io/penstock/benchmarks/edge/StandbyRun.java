package io.penstock.benchmarks.edge;

import static io.penstock.testkit.ServerProcess.freePort;

import com.fasterxml.jackson.databind.JsonNode;
import io.penstock.benchmarks.client.Api;
import io.penstock.benchmarks.client.ApiConnection;
import io.penstock.benchmarks.client.Latencies;
import io.penstock.benchmarks.client.RequestLoad;
import io.penstock.benchmarks.process.DelayedLink;
import io.penstock.benchmarks.process.ServerProcess;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.concurrent.locks.LockSupport;

/** A stream in the west and its standby in the east: two single nodes with a round trip of 70 ms. */
final class StandbyRun implements AutoCloseable {
    private static final Duration PATIENCE = Duration.ofMinutes(10);
    private static final long POLL_NANOS = 100_000_000L;
    private static final int IN_FLIGHT = 64;

    private interface Condition {
        boolean holds() throws IOException, InterruptedException;
    }

    private final class Region {
        private final String name;
        private final DelayedLink link = new DelayedLink(freePort(), DelayedLink.BETWEEN_REGIONS);
        private ServerProcess server;
        private ApiConnection connection;
        private Api api;

        Region(String name) throws IOException {
            this.name = name;
        }

        /** Kills the present process, if there is one. */
        void start(Path executable) throws IOException, InterruptedException {
            stop();
            server = ServerProcess.start(executable, """
                    server_name: %1$s1
                    jetstream { store_dir: "%2$s" }
                    gateway { name: %1$s, listen: "127.0.0.1:%3$d", advertise: "127.0.0.1:%4$d"
                      gateways: [{name: east, url: "nats://127.0.0.1:%5$d"}, {name: west, url: "nats://127.0.0.1:%6$d"}] }
                    """.formatted(
                    name, stores.resolve(name), link.target(), link.port(), east.link.port(), west.link.port()));
            server.awaitLog("Server is ready");
            connection = ApiConnection.open(server.port());
            api = new Api(connection);
        }

        void stop() throws IOException {
            if (server != null) {
                server.close();
                server = null;
            }
            if (connection != null) {
                connection.close();
            }
        }

        JsonNode poll(String subject) throws InterruptedException {
            return api.attempt("$JS.API." + subject, new byte[0]);
        }

        void require(String subject, String body) throws IOException, InterruptedException {
            api.require(subject, body.replace('\'', '"'));
        }
    }

    private final Path stores = Files.createTempDirectory("penstock-standby-");
    private final Region east = new Region("east");
    private final Region west = new Region("west");
    private final Jobs jobs = new Jobs();
    private final Workers workers;
    private final Duration period;
    private final int rate;

    /**
     * @param period of each measurement
     * @param rate jobs a second
     */
    StandbyRun(Duration period, int rate, Workers workers) throws IOException {
        this.workers = workers;
        this.period = period;
        this.rate = rate;
    }

    /** Measures with a stream of a tenth of the size, and then of the whole. */
    void measure(Path ours, int mib, int idleStandbys) throws IOException, InterruptedException {
        start(ours);
        int tenth = mib * ((1 << 20) / Jobs.BYTES) / 10;
        fill("S.fill", tenth);
        mirror("S");
        awaitCut("S");
        steady("a tenth");
        fill("S.fill", 8 * tenth);
        awaitCut("S");
        // Both servers have compiled their code by now.
        west.require("STREAM.CREATE.ALONE", "{'name':'ALONE'}");
        double alone = peak("without a standby", "ALONE", tenth);
        System.out.printf("ratio of the peak rates: %.2f%n", peak("with a standby", "S.fill", tenth) / alone);
        awaitCut("S");
        steady(mib + " MiB");
        jobs.start(rate);
        promote();
        idle(idleStandbys);
    }

    /** Makes the standby with the previous release, upgrades one region after the other under load, and promotes. */
    void upgrade(Path previous, Path ours, boolean originFirst) throws IOException, InterruptedException {
        start(previous);
        mirror("S");
        jobs.start(rate);
        for (Region region : originFirst ? List.of(west, east) : List.of(east, west)) {
            long last = west.poll("STREAM.INFO.S").at("/state/last_seq").asLong();
            await(
                    "a copy",
                    () -> east.poll("STREAM.INFO.S_M").at("/state/last_seq").asLong() > last + rate);
            region.start(ours);
            if (region == west) {
                jobs.use(west.connection);
                // The new process has another port.
                workers.stop();
                workers.start(west.server.url());
            }
            awaitRegions();
        }
        awaitCut("S");
        System.out.printf("upgraded the %s region first%n", originFirst ? "origin's" : "standby's");
        promote();
    }

    private void start(Path executable) throws IOException, InterruptedException {
        east.start(executable);
        west.start(executable);
        awaitRegions();
        west.require("STREAM.CREATE.S", "{'name':'S','subjects':['S.>']}");
        workers.start(west.server.url());
        awaitWorkers();
        jobs.use(west.connection);
    }

    private void awaitRegions() throws IOException, InterruptedException {
        for (Region region : List.of(east, west)) {
            await("both regions", () -> {
                JsonNode info = region.poll("INFO");
                return info.has("streams") && !info.has("missing_regions");
            });
        }
    }

    private void mirror(String origin) throws IOException, InterruptedException {
        east.require(
                "STREAM.CREATE." + origin + "_M",
                "{'name':'%1$s_M','mirror':{'name':'%1$s'},'metadata':{'penstock.failover':'true'}}".formatted(origin));
    }

    private double peak(String what, String subject, int messages) throws IOException, InterruptedException {
        long cpu = west.server.cpuNanos();
        double peak = fill(subject, messages);
        System.out.printf(
                "origin's peak rate %s: %,.0f msg/s, %.1f us of its CPU each%n",
                what, peak, (west.server.cpuNanos() - cpu) / 1e3 / messages);
        return peak;
    }

    private double fill(String subject, int messages) throws IOException, InterruptedException {
        byte[] body = new byte[Jobs.BYTES];
        return RequestLoad.untilRefused(
                        IN_FLIGHT, messages, (_, _) -> new RequestLoad.Request(west.connection, subject, body))
                .requireSuccess()
                .rate();
    }

    private static Instant cutAt(JsonNode info) {
        JsonNode failover = info.path("failover");
        return failover.path("takes_cuts").asBoolean() && failover.has("copied_at")
                ? Instant.parse(failover.get("copied_at").asText())
                : Instant.EPOCH;
    }

    private void awaitCut(String origin) throws IOException, InterruptedException {
        Instant since = Instant.now();
        await("a cut", () -> cutAt(east.poll("STREAM.INFO." + origin + "_M")).isAfter(since));
    }

    private void steady(String size) throws IOException, InterruptedException {
        Latencies ages = new Latencies();
        long bytes = carried();
        long cpu = west.server.cpuNanos();
        int before = jobs.stored();
        jobs.start(rate);
        Instant end = Instant.now().plus(period);
        await("the period's end", () -> {
            ages.add(Duration.between(cutAt(east.api.require("STREAM.INFO.S_M", "")), Instant.now())
                    .toNanos());
            return Instant.now().isAfter(end);
        });
        jobs.stop();
        awaitCut("S");
        int stored = jobs.stored() - before;
        System.out.printf(
                "%s, %,d jobs: the cut's age p50 %,.0f ms, p99 %,.0f ms; a job takes %,d B on the link and %,d us at the origin%n",
                size,
                stored,
                ages.at(0.5),
                ages.at(0.99),
                (carried() - bytes) / stored,
                (west.server.cpuNanos() - cpu) / 1_000 / stored);
    }

    private void promote() throws IOException, InterruptedException {
        awaitJobs();
        var _ = jobs.takePauseSeconds();
        east.require("STREAM.PROMOTE.S_M", "{'planned':true}");
        awaitJobs();
        jobs.stop();
        awaitWorkers();
        System.out.printf(
                "planned promotion: publishes paused for %.2f s; %d of %,d jobs lost, %d repeated after %,d confirmed acks%n",
                jobs.takePauseSeconds(), jobs.lost(workers), jobs.stored(), workers.repeated(), workers.confirmed());
        workers.stop();
    }

    /** Waits until no job up to now can come again. The workers' own publishes move their floors past the last one. */
    private void awaitWorkers() throws IOException, InterruptedException {
        long last = west.api.require("STREAM.INFO.S", "").at("/state/last_seq").asLong();
        for (String name : Workers.NAMES) {
            await(
                    "the " + name + " worker",
                    () -> west.poll("CONSUMER.INFO.S." + name)
                                    .at("/ack_floor/stream_seq")
                                    .asLong()
                            > last);
        }
    }

    private void awaitJobs() throws IOException, InterruptedException {
        int before = jobs.stored();
        await("more jobs", () -> jobs.stored() > before + rate);
    }

    private void idle(int standbys) throws IOException, InterruptedException {
        for (int i = 0; i < standbys; i++) {
            west.require("STREAM.CREATE.I" + i, "{'name':'I" + i + "'}");
            mirror("I" + i);
        }
        awaitCut("I" + (standbys - 1));
        System.out.printf(
                "%d idle standbys: %,.0f B/s each on the link, with all other traffic%n",
                standbys, idleRate() / standbys);
    }

    private double idleRate() throws IOException, InterruptedException {
        long bytes = carried();
        Instant end = Instant.now().plus(period);
        await("the period's end", () -> Instant.now().isAfter(end));
        return (carried() - bytes) * 1e3 / period.toMillis();
    }

    private long carried() {
        return east.link.carried() + west.link.carried();
    }

    private void await(String what, Condition condition) throws IOException, InterruptedException {
        for (Instant end = Instant.now().plus(PATIENCE); !condition.holds(); LockSupport.parkNanos(POLL_NANOS)) {
            workers.requireRunning();
            if (Instant.now().isAfter(end)) {
                throw new IOException("waited in vain for " + what);
            }
        }
    }

    @Override
    public void close() throws IOException {
        workers.stop();
        for (Region region : List.of(east, west)) {
            region.stop();
            region.link.close();
        }
        ServerProcess.deleteAll(stores);
    }
}
