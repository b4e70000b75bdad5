package io.penstock.jetstream;

import static io.penstock.jetstream.TestingSimCluster.SECOND;
import static org.assertj.core.api.Assertions.assertThat;

import io.penstock.jetstream.TestingSimCluster.Node;
import io.penstock.storage.archive.TestingObjects;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Random;

/** The faults that simulations play against {@link TestingSimCluster}. At most one node is down or cut off at a time. */
public final class TestingFaults {
    private static final long MILLI = 1_000_000L;

    private final TestingSimCluster nodes;
    private final Random random;

    /** Null unless the run archives its streams. */
    private TestingArchiveFaults archive;

    private boolean dangerous;
    private String cutOff;
    private int checkpoints;

    public TestingFaults(TestingSimCluster nodes) {
        this.nodes = nodes;
        this.random = nodes.cluster.random();
        nodes.cluster.onPersist((node, what) -> dangerous && allUp() && cutOff == null && random.nextInt(60) == 0);
    }

    /** Plays a run with archived streams and a failing object store, then deletes the streams. */
    public void withArchive(Runnable run) {
        archive = new TestingArchiveFaults(nodes.cluster, nodes.objects);
        run.run();
        assertThat(nodes.objects.requests(TestingObjects.Operation.PUT)).isPositive();
        for (String stream : List.copyOf(nodes.assignments.streams.keySet())) {
            beginStep();
            nodes.delete(stream);
        }
        end(List.of());
        archive.assertNoObjectIsLeft(nodes::runWithCheckpoints);
    }

    public boolean archives() {
        return archive != null;
    }

    /** Creates a stream, which is archived in a run {@link #withArchive}. */
    public void create(String name, String settings) {
        nodes.create(name, archives() ? settings + "," + TestingArchiveFaults.BY_AGE : settings);
    }

    public void beginStep() {
        dangerous = true;
        if (archives()) {
            nodes.nodes.values().forEach(node -> archive.delay(node.name, node.loops));
            // Replicas drop archived segments at checkpoints.
            if (random.nextInt(3) == 0) {
                checkpoint();
            }
            archive.step();
            bury();
        }
    }

    /** Sets whether a node may die whenever something gets to its disk. */
    public void dangerous(boolean value) {
        dangerous = value;
    }

    /** Ends all faults, and waits until the streams have arrived and the replicas are level. */
    public void end(Collection<String> streams) {
        dangerous = false;
        bury();
        restart();
        if (archives()) {
            archive.heal();
            // Long enough for a sweep, which must spare what the checks read afterwards.
            nodes.runWithCheckpoints(streams.isEmpty() ? 0 : 40);
        }
        nodes.lateness.clear();
        nodes.cluster.runUntil(() -> streams.stream().noneMatch(nodes::moving), 300 * SECOND);
        nodes.cluster.runUntil(nodes::informed, 60 * SECOND);
        nodes.cluster.run(3 * SECOND);
        nodes.settle();
    }

    /** Lets the replicas compare their digests, which must find no difference. */
    public void assertNoDivergence() {
        compare();
        nodes.cluster.run(10 * SECOND);
        nodes.nodes
                .values()
                .forEach(node -> assertThat(node.hosts.repairCounts().diverged())
                        .as("replicas found to differ")
                        .isZero());
    }

    private boolean allUp() {
        return nodes.cluster.nodes().stream().allMatch(nodes.cluster::up);
    }

    /** Follows up on nodes that died at a moment of the dice's choice. */
    public void bury() {
        for (String name : nodes.cluster.nodes()) {
            if (!nodes.cluster.up(name)) {
                nodes.died(name, random.nextBoolean());
            }
        }
    }

    private String anyNode() {
        List<String> names = List.copyOf(nodes.nodes.keySet());
        return names.get(random.nextInt(names.size()));
    }

    public void checkpoint() {
        String name = anyNode();
        boolean partial = ++checkpoints % 3 == 0;
        nodes.cluster.loop(name).execute(() -> {
            if (partial) {
                nodes.nodes.get(name).checkpointPartly();
            } else {
                nodes.nodes.get(name).checkpoint();
            }
        });
        nodes.cluster.run(MILLI);
    }

    public void crash() {
        if (allUp() && cutOff == null) {
            nodes.crash(anyNode(), random.nextBoolean());
        }
    }

    public void restart() {
        for (String name : nodes.cluster.nodes()) {
            if (!nodes.cluster.up(name) && !nodes.nodes.containsKey(name)) {
                nodes.restart(name);
                // A new process does not draw the names of the one before again.
                nodes.nodes
                        .get(name)
                        .hosts
                        .all()
                        .forEach(host -> host.context()
                                .random()
                                .setSeed(nodes.cluster.now() + host.context().index()));
            }
        }
        if (cutOff != null) {
            nodes.heal();
            cutOff = null;
        }
    }

    public void isolate() {
        if (allUp() && cutOff == null) {
            cutOff = anyNode();
            nodes.isolate(cutOff);
        }
    }

    /** Any of the nodes, perhaps all, stand still for up to three seconds while the run goes on. */
    public void pause() {
        long nanos = random.nextLong(3 * SECOND);
        for (String name : nodes.nodes.keySet()) {
            if (random.nextBoolean()) {
                nodes.cluster.pause(name, nanos);
            }
        }
    }

    /** One node hears late of where streams are, the others at once. */
    public void late() {
        nodes.lateness.clear();
        nodes.lateness.put(anyNode(), random.nextLong(5 * SECOND));
    }

    /** The replicas compare: they are equal all the time, so nothing may come of it. */
    public void compare() {
        nodes.nodes
                .values()
                .forEach(node -> node.groups.forEach(
                        group -> nodes.cluster.loop(node.name).execute(group.engine::compareReplicas)));
    }

    public void move(String stream) {
        String[] groups = {TestingSimCluster.GROUP, TestingSimCluster.OTHER, "solo:n1", "solo:n3"};
        String target = groups[random.nextInt(groups.length)];
        // To where it is means to stay.
        nodes.move(stream, target.equals(nodes.group(stream)) ? "" : target);
    }

    public void equal(String when) {
        Map<Long, List<String>> byHash = new HashMap<>();
        for (Node node : nodes.nodes.values()) {
            long hash = node.groups.get(0).engine.streams().stateHash()
                    ^ Long.rotateLeft(node.groups.get(1).engine.streams().stateHash(), 7);
            byHash.computeIfAbsent(hash, h -> new ArrayList<>()).add(node.name);
        }
        assertThat(byHash.values()).as("replicas " + when).hasSize(1);
    }
}
