package io.penstock.jetstream.cluster.balance;

import io.penstock.jetstream.assignment.StreamAssignment;
import io.penstock.jetstream.cluster.meta.GroupEntry;
import io.penstock.jetstream.cluster.meta.MetaRecord;
import io.penstock.jetstream.cluster.meta.MetaState;
import io.penstock.jetstream.cluster.placement.GroupPlacer;
import java.util.ArrayList;
import java.util.List;

/**
 * One change that the balancer has planned or sees in progress.
 *
 * @param group the group that changes, or the one that the stream leaves
 * @param stream null unless a stream moves
 * @param from a node, or for a stream its group; empty when a missing replica is added
 * @param to a node, or for a stream its new group; empty when a replica is dropped or a stream's move is cancelled
 * @param bytes the size of the copy
 */
public record Move(
        Kind kind, Reason reason, String group, StreamAssignment stream, String from, String to, long bytes) {
    /** What moves. */
    public enum Kind {
        REPLICA,
        STREAM,
        LEADER
    }

    /** Why it moves. */
    public enum Reason {
        NODE_LOST,
        NODE_REMOVED,
        DRAIN,
        DISK_FULL,
        HOT_LOOP,
        SPREAD,
        /** The stream was already moving when this node became the metadata leader. */
        RESUMED,
        /** This leader did not start it: a client asked for it, for example, or a node is rejoining. */
        OTHER;

        /** Whether the move follows from an operator's request, so that a pause does not stop it. */
        boolean requested() {
            return this == NODE_REMOVED || this == DRAIN;
        }
    }

    /** Identifies a move from one round to the next. */
    record Key(Kind kind, String subject, String to) {
        static Key of(StreamAssignment stream, String to) {
            return new Key(Kind.STREAM, Long.toString(stream.generation()), to);
        }
    }

    Key key() {
        return stream == null ? new Key(kind, group, to) : Key.of(stream, to);
    }

    /** The record that starts this move. */
    MetaRecord record(MetaState state) {
        if (kind == Kind.STREAM) {
            return new GroupPlacer.Found(to, null)
                    .records(stream, stream.config(), null)
                    .getFirst();
        }
        GroupEntry entry = state.group(group);
        List<String> ranked = new ArrayList<>(entry.ranked());
        if (kind == Kind.LEADER) {
            ranked.remove(to);
            ranked.addFirst(to);
        } else {
            ranked.remove(from);
            if (!to.isEmpty()) {
                ranked.add(to);
            }
        }
        return new MetaRecord.GroupSet(
                group, entry.replicas(), ranked.stream().sorted().toList(), ranked);
    }
}
