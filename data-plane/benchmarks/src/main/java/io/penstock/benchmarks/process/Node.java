package io.penstock.benchmarks.process;

import static io.penstock.testkit.ServerProcess.freePort;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.HttpURLConnection;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.stream.Collectors;

/** A node of a cluster under measurement: stopped and started again with what it has on disk. */
public final class Node {
    private static final long STOP_SECONDS = 120;

    /**
     * What a measurement adds to a node.
     *
     * @param jetStream goes into the jetstream block
     * @param configuration goes to the top level of the file
     */
    public record Settings(String jetStream, String configuration, Map<String, String> environment) {
        public static final Settings NONE = new Settings("", "", Map.of());
    }

    private final Path executable;
    private final Path folder;
    private final String name;
    private final int port = freePort();
    private final int monitor = freePort();
    private final int leafPort = freePort();
    private final int mqttPort = freePort();
    private final Settings settings;
    private Process process;

    public Node(Path executable, Path folder, String name, Settings settings) {
        this.settings = settings;
        this.executable = executable;
        this.folder = folder;
        this.name = name;
    }

    /** Writes the file that makes it part of a cluster. */
    public void configure(int route, List<Integer> routes) throws IOException {
        configure(route, routes, "");
    }

    /** @param cluster goes into the cluster block */
    void configure(int route, List<Integer> routes, String cluster) throws IOException {
        String addresses =
                routes.stream().map(r -> "\"nats-route://127.0.0.1:" + r + '"').collect(Collectors.joining(", "));
        Files.writeString(folder.resolve(name + ".conf"), """
                server_name: %1$s
                server_tags: ["az:%1$s"]
                listen: "127.0.0.1:%2$d"
                http: "127.0.0.1:%3$d"
                jetstream { store_dir: "%4$s", unique_tag: "az:"
                  %5$s }
                cluster { name: bench, listen: "127.0.0.1:%6$d", routes: [%7$s]
                  %9$s }
                %8$s
                """.formatted(
                name, port, monitor, store(), settings.jetStream(), route, addresses, configuration(), cluster));
    }

    /** Writes the file of a node that is alone. */
    public void configureAlone() throws IOException {
        Files.writeString(folder.resolve(name + ".conf"), """
                listen: "127.0.0.1:%d"
                http: "127.0.0.1:%d"
                jetstream { store_dir: "%s"
                  %s }
                %s
                """.formatted(
                        port, monitor, store(), settings.jetStream(), configuration()));
    }

    private String configuration() {
        return settings.configuration()
                .replace("@LEAF_PORT@", Integer.toString(leafPort))
                .replace("@MQTT_PORT@", Integer.toString(mqttPort));
    }

    public void start() throws IOException {
        ProcessBuilder builder = new ProcessBuilder(
                        executable.toString(),
                        "-c",
                        folder.resolve(name + ".conf").toString())
                .redirectErrorStream(true)
                .redirectOutput(ProcessBuilder.Redirect.appendTo(log().toFile()));
        builder.environment().putAll(settings.environment());
        process = builder.start();
    }

    /** Lets it end in order, or kills it. */
    public void stop(boolean kill) {
        if (process == null) {
            return;
        }
        if (kill) {
            process.destroyForcibly();
        } else {
            process.destroy();
        }
        try {
            if (!process.waitFor(STOP_SECONDS, TimeUnit.SECONDS)) {
                process.destroyForcibly();
                process.onExit().join();
            }
        } catch (InterruptedException e) {
            process.destroyForcibly();
            Thread.currentThread().interrupt();
        }
    }

    /** Whether it says that it is ready: it listens, and everything it has is up to date. */
    public boolean healthy() throws IOException {
        return healthy("") && healthy("?joined=1");
    }

    public boolean healthy(String query) throws IOException {
        if (!process.isAlive()) {
            throw new IOException(name + " has ended; the end of its log:\n" + tail());
        }
        try {
            HttpURLConnection http = (HttpURLConnection) URI.create("http://127.0.0.1:" + monitor + "/healthz" + query)
                    .toURL()
                    .openConnection();
            http.setConnectTimeout(2_000);
            http.setReadTimeout(10_000);
            int code = http.getResponseCode();
            http.disconnect();
            return code == 200;
        } catch (IOException e) {
            return false;
        }
    }

    public String tail() {
        try {
            List<String> lines = Files.readAllLines(log());
            return String.join("\n", lines.subList(Math.max(0, lines.size() - 20), lines.size()));
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    public Path log() {
        return folder.resolve(name + ".log");
    }

    public Path store() {
        return folder.resolve(name + ".store");
    }

    public String name() {
        return name;
    }

    public int port() {
        return port;
    }

    /** A free port, which replaces {@code @LEAF_PORT@} in the configuration of a cluster's node. */
    public int leafPort() {
        return leafPort;
    }

    /** A free port, which replaces {@code @MQTT_PORT@} in the configuration. */
    public int mqttPort() {
        return mqttPort;
    }

    public int monitorPort() {
        return monitor;
    }

    public String url() {
        return "nats://127.0.0.1:" + port;
    }

    public long pid() {
        return process.pid();
    }
}
