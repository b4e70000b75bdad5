package io.penstock.jetstream.cluster;

import io.penstock.consensus.Replica;
import io.penstock.jetstream.cluster.balance.BalancerRounds;
import io.penstock.jetstream.cluster.membership.ClusterFormation;
import io.penstock.jetstream.cluster.membership.ClusterSettings;
import io.penstock.jetstream.cluster.meta.GroupEntry;
import io.penstock.jetstream.cluster.meta.MetaMachine;
import io.penstock.jetstream.cluster.meta.MetaRecord;
import io.penstock.jetstream.cluster.meta.MetaState;
import io.penstock.jetstream.cluster.placement.GroupPlacer;
import io.penstock.jetstream.cluster.placement.MetaVoters;
import io.penstock.jetstream.cluster.rpc.PeerRequest;
import io.penstock.jetstream.cluster.rpc.PeerRpc;
import java.util.List;
import java.util.stream.Stream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The metadata leader's own work: chooses the metadata's voters, makes the default groups, and runs the
 * balancer. Owned by the control loop.
 */
public final class Controller {
    private static final Logger LOG = LoggerFactory.getLogger(Controller.class);

    private final ClusterSettings settings;
    private final MetaMachine machine;
    private final ClusterFormation formation;
    private final PeerRpc rpc;
    private final GroupPlacer placer;
    private final ReplicaChanges replicas;
    private final LeaderTransfers transfers;
    private final BalancerRounds balancer;
    private boolean proposing;

    public Controller(
            ClusterSettings settings,
            MetaMachine machine,
            ClusterFormation formation,
            PeerRpc rpc,
            GroupPlacer placer,
            ReplicaChanges replicas,
            LeaderTransfers transfers,
            BalancerRounds balancer) {
        this.settings = settings;
        this.machine = machine;
        this.formation = formation;
        this.rpc = rpc;
        this.placer = placer;
        this.replicas = replicas;
        this.transfers = transfers;
        this.balancer = balancer;
    }

    /** Answers the other nodes from now on. */
    public void serve() {
        rpc.onNotice(PeerRequest.Lost.class, (peer, notice) -> markRejoining(notice.group(), peer));
        rpc.onNotice(PeerRequest.Cleared.class, (peer, n) -> record(new MetaRecord.Cleared(n.group(), n.node())));
        rpc.onNotice(
                PeerRequest.Moved.class,
                (peer, n) -> record(new MetaRecord.StreamMoved(n.account(), n.stream(), n.generation(), n.version())));
    }

    private void markRejoining(String group, String node) {
        GroupEntry entry = machine.state().group(group);
        if (machine.leading() && group.equals(MetaMachine.GROUP)) {
            replicas.removeMetadataVoter(node);
        } else if (machine.leading() && entry != null && !entry.rejoining().contains(node)) {
            LOG.info("{} has lost its data of group {}: it rejoins as a learner", node, group);
            record(new MetaRecord.Forgot(group, node));
        }
    }

    /** Proposes what a node has reported; the node repeats its report until the metadata has it. */
    private void record(MetaRecord record) {
        machine.propose(List.of(record), accepted -> {});
    }

    /** Begins the next change, if this node leads the metadata. */
    public void step() {
        if (!machine.leading()) {
            return;
        }
        MetaState state = machine.state();
        if (state.origin() == 0) {
            propose(List.of(new MetaRecord.Founded(formation.founding().origin())));
            return;
        }
        MetaVoters.Seats seats =
                MetaVoters.of(state, machine.log().replicas(), settings.uniqueTag(), rpc::online, balancer.lost());
        replicas.reconcileMetadata(seats.voters(), seats.learners());
        if (!proposing) {
            raiseClusterVersion();
        }
        if (!proposing) {
            addDefaultGroup();
        }
        if (!proposing) {
            propose(balancer.nextRelocation());
        }
        balancer.step();
        transfers.balance();
    }

    /** Records the lowest version of all nodes, once each is linked. */
    private void raiseClusterVersion() {
        MetaState state = machine.state();
        int lowest = Stream.concat(
                        state.members().stream(),
                        machine.log().replicas().stream().map(Replica::node))
                .mapToInt(rpc::version)
                .min()
                .orElse(0);
        if (lowest > state.clusterVersion()) {
            LOG.info("all nodes have link version {}: older nodes can no longer join", lowest);
            proposing = true;
            machine.propose(List.of(new MetaRecord.ClusterVersion(lowest)), thenAddDefaultGroup());
        }
    }

    /** Each group is followed by the next at once: nodes with many loops need dozens before they are ready. */
    private void addDefaultGroup() {
        MetaRecord.GroupSet missing = placer.missingDefault();
        if (missing == null) {
            return;
        }
        LOG.info("new group {} with {}", missing.name(), missing.target());
        proposing = true;
        machine.propose(List.of(missing), thenAddDefaultGroup());
    }

    private MetaMachine.Outcome thenAddDefaultGroup() {
        return new MetaMachine.Outcome() {
            @Override
            public void applied(boolean accepted) {
                proposing = false;
                addDefaultGroup();
            }

            @Override
            public void failed(Throwable cause) {
                proposing = false;
            }
        };
    }

    private void propose(List<MetaRecord> records) {
        if (!proposing && !records.isEmpty()) {
            proposing = true;
            machine.propose(records, MetaMachine.Outcome.always(() -> proposing = false));
        }
    }
}
