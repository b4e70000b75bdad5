package io.penstock.jetstream.cluster.meta;

import io.penstock.consensus.ReplicatedLog.Role;
import io.penstock.jetstream.assignment.StreamAssignment;

/** Ignores every change of the metadata. */
final class TestingObserver implements MetaMachine.Observer {
    @Override
    public void role(Role role, String leader) {}

    @Override
    public void replaced() {}

    @Override
    public void node(NodeEntry before, NodeEntry node) {}

    @Override
    public void group(GroupEntry before, GroupEntry group) {}

    @Override
    public void stream(StreamAssignment stream) {}

    @Override
    public void removed(String account, String stream, long generation) {}
}
