package io.penstock.benchmarks.latency;

import com.fasterxml.jackson.databind.JsonNode;
import io.penstock.benchmarks.client.Api;
import io.penstock.benchmarks.client.ApiConnection;
import io.penstock.benchmarks.process.Cluster;
import io.penstock.benchmarks.process.Node;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;

/** A file stream on all nodes and a pull consumer, both led by the same node. */
final class NatsTarget implements Target {
    /**
     * @param viaFollower whether the clients connect to a follower instead of the leader
     * @param acks whether the consumer is replicated and acknowledges each message; otherwise it is in one node's memory
     */
    record Clients(boolean viaFollower, boolean acks) {}

    /** Like the client libraries, the consumer asks for 500 messages and refills at half. */
    private static final int PULL_MESSAGES = 250;

    private static final String PULL =
            "PUB $JS.API.CONSUMER.MSG.NEXT.L.C deliveries 13\r\n{\"batch\":" + PULL_MESSAGES + "}\r\n";
    private static final byte[] HEAD = ("PUB load acks " + MESSAGE_BYTES + "\r\n").getBytes(StandardCharsets.UTF_8);
    private static final byte[] END = {'\r', '\n'};
    private static final int MAX_PLACEMENTS = 50;

    private final Cluster cluster;
    private final ApiConnection publisher;
    private final ApiConnection consumer;

    /** Owned by the consumer's thread. */
    private long received;

    private NatsTarget(Cluster cluster, Node node) throws IOException {
        this.cluster = cluster;
        this.publisher = ApiConnection.open(node.port());
        this.consumer = ApiConnection.open(node.port());
    }

    static Target start(Path executable, int size, String jetStream, Clients clients, Events events)
            throws IOException, InterruptedException {
        Cluster cluster = Cluster.start(executable, size, new Node.Settings(jetStream, "", Map.of()));
        List<Node> nodes = cluster.nodes();
        try (ApiConnection connection = ApiConnection.open(nodes.getFirst().port())) {
            Api api = new Api(connection);
            String leader = api.create(Api.stream("L", "load").put("num_replicas", size));
            placeConsumer(api, clients.acks(), size > 1 ? leader : "");
            Node node = nodes.getFirst();
            if (size > 1) {
                node = nodes.get((nodes.indexOf(cluster.node(leader)) + (clients.viaFollower() ? 1 : 0)) % size);
                System.err.println(
                        "the leader is process " + cluster.node(leader).pid());
            }
            NatsTarget target = new NatsTarget(cluster, node);
            target.subscribe(clients.acks(), events);
            return target;
        } catch (IOException | InterruptedException | RuntimeException e) {
            cluster.close();
            throw e;
        }
    }

    /**
     * nats-server picks a consumer's leader at random, which would add a hop in some rounds. Consumers are created until
     * one is in the right place.
     *
     * @param leader empty for any node
     */
    private static void placeConsumer(Api api, boolean acks, String leader) throws IOException, InterruptedException {
        String request = "{\"stream_name\":\"L\",\"config\":{\"durable_name\":\"C\",\"ack_policy\":"
                + (acks ? "\"explicit\"}}" : "\"none\",\"num_replicas\":1,\"mem_storage\":true}}");
        for (int i = 0; i < MAX_PLACEMENTS; i++) {
            JsonNode created = api.require("CONSUMER.CREATE.L.C", request);
            if (leader.isEmpty() || created.at("/cluster/leader").asText().equals(leader)) {
                return;
            }
            api.require("CONSUMER.DELETE.L.C", "");
        }
        throw new IOException("none of " + MAX_PLACEMENTS + " consumers was led by " + leader);
    }

    private void subscribe(boolean acks, Events events) throws IOException, InterruptedException {
        publisher.listen("acks", (status, _, body) -> {
            String answer = text(body);
            if (status != 0 || answer.contains("\"error\"")) {
                events.failed(answer);
            } else {
                events.acknowledged();
            }
        });
        consumer.listen("deliveries", (status, reply, body) -> {
            if (status != 0) {
                events.failed("pull: " + text(body));
                return;
            }
            events.delivered(body);
            if (acks) {
                consumer.send("PUB " + reply + " 4\r\n+ACK\r\n");
            }
            if (++received % PULL_MESSAGES == 0) {
                consumer.send(PULL);
            }
        });
        if (!publisher.sendAndWait("") || !consumer.sendAndWait(PULL + PULL)) {
            throw new IOException("the node closed a connection: " + publisher.error() + consumer.error());
        }
    }

    private static String text(ByteBuffer body) {
        return new String(body.array(), body.arrayOffset() + body.position(), body.remaining(), StandardCharsets.UTF_8);
    }

    @Override
    public void publish(byte[] body) throws IOException {
        publisher.write(HEAD, body, END);
    }

    @Override
    public void flush() throws IOException {
        publisher.flush();
    }

    @Override
    public List<Long> pids() {
        return cluster.nodes().stream().map(Node::pid).toList();
    }

    @Override
    public void close() throws IOException {
        try (cluster;
                publisher) {
            consumer.close();
        }
    }
}
