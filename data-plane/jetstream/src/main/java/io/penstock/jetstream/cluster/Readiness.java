package io.penstock.jetstream.cluster;

import io.penstock.jetstream.assignment.StreamAssignment;
import io.penstock.jetstream.cluster.hosting.LocalGroup;
import io.penstock.jetstream.cluster.hosting.LocalGroups;
import io.penstock.jetstream.cluster.membership.ClusterSettings;
import io.penstock.jetstream.cluster.meta.GroupEntry;
import io.penstock.jetstream.cluster.meta.GroupIndex;
import io.penstock.jetstream.cluster.meta.MetaMachine;
import io.penstock.jetstream.cluster.meta.MetaState;
import io.penstock.jetstream.cluster.placement.GroupPlacer;
import io.penstock.jetstream.cluster.placement.Placement;
import io.penstock.jetstream.cluster.placement.PlacementCandidates;
import io.penstock.jetstream.host.GroupHosts;
import io.penstock.jetstream.host.HostedGroup;
import java.util.List;

/**
 * Whether this node can do what is asked of it: a new stream must not have to wait for groups to be made and leaders to be
 * elected. Called on the control loop.
 */
public final class Readiness {
    /** Fewer nodes have no groups until somebody asks for replicas. */
    private static final int NODES_WITH_GROUPS = 3;

    private final GroupHosts hosts;
    private final MetaMachine machine;
    private final LocalGroups groups;
    private final PlacementCandidates nodes;
    private final GroupPlacer placer;
    private final ClusterSettings settings;

    public Readiness(
            GroupHosts hosts,
            MetaMachine machine,
            LocalGroups groups,
            PlacementCandidates nodes,
            GroupPlacer placer,
            ClusterSettings settings) {
        this.hosts = hosts;
        this.machine = machine;
        this.groups = groups;
        this.nodes = nodes;
        this.placer = placer;
        this.settings = settings;
    }

    /** What keeps this node from serving its streams, or new ones; null when nothing does. */
    String problem() {
        MetaState state = machine.state();
        for (LocalGroup group : groups.all()) {
            GroupIndex streams = state.groupStreams(group.name());
            if (group.log().leader().isEmpty() && streams.size() > 0) {
                StreamAssignment first = streams.all().iterator().next();
                return "JetStream stream '" + first.account() + " > " + first.stream() + "' is not current: group "
                        + group.name() + " has no leader";
            }
        }
        if (state.origin() == 0) {
            return "the cluster is being founded";
        }
        if (state.node(settings.name()) == null) {
            return "this server has not joined the cluster's metadata yet";
        }
        String missing = machine.leading() ? missing(state) : null;
        return missing != null ? missing : leaderless(state);
    }

    /** Names a replica of this node that does not vote yet or has not applied what its leader committed; else null. */
    String catchingUp() {
        for (GroupEntry entry : machine.state().groups().values()) {
            HostedGroup replica = hosts.groups().replica(entry.name());
            if (entry.target().contains(settings.name())
                    && (replica == null
                            || !replica.caughtUp()
                            || entry.rejoining().contains(settings.name()))) {
                return "this server is catching up in group " + entry.name();
            }
        }
        return null;
    }

    private String missing(MetaState state) {
        int expected = settings.expectedNodes().getAsInt();
        if (state.groups().isEmpty() && expected >= NODES_WITH_GROUPS) {
            List<Placement.Candidate> known = nodes.candidates(false);
            if (known.size() < expected) {
                return "only " + known.size() + " of " + expected + " servers have joined the cluster's metadata";
            }
            for (Placement.Candidate node : known) {
                if (!node.online()) {
                    return "server " + node.name() + " has not told of itself yet";
                }
            }
        }
        return placer.missingDefault() == null ? null : "the cluster's groups are still being made";
    }

    private String leaderless(MetaState state) {
        for (GroupEntry entry : state.groups().values()) {
            if (entry.target().contains(settings.name())) {
                LocalGroup group = groups.get(entry.name());
                String leader = group == null ? "" : group.log().leader();
                if (leader.isEmpty()) {
                    return "group " + entry.name() + " has no leader";
                }
                if (leader.equals(settings.name()) && !hosts.groups().leads(entry.name())) {
                    return "this server is about to lead group " + entry.name();
                }
            }
        }
        return null;
    }
}
