package io.penstock.benchmarks.fleet;

import com.sun.management.UnixOperatingSystemMXBean;
import io.penstock.benchmarks.process.Usage;
import io.penstock.testkit.faults.SlowDisk;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.lang.management.ManagementFactory;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.concurrent.Callable;
import java.util.function.ToDoubleFunction;
import java.util.stream.Stream;
import picocli.CommandLine.Command;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.Spec;

/** What many small tenants cost, compared with the same traffic from one. */
@Command(
        name = "fleet",
        mixinStandardHelpOptions = true,
        sortOptions = false,
        description = {
            "Many small tenants on three nodes. Each number of tenants and each side gets fresh nodes and a row.",
            "",
            "A tenant has an account, a stream of three replicas, a publisher and a worker, each with a connection"
                    + " to one of the nodes. The first tenant's are on a follower. The worker pulls as nats.go's"
                    + " Consume does (batch 500, 30 s expiry, heartbeats) and sends plain acks. First pulls are"
                    + " shorter, so that they do not all expire together.",
            "",
            "Messages of 1 KiB go to random tenants in an open loop. A wait runs from the intended send to the first"
                    + " delivery; an undelivered message that was not refused counts until the run ends. A publish is"
                    + " never repeated, and has failed if it is refused or not acknowledged in 5 s. A message is"
                    + " missing if it was acknowledged, and is not delivered 90 s after the load.",
            "",
            "Cores, resident memory (at the end of the measured time) and written MiB/s (write_bytes in /proc) are"
                    + " those of the three nodes together. The disk's operations and MiB/s are the completed writes"
                    + " of the temporary folder's device in /proc/diskstats, by any process.",
            "",
            "Then, under the same load, the node that led the first tenant's stream gets SIGKILL and is started at"
                    + " once. Its clients move to the next node. It is ready when /healthz says so, and the load ends"
                    + " up to 5 s later.",
            "",
            "The side stack is a local stack of its own, with billing and history. Each tenant is an organisation on"
                    + " the Free plan with one managed account, and logs in by password. Cores, memory and written"
                    + " MiB/s leave out the services; the disk's figures include their database.",
            "",
            "Exits with 1 if a run fails, a message is missing or the node does not become ready.",
            ""
        })
public final class FleetCommand implements Callable<Integer> {
    private static final String OURS = "ours";
    private static final String REFERENCE_FSYNC = "reference-fsync";
    private static final String STACK = "stack";
    private static final List<String> SIDES = List.of(OURS, REFERENCE_FSYNC, "reference", STACK);

    private static final int MAX_TENANTS = 20_000;
    private static final int MAX_RATE = 10_000;
    private static final int MAX_SECONDS = 3_600;
    private static final int MAX_MESSAGES = 5_000_000;
    private static final int MAX_HEAVY_MIB = 1_000;
    private static final int MAX_HEAVY_BYTES = 1 << 20;
    private static final int MAX_SYNC_MILLIS = 1_000;
    private static final int SPARE_DESCRIPTORS = 200;

    private record Row(String side, int tenants, FleetRun.Result result) {}

    @Spec
    private CommandSpec command;

    @Option(
            names = "--tenants",
            split = "\\s*,\\s*",
            splitSynopsisLabel = ",",
            paramLabel = "N",
            defaultValue = "1,500",
            description = "Numbers of tenants; ratios are to the first. Default: 1,500, which is 1 and 500.")
    private List<Integer> tenants;

    @Option(
            names = "--rate",
            paramLabel = "N",
            defaultValue = "300",
            description = "Messages a second, for all tenants together. Default: 300.")
    private int rate;

    @Option(
            names = "--warm-up",
            paramLabel = "SECONDS",
            defaultValue = "60",
            description = "Load before the measured time. Default: 60.")
    private int warmUpSeconds;

    @Option(
            names = "--seconds",
            paramLabel = "SECONDS",
            defaultValue = "60",
            description = "The measured time. Default: 60.")
    private int seconds;

