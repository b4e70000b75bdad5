package io.penstock.jetstream;

import io.penstock.jetstream.assignment.StreamAssignment;
import java.util.Collection;
import java.util.Map;
import java.util.TreeMap;

/** The stream assignments of a simulated cluster that has no metadata group. */
public final class TestingAssignments {
    /** False while a node of the last release is in the cluster. */
    public boolean upgraded = true;

    public final Map<String, StreamAssignment> streams = new TreeMap<>();
    long index;

    /** Describes the assignments and each replica, for a failure message. */
    String describe(Collection<TestingSimCluster.Node> nodes) {
        StringBuilder out = new StringBuilder();
        streams.values()
                .forEach(a -> out.append("\n" + a.stream() + " in " + a.group() + " to " + a.target() + " generation "
                        + a.generation() + " version " + a.version()));
        nodes.forEach(n -> n.groups.forEach(g -> {
            out.append("\n" + n.name + " " + g.engine.name() + " leading " + g.engine.leading());
            g.engine
                    .streams()
                    .all()
                    .forEach(s -> out.append(", " + s.config().name() + " " + s.phase() + " " + s.generation()
                            + "/" + s.version() + " last "
                            + s.store().state().lastSequence() + " failure " + s.failure()
                            + (n.stream(s.config().name()) == null ? "" : " led")));
        }));
        return out.toString();
    }
}
