package io.penstock.jetstream.cluster;

import io.penstock.jetstream.assignment.Assignments;
import io.penstock.jetstream.assignment.StreamAssignment;
import io.penstock.jetstream.cluster.membership.MembershipStatus;
import io.penstock.jetstream.cluster.meta.MetaMachine;
import io.penstock.jetstream.cluster.meta.MetaState;
import io.penstock.jetstream.cluster.placement.HaAssetLimit;
import io.penstock.jetstream.cluster.rpc.PeerRpc;
import io.penstock.jetstream.host.GroupHost;
import io.penstock.jetstream.host.GroupHosts;
import io.penstock.jetstream.host.HostedGroup;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;

/**
 * Gives each loop its own view of the metadata. After each log entry it sends every loop one message with the new version
 * and the entry's changes, so a loop sees entries whole and in log order. Owned by the control loop.
 */
public final class AssignmentFeed {
    private final MetaMachine machine;
    private final AssignmentView.Node node;
    private final AssignmentView control;
    private final Map<GroupHost, AssignmentView> views = new LinkedHashMap<>();

    /** What the entry that is being applied has changed so far. */
    private final List<Consumer<GroupHost>> changes = new ArrayList<>();

    public AssignmentFeed(
            GroupHosts hosts,
            MetaMachine machine,
            PeerRpc rpc,
            MembershipStatus membership,
            HaAssetLimit haAssets,
            String cluster) {
        this.machine = machine;
        this.node = new AssignmentView.Node(hosts.control().loop(), machine, rpc, membership, haAssets, cluster);
        this.control = newView(hosts.control());
        hosts.all().forEach(host -> views.put(host, newView(host)));
    }

    private AssignmentView newView(GroupHost host) {
        return new AssignmentView(host.loop(), node, machine.state(), machine.appliedIndex());
    }

    /** The view of a host's loop. */
    public Assignments view(GroupHost host) {
        return views.getOrDefault(host, control);
    }

    public void assigned(StreamAssignment stream) {
        changes.add(host -> host.streamAssigned(stream));
    }

    public void removed(long generation) {
        changes.add(host -> host.streamRemoved(generation));
    }

    /** The state was loaded or replaced: every group compares all its streams with it. */
    public void reconcileAll() {
        changes.add(host -> host.groups().forEach(HostedGroup::reconcile));
        publish();
    }

    /** An entry is applied. */
    public void publish() {
        MetaState state = machine.state();
        long index = machine.appliedIndex();
        List<Consumer<GroupHost>> applied = List.copyOf(changes);
        changes.clear();
        control.advance(state, index);
        views.forEach((host, view) -> host.loop().execute(() -> {
            view.advance(state, index);
            applied.forEach(change -> change.accept(host));
        }));
    }
}
