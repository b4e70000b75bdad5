package io.penstock.benchmarks.process;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;

/** Apache Kafka nodes that are both broker and controller. Clients wait for them to become ready. */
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

    private static final List<String> TOOL_FLAGS = List.of("-XX:+UseSerialGC", "-XX:TieredStopAtLevel=1");
    private static final String CLUSTER_ID = "q1Sh-9_ISia_zwGINzRvyQ";

    private final Path libraries;
    private final Path folder = Files.createTempDirectory("penstock-bench-");
    private final List<String> addresses = new ArrayList<>();
    private final List<Process> processes = new CopyOnWriteArrayList<>();

    private KafkaCluster(Path libraries) throws IOException {
        this.libraries = libraries;
    }

    public static KafkaCluster start(Path libraries, int size) throws IOException, InterruptedException {
        KafkaCluster cluster = new KafkaCluster(libraries);
        Runtime.getRuntime().addShutdownHook(new Thread(cluster::close));
        try {
            List<String> files = cluster.configure(size);
            for (String file : files) {
                cluster.java(TOOL_FLAGS, "kafka.tools.StorageTool", "format", "-t", CLUSTER_ID, "-c", file);
            }
            for (Process format : cluster.processes) {
                if (format.waitFor() != 0) {
                    throw new IOException("Kafka's storage could not be formatted:\n" + cluster.tail());
                }
            }
            cluster.processes.clear();
            for (String file : files) {
                cluster.java(BROKER_FLAGS, "kafka.Kafka", file);
            }
            return cluster;
        } catch (IOException | InterruptedException | RuntimeException e) {
            cluster.close();
            throw e;
        }
    }

    private List<String> configure(int size) throws IOException {
        List<String> controllers = new ArrayList<>();
        List<String> voters = new ArrayList<>();
        for (int id = 0; id < size; id++) {
            addresses.add("127.0.0.1:" + ServerProcess.freePort());
            controllers.add("127.0.0.1:" + ServerProcess.freePort());
            voters.add(id + "@" + controllers.getLast());
        }
        List<String> files = new ArrayList<>();
        for (int id = 0; id < size; id++) {
            String text = """
                    process.roles=broker,controller
                    node.id=%d
                    listeners=PLAINTEXT://%s,CONTROLLER://%s
                    controller.listener.names=CONTROLLER
                    controller.quorum.voters=%s
                    log.dirs=%s
                    min.insync.replicas=%d
                    offsets.topic.replication.factor=%d
                    offsets.topic.num.partitions=1
                    """.formatted(
                            id,
                            addresses.get(id),
                            controllers.get(id),
                            String.join(",", voters),
                            folder.resolve(id + ".store"),
                            size / 2 + 1,
                            size);
            files.add(
                    Files.writeString(folder.resolve(id + ".properties"), text).toString());
        }
        return files;
    }

    private void java(List<String> flags, String... arguments) throws IOException {
        List<String> command = new ArrayList<>(flags);
        command.addFirst(Path.of(System.getProperty("java.home"), "bin", "java").toString());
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
        processes.forEach(Process::destroyForcibly);
        processes.forEach(process -> process.onExit().join());
        try {
            if (Files.exists(folder)) {
                ServerProcess.deleteAll(folder);
            }
        } catch (IOException e) {
            System.err.println(folder + " is left behind: " + e.getMessage());
        }
    }
}
