package io.penstock.testkit;

import java.io.IOException;
import java.io.OutputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;

/** Apache Kafka nodes that are both broker and controller. */
public final class KafkaCluster implements AutoCloseable {
    /** The defaults of kafka-server-start.sh and kafka-run-class.sh. */
    private static final List<String> BROKER_FLAGS = List.of(
            "-Xms1G",
            "-Xmx1G",
            "-XX:+UseG1GC",
            "-XX:MaxGCPauseMillis=20",
            "-XX:InitiatingHeapOccupancyPercent=35",
            "-XX:+ExplicitGCInvokesConcurrent",
            "-XX:MaxInlineLevel=15");

    private static final List<String> SMALL_FLAGS = List.of(
            "-Xms192m",
            "-Xmx512m",
            "-XX:+UseSerialGC",
            "-XX:TieredStopAtLevel=1",
            "-XX:C1MaxInlineSize=10",
            "-XX:MetaspaceSize=128m",
            "-XX:+UnlockDiagnosticVMOptions",
            "-XX:-BytecodeVerificationRemote");

    private static final String SMALL_SETTINGS = """
            log.cleaner.dedupe.buffer.size=4194304
            log.index.size.max.bytes=1048576
            """;

    private static final String STARTED = "Kafka Server started";
    private static final int MAX_START_SECONDS = 240;
    private static final String CLUSTER_ID = "q1Sh-9_ISia_zwGINzRvyQ";

    private final Path libraries;
    private final Path folder = Files.createTempDirectory("penstock-kafka-");
    private final List<String> brokerFlags;
    private final List<String> files = new ArrayList<>();
    private final List<String> addresses = new ArrayList<>();
    private final List<Process> processes = new CopyOnWriteArrayList<>();

    private KafkaCluster(Path libraries, List<String> brokerFlags) throws IOException {
        this.brokerFlags = brokerFlags;
        this.libraries = libraries;
    }

    /** Starts a small node for tests in other languages, prints its address, and ends it when standard input closes. */
    public static void main(String[] arguments) throws IOException, InterruptedException {
        try (KafkaCluster cluster = startSmall("")) {
            System.out.println(cluster.bootstrapServers());
            System.in.transferTo(OutputStream.nullOutputStream());
        }
    }

    /** Starts nodes with Kafka's own JVM flags, for measurements, and waits until they serve. */
    public static KafkaCluster start(Path libraries, int size) throws IOException, InterruptedException {
        return start(new KafkaCluster(libraries, BROKER_FLAGS), size, "");
    }

    /**
     * Starts one node that needs little memory and processor time, and waits until it serves.
     *
     * @param settings properties that override the defaults; {@code @LISTENERS@} stands for the two default listeners
     */
    public static KafkaCluster startSmall(String settings) throws IOException, InterruptedException {
        return start(new KafkaCluster(Programs.kafka(), SMALL_FLAGS), 1, SMALL_SETTINGS + settings);
    }

    private static KafkaCluster start(KafkaCluster cluster, int size, String settings)
            throws IOException, InterruptedException {
        Runtime.getRuntime().addShutdownHook(new Thread(cluster::close));
        try {
            cluster.configure(size, settings);
            for (String file : cluster.files) {
                cluster.java(SMALL_FLAGS, "kafka.tools.StorageTool", "format", "-t", CLUSTER_ID, "-c", file);
            }
            for (Process format : cluster.processes) {
                if (format.waitFor() != 0) {
                    throw new IOException("Kafka's storage could not be formatted:\n" + cluster.tail());
                }
            }
            cluster.restart();
            return cluster;
        } catch (IOException | InterruptedException | RuntimeException e) {
            cluster.close();
            throw e;
        }
    }

    /** Sends SIGKILL to all nodes. */
    public void kill() {
        processes.forEach(Process::destroyForcibly);
        processes.forEach(process -> process.onExit().join());
        processes.clear();
    }

    /** Kills the nodes that run, starts all on the same ports and data, and waits until they serve. */
    public void restart() throws IOException, InterruptedException {
        kill();
        Path log = Files.writeString(folder.resolve("log"), "");
        for (String file : files) {
            java(brokerFlags, "kafka.Kafka", file);
        }
        long deadline = System.nanoTime() + TimeUnit.SECONDS.toNanos(MAX_START_SECONDS);
        while (Files.readString(log)
                        .lines()
                        .filter(line -> line.contains(STARTED))
                        .count()
                < files.size()) {
            for (Process process : processes) {
                if (process.waitFor(50, TimeUnit.MILLISECONDS) || System.nanoTime() > deadline) {
                    throw new IOException("Kafka did not start:\n" + tail());
                }
            }
        }
    }

    private void configure(int size, String settings) throws IOException {
        List<String> controllers = new ArrayList<>();
        List<String> voters = new ArrayList<>();
        for (int id = 0; id < size; id++) {
            addresses.add("127.0.0.1:" + ServerProcess.freePort());
            controllers.add("127.0.0.1:" + ServerProcess.freePort());
            voters.add(id + "@" + controllers.getLast());
        }
        for (int id = 0; id < size; id++) {
            String text =
                    """
                    process.roles=broker,controller
                    node.id=%d
                    listeners=@LISTENERS@
                    controller.listener.names=CONTROLLER
                    controller.quorum.voters=%s
                    log.dirs=%s
                    min.insync.replicas=%d
                    offsets.topic.replication.factor=%d
                    offsets.topic.num.partitions=1
                    transaction.state.log.replication.factor=1
                    transaction.state.log.min.isr=1
                    transaction.state.log.num.partitions=1
                    """.formatted(id, String.join(",", voters), folder.resolve(id + ".store"), size / 2 + 1, size);
            String listeners = "PLAINTEXT://" + addresses.get(id) + ",CONTROLLER://" + controllers.get(id);
            files.add(Files.writeString(
                            folder.resolve(id + ".properties"), (text + settings).replace("@LISTENERS@", listeners))
                    .toString());
        }
    }

    private void java(List<String> flags, String... arguments) throws IOException {
        List<String> command = new ArrayList<>(flags);
        command.addFirst(Path.of(System.getProperty("java.home"), "bin", "java").toString());
        command.add("-Dorg.slf4j.simpleLogger.log.kafka.server.KafkaRaftServer=info");
        command.addAll(List.of("-Dorg.slf4j.simpleLogger.defaultLogLevel=warn", "-cp", libraries + "/*"));
        command.addAll(List.of(arguments));
        processes.add(new ProcessBuilder(command)
                .redirectErrorStream(true)
                .redirectOutput(
                        ProcessBuilder.Redirect.appendTo(folder.resolve("log").toFile()))
                .start());
    }

    public String bootstrapServers() {
        return String.join(",", addresses);
    }

    public List<Long> pids() {
        return processes.stream().map(Process::pid).toList();
    }

    /** The end of the log that the nodes share. */
    public String tail() throws IOException {
        String log = Files.readString(folder.resolve("log"));
        return log.substring(Math.max(0, log.length() - 4_000));
    }

    @Override
    public synchronized void close() {
        kill();
        if (!Files.exists(folder)) {
            return;
        }
        try (Stream<Path> paths = Files.walk(folder)) {
            for (Path path : paths.sorted(Comparator.reverseOrder()).toList()) {
                Files.delete(path);
            }
        } catch (IOException e) {
            System.err.println(folder + " is left behind: " + e.getMessage());
        }
    }
}
