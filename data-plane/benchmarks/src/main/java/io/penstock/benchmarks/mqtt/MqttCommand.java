package io.penstock.benchmarks.mqtt;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import io.penstock.benchmarks.client.Spread;
import io.penstock.benchmarks.comparison.Report;
import io.penstock.benchmarks.comparison.Selection;
import io.penstock.benchmarks.comparison.Servers;
import io.penstock.benchmarks.comparison.Side;
import io.penstock.benchmarks.process.Cluster;
import io.penstock.benchmarks.process.Footprint;
import io.penstock.benchmarks.process.Node;
import io.penstock.benchmarks.process.Proc;
import io.penstock.benchmarks.process.ServerProcess;
import io.penstock.testkit.mqtt.MosquittoProcess;
import java.io.IOException;
import java.io.InputStream;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Callable;
import java.util.concurrent.ExecutionException;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;

/** MQTT rates beside nats-server and Mosquitto, and many sessions on a cluster that loses a node. */
@Command(
        name = "mqtt",
        mixinStandardHelpOptions = true,
        description = {
            "One MQTT 3.1.1 client drives this broker, nats-server and Mosquitto at 128 B.",
            "qos0: one to one. The aim is 1.2 times nats-server's rate.",
            "qos1: from 100 clients. Mosquitto keeps messages in memory; the others sync before each" + " PUBACK.",
            "sessions: this broker alone. Connects 10,000 persistent sessions to the node that leads them,"
                    + " kills it, and resumes them on the other two, 500 at a time. The aims are 32 KiB a session, and"
                    + " all resumed in 30 s. Needs a limit of 11,000 open files."
        })
public final class MqttCommand implements Callable<Integer> {
    private static final String FSYNC = "sync_interval: always";
    private static final String LISTENER = "mqtt { listen: \"127.0.0.1:@MQTT_PORT@\" }\n";
    private static final String MOSQUITTO = "max_queued_messages 0\nmax_inflight_messages 1024";
    private static final int ROUND_SECONDS = 3;
    private static final int WARM_UP_SECONDS = 15;
    private static final int SESSIONS = 10_000;

    @Mixin
    private Servers servers;

    @Mixin
    private Selection selection;

    private interface Load {
        Loads.Result run(int port, Duration time) throws IOException, InterruptedException, ExecutionException;
    }

    private record Broker(String name, int port, long pid, List<Report.Round> rounds) {
        static Broker of(String name, Cluster single) {
            Node node = single.nodes().getFirst();
            return new Broker(name, node.mqttPort(), node.pid(), new ArrayList<>());
        }

        Spread rate() {
            return Spread.of(rounds, Report.Round::rate);
        }
    }

    @Override
    public Integer call() throws IOException, InterruptedException, ExecutionException {
        for (String name : selection.of(List.of("qos0", "qos1", "sessions"), each -> each)) {
            switch (name) {
                case "qos0" -> compare("QoS 0, one to one", Loads::atMostOnce);
                case "qos1" ->
                    compare("QoS 1 from 100 clients, fsync before PUBACK (Mosquitto: memory only)", Loads::atLeastOnce);
                default -> sessions();
            }
        }
        return 0;
    }

