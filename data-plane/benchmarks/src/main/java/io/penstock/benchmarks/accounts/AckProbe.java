package io.penstock.benchmarks.accounts;

import io.penstock.benchmarks.client.ApiConnection;
import io.penstock.benchmarks.client.Latencies;
import io.penstock.benchmarks.client.RequestLoad;
import io.penstock.benchmarks.process.Node;
import java.io.BufferedReader;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.concurrent.locks.LockSupport;

/**
 * The quiet account: publishes one small message at a time, a millisecond apart, and measures each wait for the PubAck. It
 * runs as a process of its own, so that the garbage collections of the load do not count as waits.
 */
public final class AckProbe implements AutoCloseable {
    public static final int PAYLOAD_BYTES = 128;

    private static final long PAUSE_NANOS = 1_000_000;
    private static final long LIMIT_SECONDS = 30;
    private static final int SUSPEND = 's';

    /** @param failed publishes that were refused or not answered */
    public record Waits(long count, long failed, double p99Millis, double longestMillis) {}

    private final Process process;
    private final BufferedReader answers;

    private AckProbe(Process process) {
        this.process = process;
        this.answers = process.inputReader(StandardCharsets.UTF_8);
    }

    /** Creates the quiet account's stream and starts to publish. */
    public static AckProbe start(Node node, int replicas) throws IOException, InterruptedException {
        try (Tenant quiet = new Tenant(node, Tenant.QUIET, replicas)) {
            quiet.create(quiet.stream("quiet").put("max_msgs", 10_000).put("max_consumers", -1));
        }
        String java = Path.of(System.getProperty("java.home"), "bin", "java").toString();
        AckProbe probe = new AckProbe(new ProcessBuilder(
                        java,
                        "-XX:+UseSerialGC",
                        "-XX:TieredStopAtLevel=1",
                        "-Xmn8m",
                        "-Xmx64m",
                        "-cp",
                        System.getProperty("java.class.path"),
                        AckProbe.class.getName(),
                        Integer.toString(node.port()))
                .redirectError(ProcessBuilder.Redirect.INHERIT)
                .start());
        probe.take();
        return probe;
    }

    /** The waits since the last call, the one under way included. */
    public Waits take() throws IOException {
        process.getOutputStream().write('\n');
        process.getOutputStream().flush();
        String line = answers.readLine();
        if (line == null) {
            throw new IOException("the quiet account's publisher has ended");
        }
        String[] fields = line.split(" ", -1);
        return new Waits(
                Long.parseLong(fields[0]),
                Long.parseLong(fields[1]),
                Double.parseDouble(fields[2]),
                Double.parseDouble(fields[3]));
    }

    /** Stops publishing until the next {@link #take}. */
    public void suspend() throws IOException {
        process.getOutputStream().write(SUSPEND);
        process.getOutputStream().flush();
    }

    @Override
    public void close() {
        process.destroyForcibly().onExit().join();
    }

    /** Prints the waits so far for each line on standard input. Ends when its parent does. */
    public static void main(String[] args) throws IOException, InterruptedException {
        ProcessHandle parent = ProcessHandle.current().parent().orElseThrow();
        var _ = parent.onExit().thenRun(() -> Runtime.getRuntime().halt(0));
        try (ApiConnection connection = ApiConnection.open(Integer.parseInt(args[0]), Tenant.QUIET)) {
            Latencies waits = new Latencies();
            long failed = 0;
            while (true) {
                long begin = System.nanoTime();
                failed += publish(connection) ? 0 : 1;
                waits.add(System.nanoTime() - begin);
                if (System.in.available() > 0) {
                    int command = System.in.read();
                    while (command == SUSPEND) {
                        command = System.in.read();
                    }
                    System.out.println(waits.count() + " " + failed + " " + waits.at(0.99) + " " + waits.at(1));
                    waits = new Latencies();
                    failed = 0;
                }
                LockSupport.parkNanos(PAUSE_NANOS);
            }
        }
    }

    private static boolean publish(ApiConnection connection) throws InterruptedException {
        CompletableFuture<Boolean> stored = new CompletableFuture<>();
        try {
            connection.request(
                    "quiet.probe",
                    new byte[PAYLOAD_BYTES],
                    (status, body) ->
                            stored.complete(RequestLoad.problem(status, body).isEmpty()));
            return stored.get(LIMIT_SECONDS, TimeUnit.SECONDS);
        } catch (IOException | ExecutionException | TimeoutException e) {
            return false;
        }
    }
}