    @Option(
            names = {"--side", "--sides"},
            split = "\\s*,\\s*",
            splitSynopsisLabel = ",",
            paramLabel = "SIDE",
            defaultValue = "ours,reference-fsync,reference",
            description = "ours, which syncs before it acknowledges; reference-fsync, which is nats-server with"
                    + " sync_interval: always; reference; or stack, which is ours with all services."
                    + " Default: all but stack.")
    private List<String> sides;

    @Option(
            names = "--heavy",
            paramLabel = "MIB",
            defaultValue = "0",
            description = "Another account writes so many MiB a second, in messages of random bytes, into a"
                    + " stream of 256 MiB. The report has the acknowledged rate.")
    private double heavyMib;

    @Option(
            names = "--heavy-size",
            paramLabel = "BYTES",
            defaultValue = "65536",
            description = "The size of that account's messages. Default: 65536.")
    private int heavyBytes;

    @Option(
            names = "--replay",
            description = "Until the kill, another account replays 100,000 messages of 1 KiB again and again.")
    private boolean replay;

    @Option(
            names = "--slow-sync",
            paramLabel = "MS",
            defaultValue = "0",
            description = "Milliseconds added to each sync once the tenants exist. Needs --side ours and a C compiler.")
    private int syncMillis;

    @Option(names = "--ours", required = true, paramLabel = "FILE", description = "Our nats-server executable.")
    private Path ours;

    @Option(names = "--reference", paramLabel = "FILE", description = "The reference nats-server executable.")
    private Path reference;

    @Option(names = "--checkout", paramLabel = "FOLDER", description = "The built checkout whose stack is started.")
    private Path checkout;

    @Option(names = "--nats", paramLabel = "FILE", description = "The nats CLI.")
    private Path cli;

    private final List<Row> rows = new ArrayList<>();

    @Override
    public Integer call() throws IOException, InterruptedException {
        sides = sides.stream()
                .map(side -> side.strip().toLowerCase(Locale.ROOT))
                .distinct()
                .toList();
        checkNumbers();
        checkSides();
        SlowDisk disk = syncMillis == 0 ? null : slowDisk();
        boolean whole = true;
        for (String side : sides) {
            for (int count : tenants) {
                try {
                    FleetRun.Result result = measure(side, count, disk);
                    rows.add(new Row(side, count, result));
                    System.err.println(steadyLine(rows.getLast()));
                    whole &= result.measured().missing() + result.kill().missing() == 0
                            && !Double.isNaN(result.readySeconds());
                } catch (IOException e) {
                    System.out.printf("%s with %,d tenants FAILED: %s%n", side, count, e.getMessage());
                    whole = false;
                }
            }
        }
        if (!rows.isEmpty()) {
            print();
        }
        return whole ? 0 : 1;
    }

    private void checkNumbers() {
        require(!tenants.isEmpty(), "--tenants needs a number, or a list such as 1,500");
        for (int count : tenants) {
            require(
                    count >= 1 && count <= MAX_TENANTS,
                    "--tenants takes numbers from 1 to " + MAX_TENANTS + ", not " + count
                            + "; a comma separates two numbers, so write 5000 without one");
        }
        requireRange("--rate", rate, 1, MAX_RATE);
        requireRange("--warm-up", warmUpSeconds, 0, MAX_SECONDS);
        requireRange("--seconds", seconds, 1, MAX_SECONDS);
        requireRange("--heavy", heavyMib, 0, MAX_HEAVY_MIB);
        requireRange("--heavy-size", heavyBytes, 1, MAX_HEAVY_BYTES);
        requireRange("--slow-sync", syncMillis, 0, MAX_SYNC_MILLIS);
        require(!replay || cli != null, "--replay needs --nats");
        require(
                rate * (warmUpSeconds + seconds) <= MAX_MESSAGES,
                "a run can have " + MAX_MESSAGES + " messages; lower --rate, --warm-up or --seconds");
        long needed = 2L * Collections.max(tenants) + SPARE_DESCRIPTORS;
        if (ManagementFactory.getOperatingSystemMXBean() instanceof UnixOperatingSystemMXBean system) {
            require(
                    needed <= system.getMaxFileDescriptorCount(),
                    Collections.max(tenants) + " tenants need " + needed + " open files, but the limit is "
                            + system.getMaxFileDescriptorCount() + "; raise ulimit -n");
        }
    }