    private void compare(String title, Load load) throws IOException, InterruptedException, ExecutionException {
        Node.Settings settings = new Node.Settings(FSYNC, LISTENER + "server_name: bench", Map.of());
        Path folder = Files.createTempDirectory("penstock-bench-");
        try (Cluster ours = Cluster.start(servers.executable(Side.OURS), 1, settings);
                Cluster reference = Cluster.start(servers.executable(Side.REFERENCE), 1, settings);
                MosquittoProcess mosquitto = MosquittoProcess.start(folder, MOSQUITTO)) {
            Broker own = Broker.of("ours", ours);
            List<Broker> brokers = List.of(
                    own,
                    Broker.of("nats-server", reference),
                    new Broker("Mosquitto", mosquitto.port(), mosquitto.pid(), new ArrayList<>()));
            for (Broker broker : brokers) {
                load.run(broker.port(), selection.seconds(1));
            }
            load.run(own.port(), selection.seconds(WARM_UP_SECONDS));
            for (int round = 0; round < servers.rounds(); round++) {
                for (Broker broker : brokers) {
                    long before = Proc.cpuNanos(broker.pid());
                    Loads.Result result = load.run(broker.port(), selection.seconds(ROUND_SECONDS));
                    double cpu = (double) (Proc.cpuNanos(broker.pid()) - before) / result.messages();
                    broker.rounds().add(new Report.Round(result.messages() * 1e9 / result.nanos(), cpu, 0));
                }
            }
            System.out.printf("%n%s%n%-12s %34s %11s %12s%n", title, "", "msg/s (range)", "CPU ns/msg", "ours / this");
            for (Broker broker : brokers) {
                System.out.printf(
                        "%-12s %34s %,11.0f %12.2f%n",
                        broker.name(),
                        broker.rate(),
                        Spread.of(broker.rounds(), Report.Round::cpuNanos).median(),
                        own.rate().median() / broker.rate().median());
            }
        } finally {
            ServerProcess.deleteAll(folder);
        }
    }

    /** Measures the worst case: one node has all connections and leads the sessions, and that node is killed. */
    private void sessions() throws IOException, InterruptedException, ExecutionException {
        int count = selection.scaled(SESSIONS);
        try (Cluster cluster =
                        Cluster.start(servers.executable(Side.OURS), 3, new Node.Settings(FSYNC, LISTENER, Map.of()));
                Fleet fleet = new Fleet(count)) {
            Loads.atLeastOnce(cluster.nodes().getFirst().mqttPort(), selection.seconds(ROUND_SECONDS));
            Node leader = queueLeader(cluster);
            List<Node> others = cluster.nodes().stream()
                    .filter(node -> !node.equals(leader))
                    .toList();
            Node follower = others.getFirst();
            long leaderKib = Footprint.heapKib(leader);
            long followerKib = Footprint.heapKib(follower);
            long residentMib = Proc.residentMib(leader.pid());

            System.out.printf("%n%,d persistent sessions with two subscriptions, three replicas%n", count);
            long begin = System.nanoTime();
            fleet.join(leader.mqttPort());
            printTime("created", begin, fleet);
            begin = System.nanoTime();
            fleet.broadcast(leader.mqttPort());
            printTime("one QoS 1 message reached all", begin, fleet);
            System.out.printf(
                    "each: %.1f KiB of heap on the leader, with its connection (%.1f KiB resident); %.1f KiB on a follower%n",
                    (double) (Footprint.heapKib(leader) - leaderKib) / count,
                    (Proc.residentMib(leader.pid()) - residentMib) * 1024.0 / count,
                    (double) (Footprint.heapKib(follower) - followerKib) / count);

            System.out.printf(
                    "killing %s; the sessions' leader is %s%n",
                    leader.name(), queueLeader(cluster).name());
            begin = System.nanoTime();
            leader.stop(true);
            fleet.rejoin(others.stream().map(Node::mqttPort).toList());
            printTime("all resumed on the other nodes", begin, fleet);
            fleet.broadcast(follower.mqttPort());
            printTime("all resumed and received a new message", begin, fleet);
        }
    }

    private static void printTime(String what, long begin, Fleet fleet) {
        int failed = fleet.takeFailedConnects();
        System.out.printf(
                "%s in %.2f s%s%n",
                what, (System.nanoTime() - begin) / 1e9, failed == 0 ? "" : ", after " + failed + " failed connects");
    }

    private static Node queueLeader(Cluster cluster) throws IOException {
        URI page = URI.create("http://127.0.0.1:" + cluster.nodes().getFirst().monitorPort() + "/jsz?streams=true");
        try (InputStream body = page.toURL().openStream()) {
            for (JsonNode streams : new ObjectMapper().readTree(body).findValues("stream_detail")) {
                for (JsonNode stream : streams) {
                    if (stream.path("name").asText().equals("$MQTT/queue")) {
                        return cluster.node(stream.at("/cluster/leader").asText());
                    }
                }
            }
        }
        throw new IOException(page + " does not list $MQTT/queue");
    }
}
