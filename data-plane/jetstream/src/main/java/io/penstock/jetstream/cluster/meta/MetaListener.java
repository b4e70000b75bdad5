package io.penstock.jetstream.cluster.meta;

import io.penstock.jetstream.assignment.StreamAssignment;

/** Hears of each change of the metadata, right after it. Called on the control loop. */
public interface MetaListener {
    void node(NodeEntry before, NodeEntry node);

    void group(GroupEntry before, GroupEntry group);

    void stream(StreamAssignment stream);

    void removed(String account, String stream, long generation);
}