    private void checkSides() {
        require(!sides.isEmpty(), "--side needs one of " + String.join(", ", SIDES));
        for (String side : sides) {
            require(SIDES.contains(side), "no side is called '" + side + "': there are " + String.join(", ", SIDES));
            if (side.equals(STACK)) {
                require(syncMillis == 0, "--slow-sync cannot slow the side stack; give --side ours");
                require(checkout != null, "the side stack needs --checkout");
                continue;
            }
            require(
                    syncMillis == 0 || side.equals(OURS),
                    "--slow-sync cannot slow the side " + side
                            + ": nats-server is a Go program, which does not sync through the C library; give --side ours");
            Path executable = executable(side);
            require(executable != null, "the side " + side + " needs --reference");
            require(
                    Files.isRegularFile(executable) && Files.isExecutable(executable),
                    executable + " is not an executable file");
        }
    }

    private void requireRange(String option, Number value, int min, int max) {
        require(
                value.doubleValue() >= min && value.doubleValue() <= max,
                option + " must be from " + min + " to " + max + ", not " + value);
    }

    private void require(boolean condition, String otherwise) {
        if (!condition) {
            throw new ParameterException(command.commandLine(), otherwise);
        }
    }

    private Path executable(String side) {
        return side.equals(OURS) ? ours : reference;
    }

    /** One for all nodes, whose stores are below the temporary folder. */
    private SlowDisk slowDisk() throws IOException {
        Path work = Files.createTempDirectory("penstock-bench-");
        work.toFile().deleteOnExit();
        try {
            return new SlowDisk(work, work.getParent());
        } catch (UncheckedIOException e) {
            throw new ParameterException(
                    command.commandLine(),
                    "--slow-sync needs a C compiler called cc: " + e.getCause().getMessage(),
                    e);
        } finally {
            try (Stream<Path> files = Files.list(work)) {
                files.forEach(file -> file.toFile().deleteOnExit());
            }
        }
    }

    /** @param disk null unless syncs are slowed */
    private FleetRun.Result measure(String side, int count, SlowDisk disk) throws IOException, InterruptedException {
        System.err.printf("%s with %,d tenants%n", side, count);
        try (FleetNodes nodes = start(side, count, disk)) {
            FleetRun run = new FleetRun(
                    nodes,
                    new FleetRun.Shape(count, rate, warmUpSeconds, seconds, heavyMib, heavyBytes, replay ? cli : null));
            long begin = System.nanoTime();
            run.createTenants();
            System.err.printf(
                    "  created in %.1f s; the nodes are processes %s%n",
                    (System.nanoTime() - begin) / 1e9, nodes.pids());
            return disk == null ? run.measure() : measureSlowed(run, disk);
        }
    }

    private FleetNodes start(String side, int count, SlowDisk disk) throws IOException, InterruptedException {
        if (side.equals(STACK)) {
            return StackFleet.start(checkout, count);
        }
        return BareFleet.start(
                executable(side),
                count,
                side.equals(REFERENCE_FSYNC) ? "sync_interval: always" : "",
                disk == null ? Map.of() : disk.environment());
    }

    private FleetRun.Result measureSlowed(FleetRun run, SlowDisk disk) throws IOException, InterruptedException {
        long before = disk.delayedCalls();
        disk.delay(Duration.ofMillis(syncMillis), SlowDisk.Call.SYNC);
        try {
            FleetRun.Result result = run.measure();
            if (disk.delayedCalls() == before) {
                throw new IOException("--slow-sync delayed no sync of " + ours + "; it cannot slow a Go program");
            }
            return result;
        } finally {
            disk.heal();
        }
    }

