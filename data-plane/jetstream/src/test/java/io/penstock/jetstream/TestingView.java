package io.penstock.jetstream;

import io.penstock.consensus.link.ClusterFeature;
import io.penstock.jetstream.account.Interest;
import io.penstock.jetstream.assignment.Assignments;
import io.penstock.jetstream.assignment.StreamAssignment;
import io.penstock.jetstream.group.GroupName;
import io.penstock.jetstream.host.GroupHost;
import io.penstock.protocol.Subjects;
import io.penstock.protocol.jetstream.StreamConfig;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.Consumer;

/** What one loop of a node has heard of where the streams are: all of it when it begins, later what has got there. */
final class TestingView implements Assignments {
    final Map<String, StreamAssignment> streams;
    final GroupHost host;
    private final TestingSimCluster nodes;
    private final String node;
    private long index;

    TestingView(TestingSimCluster nodes, String node, GroupHost host) {
        this.host = host;
        this.nodes = nodes;
        this.node = node;
        this.streams = new TreeMap<>(nodes.assignments.streams);
        this.index = nodes.assignments.index;
    }

    @Override
    public boolean supports(ClusterFeature feature) {
        return nodes.assignments.upgraded;
    }

    /** Changes come in their order, however late. */
    void hear(long number, Runnable change) {
        long late = nodes.lateness.getOrDefault(node, 0L);
        host.loop().schedule(late, () -> take(number, change));
    }

    private void take(long number, Runnable change) {
        if (nodes.router.isCutOff(node) || index + 1 < number) {
            host.loop().schedule(TestingSimCluster.SECOND / 20, () -> take(number, change));
        } else {
            index = number;
            change.run();
        }
    }

    @Override
    public void catchUp(Consumer<Boolean> done) {
        awaitIndex(nodes.assignments.index, done);
    }

    private void awaitIndex(long wanted, Consumer<Boolean> done) {
        if (nodes.router.isCutOff(node) || index >= wanted) {
            done.accept(index >= wanted);
        } else {
            host.loop().schedule(TestingSimCluster.SECOND / 100, () -> awaitIndex(wanted, done));
        }
    }

    @Override
    public StreamAssignment get(String account, String stream) {
        return streams.get(stream);
    }

    @Override
    public Collection<StreamAssignment> inGroup(String group) {
        return streams.values().stream()
                .filter(a -> a.group().equals(group) || a.target().equals(group))
                .toList();
    }

    @Override
    public Iterable<StreamAssignment> ofAccount(String account) {
        return List.copyOf(streams.values());
    }

    @Override
    public StreamAssignment taking(String account, String subject) {
        return streams.values().stream()
                .filter(a -> Interest.covers(a.config().subjects(), Subjects.fromUtf8(subject)))
                .findFirst()
                .orElse(null);
    }

    @Override
    public List<String> mirrorsOf(String account, String origin) {
        return streams.values().stream()
                .filter(a -> a.config().mirror() != null
                        && a.config().mirror().name().equals(origin))
                .map(StreamAssignment::stream)
                .toList();
    }

    @Override
    public long appliedIndex() {
        return index;
    }

    @Override
    public List<String> replicas(String group) {
        return List.copyOf(nodes.cluster.nodes());
    }

    @Override
    public void moved(String account, String stream, long generation, long version) {
        StreamAssignment present = nodes.router.isCutOff(node) ? null : nodes.assignments.streams.get(stream);
        if (present != null && present.version() == version && !present.target().isEmpty()) {
            int replicas = present.target().startsWith(GroupName.SOLO) ? 1 : 3;
            StreamConfig config = present.config().toBuilder()
                    .numReplicas(replicas)
                    .subjects(nodes.subjectsOnceMoved == null ? present.config().subjects() : nodes.subjectsOnceMoved)
                    .build();
            nodes.assign(stream, config, present.target(), "");
        }
    }
}
