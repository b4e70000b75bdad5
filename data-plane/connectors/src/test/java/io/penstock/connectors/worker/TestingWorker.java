package io.penstock.connectors.worker;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.awaitility.Awaitility.await;

import java.io.IOException;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/** A real worker process, which may connect to 127.0.0.1. */
public final class TestingWorker implements AutoCloseable {
    private static final Pattern STARTED = Pattern.compile("Started as (\\S+);.* port (\\d+)\\R");
    private static final List<String> QUICK_START = List.of(
            "-XX:TieredStopAtLevel=1",
            "-XX:C1MaxInlineSize=10",
            "-XX:MetaspaceSize=128m",
            "-XX:+UnlockDiagnosticVMOptions",
            "-XX:-BytecodeVerificationRemote");

    private final Process process;
    private final Path log;

    private TestingWorker(Process process, Path log) {
        this.process = process;
        this.log = log;
    }

    public static TestingWorker start(TestingServices services, String brokerUrls, Path log) throws IOException {
        return start(services, brokerUrls, log, String.join(" ", QUICK_START));
    }

    public static TestingWorker start(TestingServices services, String brokerUrls, Path log, String runnerJavaOptions)
            throws IOException {
        ProcessBuilder builder = new ProcessBuilder(
                        Path.of(System.getProperty("java.home"), "bin", "java").toString(),
                        "-Xmx96m",
                        "-XX:+UseSerialGC",
                        "-Djava.io.tmpdir=" + log.toAbsolutePath().getParent(),
                        "-cp",
                        System.getProperty("java.class.path"),
                        WorkerMain.class.getName())
                .redirectErrorStream(true)
                .redirectOutput(log.toFile());
        builder.command().addAll(1, QUICK_START);
        builder.environment()
                .putAll(Map.of(
                        "PENSTOCK_CONTROL_PLANE_URL",
                        services.url(),
                        "PENSTOCK_ACCOUNT_SERVICE_URL",
                        services.url(),
                        "PENSTOCK_BROKER_URLS",
                        brokerUrls,
                        "PENSTOCK_CONNECTORS_HEARTBEAT_SECRET",
                        services.heartbeatSecret,
                        "PENSTOCK_CONNECTORS_GRANT_SECRET",
                        services.grantSecret,
                        "PENSTOCK_CONNECTORS_ALLOW",
                        "127.0.0.1",
                        "PENSTOCK_CONNECTORS_HTTP_PORT",
                        "0",
                        "PENSTOCK_CONNECTORS_RUNNER_JAVA_OPTS",
                        runnerJavaOptions));
        return new TestingWorker(builder.start(), log);
    }

    /** Waits for the worker to start. */
    public String id() {
        return started().group(1);
    }

    public URI url(String path) {
        return URI.create("http://127.0.0.1:" + started().group(2) + path);
    }

    public ProcessHandle process() {
        return process.toHandle();
    }

    public String log() throws IOException {
        return new String(Files.readAllBytes(log), UTF_8);
    }

    /** Kills the worker and its runners. */
    public void kill() {
        withRunners().forEach(ProcessHandle::destroyForcibly);
        process.onExit().join();
    }

    public void freeze() throws IOException {
        signal("-STOP");
    }

    public void thaw() throws IOException {
        signal("-CONT");
    }

    @Override
    public void close() {
        kill();
    }

    private MatchResult started() {
        return await().atMost(Duration.ofMinutes(2))
                .until(() -> STARTED.matcher(log()).results().findFirst(), Optional::isPresent)
                .orElseThrow();
    }

    private List<ProcessHandle> withRunners() {
        return process.isAlive()
                ? Stream.concat(Stream.of(process.toHandle()), process.children())
                        .toList()
                : List.of();
    }

    private void signal(String name) throws IOException {
        for (ProcessHandle target : withRunners()) {
            new ProcessBuilder("kill", name, Long.toString(target.pid()))
                    .start()
                    .onExit()
                    .join();
        }
    }
}
