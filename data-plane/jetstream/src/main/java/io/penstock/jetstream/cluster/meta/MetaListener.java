package io.penstock.jetstream.cluster.meta;

import io.penstock.jetstream.assignment.StreamAssignment;
import io.penstock.jetstream.state.AuditEvent;

/** Hears of each change of the metadata, right after it. Called on the control loop. */
public interface MetaListener {
    MetaListener NOBODY = new MetaListener() {};

    default void node(NodeEntry before, NodeEntry node) {}

    default void group(GroupEntry before, GroupEntry group) {}

    default void stream(StreamAssignment stream) {}

    /** A move is about to end. Unlike the others, this is called before the state shows it. */
    default void moveEnds(StreamAssignment stream) {}

    default void removed(String account, String stream, long generation) {}

    /** A change that was applied before has this audit event. */
    default void audited(AuditEvent event) {}
}
