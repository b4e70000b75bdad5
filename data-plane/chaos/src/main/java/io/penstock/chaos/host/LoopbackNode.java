package io.penstock.chaos.host;

import io.nats.client.Connection;
import io.nats.client.ErrorListener;
import io.nats.client.Nats;
import io.nats.client.Options;
import io.penstock.chaos.check.Violations;
import io.penstock.testkit.FreePorts;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/** A server process on free loopback ports, with a wall clock of its own. It needs no root. */
public final class LoopbackNode implements AutoCloseable {
    private static final String HOST = "127.0.0.1";
    private static final Duration PATIENCE = Duration.ofSeconds(10);

    private final Path folder;
    private final Path executable;
    private final int clientPort;
    private final int monitorPort;
    private final int routePort;
    private final int peerPort;
    private final WallClock clock;
    private final NodeProcess process;
    private final NodeLog log;
    private final Map<String, String> environment = new HashMap<>();

    /** @param folder takes the configuration and the log; its name is the node's in reports */
    public LoopbackNode(Path folder, Path executable) throws IOException {
        this.folder = Files.createDirectories(folder);
        this.executable = executable;
        List<Integer> ports = FreePorts.take(4);
        this.clientPort = ports.get(0);
        this.monitorPort = ports.get(1);
        this.routePort = ports.get(2);
        this.peerPort = ports.get(3);
        this.clock = new WallClock(folder);
        this.process = new NodeProcess(folder.getFileName().toString());
        this.log = new NodeLog(folder.getFileName().toString(), folder.resolve("node.log"));
    }

    public WallClock clock() {
        return clock;
    }

    public String routeAddress() {
        return HOST + ":" + routePort;
    }

    public String peerAddress() {
        return HOST + ":" + peerPort;
    }

    /** The URL for a user whose password is its name. */
    public String url(String user) {
        return "nats://%s:%1$s@%s:%d".formatted(user, HOST, clientPort);
    }

    /** Writes the configuration, and adds the ports for clients and monitoring to it. */
    public void configure(String configuration) {
        try {
            Files.writeString(
                    folder.resolve("node.conf"),
                    "listen: \"%s:%d\"\nhttp: \"%1$s:%d\"\n%s".formatted(HOST, clientPort, monitorPort, configuration));
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    /** Sets the memory of later starts, such as {@code 1GiB}. */
    public void limitMemory(String size) {
        environment.put("PENSTOCK_MEMORY", size);
    }

    public boolean healthy() {
        return get("/healthz").contains("\"ok\"");
    }

    public void start() {
        List<String> command =
                List.of(executable.toString(), "-c", folder.resolve("node.conf").toString());
        ProcessBuilder builder = log.builder(command, executable);
        builder.environment().putAll(clock.environment());
        builder.environment().putAll(environment);
        process.start(builder);
    }

    public boolean running() {
        return process.running();
    }

    /** SIGTERM, and waits for the end. */
    public void stop() {
        process.end(Process::destroy);
    }

    /** SIGKILL, and waits for the end. */
    public void kill() {
        process.end(Process::destroyForcibly);
    }

    /** SIGHUP. */
    public void reload() {
        signal("-HUP");
    }

    /** Copies a folder as a snapshot of the disk would: a running process is paused meanwhile. */
    public void snapshot(Path from, Path to) {
        whilePaused(() -> Commands.run("cp", "-a", from.toString(), to.toString()));
    }

    /** Stops a running process with SIGSTOP for as long as the action takes. */
    public void whilePaused(Runnable action) {
        boolean pause = running();
        if (pause) {
            signal("-STOP");
            if (ChaosCluster.await(PATIENCE, process::frozen) == null) {
                throw new IllegalStateException("process " + process.pid() + " does not pause");
            }
        }
        action.run();
        if (pause) {
            signal("-CONT");
        }
    }

    private void signal(String name) {
        Commands.run("kill", name, Long.toString(process.pid()));
    }

    /** The exit code of a process that has ended as expected. */
    public int expectedExit() {
        return process.expectedExit();
    }

    /** The first line of the latest process that contains the text. */
    public Optional<String> logged(String text) {
        return log.latest().filter(line -> line.contains(text)).findFirst();
    }

    /** A monitoring page, empty when there is no answer. */
    public String get(String page) {
        return ChaosNode.get(URI.create("http://" + HOST + ":" + monitorPort + page));
    }

    /** A connection to this node only, which closes when it breaks. */
    public Connection connect(String user) throws IOException, InterruptedException {
        return Nats.connect(new Options.Builder()
                .server(url(user))
                .noReconnect()
                .ignoreDiscoveredServers()
                .connectionTimeout(PATIENCE)
                .errorListener(new ErrorListener() {})
                .build());
    }

    /** Reports processes that ended by themselves, failed assertions, and errors that contain none of the given texts. */
    public void checkCrashes(List<String> explainedErrors, Violations violations) {
        process.crashes().forEach(crash -> violations.add("crash", crash));
        log.check(explainedErrors, violations);
    }

    @Override
    public void close() {
        if (running()) {
            kill();
        }
    }
}
