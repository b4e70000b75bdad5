package io.penstock.benchmarks.fleet;

import io.penstock.benchmarks.process.Cluster;
import io.penstock.benchmarks.process.Node;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.stream.IntStream;

/** Nodes without services, whose accounts are in their configuration files. */
record BareFleet(Cluster cluster, List<String> users) implements FleetNodes {
    static BareFleet start(Path executable, int tenants, String jetStream, Map<String, String> environment)
            throws IOException, InterruptedException {
        List<String> users = IntStream.rangeClosed(0, tenants)
                .mapToObj(i -> i < tenants ? "t" + i : "heavy")
                .toList();
        return new BareFleet(
                Cluster.start(executable, 3, new Node.Settings(jetStream, accounts(users), environment)), users);
    }

    /** {@link Cluster} needs an account for clients without credentials. */
    private static String accounts(List<String> users) {
        StringBuilder text = new StringBuilder("accounts {\n  SYS { users: [{user: sys, password: sys}] }\n");
        for (String user : users) {
            text.append("  %1$s { jetstream: enabled, users: [{user: %1$s, password: %1$s}] }\n".formatted(user));
        }
        return text + "}\nsystem_account: SYS\nno_auth_user: " + users.getLast() + "\n";
    }

    @Override
    public List<String> names() {
        return cluster.nodes().stream().map(Node::name).toList();
    }

    @Override
    public List<Integer> ports() {
        return cluster.nodes().stream().map(Node::port).toList();
    }

    @Override
    public List<Long> pids() throws IOException {
        for (Node node : cluster.nodes()) {
            if (ProcessHandle.of(node.pid()).isEmpty()) {
                // Throws with the node's log.
                node.healthy();
            }
        }
        return cluster.nodes().stream().map(Node::pid).toList();
    }

    @Override
    public Path disk() {
        return cluster.nodes().getFirst().store();
    }

    @Override
    public long killAndStart(int index, int limitSeconds) throws IOException {
        Node node = cluster.nodes().get(index);
        node.stop(true);
        node.start();
        return cluster.awaitHealthy(List.of(node), limitSeconds);
    }

    @Override
    public void close() throws IOException {
        cluster.close();
    }
}