    private void print() {
        System.out.printf(
                "%n%,d messages a second for %d s, after %d s%s%s%n",
                rate,
                seconds,
                warmUpSeconds,
                heavyMib > 0
                        ? ", beside a writer of " + heavyMib + " MiB/s in messages of " + heavyBytes + " bytes"
                        : "",
                syncMillis > 0 ? ", each sync " + syncMillis + " ms slower" : "");
        String header = "%-15s %7s %8s %8s %8s %7s %7s %6s %8s %8s %7s %7s %6s %9s%n";
        System.out.printf(
                header,
                "",
                "",
                "p50",
                "p99",
                "max",
                "",
                "",
                "",
                "resident",
                "disk",
                "disk",
                "written",
                "heavy",
                "generator");
        System.out.printf(
                header, "side", "tenants", "ms", "ms", "ms", "failed", "missing", "cores", "GiB", "ops/s", "MiB/s",
                "MiB/s", "MiB/s", "cores");
        rows.forEach(row -> System.out.println(steadyLine(row)));
        if (Double.isNaN(rows.getFirst().result().costs().diskOperationsPerSecond())) {
            System.out.println("The temporary folder's device is not in /proc/diskstats. To use another folder, set"
                    + " JDK_JAVA_OPTIONS=-Djava.io.tmpdir=FOLDER.");
        }
        printRatios();
        System.out.printf(
                "%nA node is killed and started%n%-15s %7s %8s %9s %7s %7s%n",
                "side", "tenants", "ready, s", "published", "failed", "missing");
        for (Row row : rows) {
            FleetRun.Losses kill = row.result().kill();
            System.out.printf(
                    "%-15s %,7d %8.1f %,9d %,7d %,7d%n",
                    row.side(),
                    row.tenants(),
                    row.result().readySeconds(),
                    kill.published(),
                    kill.failed(),
                    kill.missing());
        }
    }

    private static String steadyLine(Row row) {
        FleetRun.Result result = row.result();
        Usage usage = result.costs().usage();
        return "%-15s %,7d %,8.1f %,8.1f %,8.1f %,7d %,7d %6.2f %8.2f %,8.0f %7.1f %7.1f %6.1f %9.2f"
                .formatted(
                        row.side(),
                        row.tenants(),
                        result.p50(),
                        result.p99(),
                        result.max(),
                        result.measured().failed(),
                        result.measured().missing(),
                        usage.cores(),
                        usage.residentMib() / 1024.0,
                        result.costs().diskOperationsPerSecond(),
                        result.costs().diskMibPerSecond(),
                        usage.writtenMibPerSecond(),
                        result.costs().heavyMibPerSecond(),
                        usage.clientCores());
    }

    private void printRatios() {
        String header = "%nRatios%n%-15s %7s %7s %8s %8s %6s %8s %8s%n"
                .formatted("side", "tenants", "over", "p50", "p99", "cores", "resident", "disk ops");
        Row base = rows.getFirst();
        for (Row row : rows.subList(1, rows.size())) {
            if (!row.side().equals(base.side())) {
                base = row;
                continue;
            }
            System.out.printf(
                    "%s%-15s %,7d %,7d %8.2f %8.2f %6.2f %8.2f %8.2f%n",
                    header,
                    row.side(),
                    row.tenants(),
                    base.tenants(),
                    ratio(row, base, FleetRun.Result::p50),
                    ratio(row, base, FleetRun.Result::p99),
                    ratio(row, base, result -> result.costs().usage().cores()),
                    ratio(row, base, result -> result.costs().usage().residentMib()),
                    ratio(row, base, result -> result.costs().diskOperationsPerSecond()));
            header = "";
        }
    }

    private static double ratio(Row row, Row base, ToDoubleFunction<FleetRun.Result> figure) {
        return figure.applyAsDouble(row.result()) / figure.applyAsDouble(base.result());
    }
}
