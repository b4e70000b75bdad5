package io.penstock.jetstream.cluster;

import io.penstock.consensus.GroupLoop;
import io.penstock.consensus.RaftGroup;
import io.penstock.consensus.link.ClusterFeature;
import io.penstock.jetstream.account.PeerViews;
import io.penstock.jetstream.assignment.Assignments;
import io.penstock.jetstream.assignment.StreamAssignment;
import io.penstock.jetstream.cluster.membership.MembershipStatus;
import io.penstock.jetstream.cluster.meta.MetaMachine;
import io.penstock.jetstream.cluster.meta.MetaState;
import io.penstock.jetstream.cluster.meta.NodeEntry;
import io.penstock.jetstream.cluster.placement.HaAssetLimit;
import io.penstock.jetstream.cluster.rpc.PeerRequest;
import io.penstock.jetstream.cluster.rpc.PeerRpc;
import io.penstock.jetstream.loop.OnLoop;
import io.penstock.jetstream.state.StreamMachine;
import io.penstock.protocol.jetstream.DesiredCluster;
import io.penstock.protocol.jetstream.GoTime;
import java.util.Collection;
import java.util.List;
import java.util.function.Consumer;

/** The metadata as one loop has heard it; it changes only between that loop's tasks. Owned by that loop. */
final class AssignmentView implements Assignments {
    /** What all views of a node share. The machine's log and the requests are used by messages to the control loop. */
    record Node(
            GroupLoop control,
            MetaMachine machine,
            PeerRpc rpc,
            MembershipStatus membership,
            HaAssetLimit haAssets,
            String cluster) {}

    private final GroupLoop loop;
    private final Node node;
    private MetaState state;
    private long index;

    AssignmentView(GroupLoop loop, Node node, MetaState state, long index) {
        this.loop = loop;
        this.node = node;
        this.state = state;
        this.index = index;
    }

    void advance(MetaState next, long nextIndex) {
        assert OnLoop.check(loop);
        state = next;
        index = nextIndex;
    }

    @Override
    public StreamAssignment get(String account, String stream) {
        return state.stream(account, stream);
    }

    @Override
    public Collection<StreamAssignment> inGroup(String group) {
        return state.groupStreams(group).all();
    }

    @Override
    public Iterable<StreamAssignment> ofAccount(String account) {
        return state.accountStreams(account)::iterator;
    }

    /** The node's subject index may be a few entries ahead of this loop. */
    @Override
    public StreamAssignment taking(String account, String subject) {
        String name = node.machine().overlapping(account, subject, null);
        return name == null ? null : state.stream(account, name);
    }

    @Override
    public List<String> mirrorsOf(String account, String origin) {
        return state.accountStreams(account).mirrorsOf(origin);
    }

    @Override
    public long appliedIndex() {
        return state.origin() + index;
    }

    @Override
    public boolean wasDeleted(String account, String stream, long generation) {
        return state.wasDeleted(account, stream, generation);
    }

    @Override
    public long joinedAt() {
        NodeEntry self = state.node(node.membership().self());
        return self == null ? 0 : state.origin() + self.joined();
    }

    @Override
    public boolean supports(ClusterFeature feature) {
        return state.supports(feature);
    }

    @Override
    public long origin() {
        return state.origin() == 0 ? Long.MAX_VALUE : state.origin();
    }

    /** The answer queues behind the messages for the entries that the control loop has applied by then. */
    @Override
    public void catchUp(Consumer<Boolean> done) {
        assert OnLoop.check(loop);
        node.control().execute(() -> {
            RaftGroup log = node.machine().log();
            if (log == null) {
                loop.execute(() -> done.accept(false));
            } else {
                var _ = log.readIndex().whenComplete((read, failure) -> {
                    boolean current = failure == null && node.membership().confirmed();
                    loop.execute(() -> done.accept(current));
                });
            }
        });
    }

    @Override
    public List<String> replicas(String group) {
        return state.replicas(group);
    }

    @Override
    public int nodes() {
        return state.members().size();
    }

    @Override
    public List<String> tags(String name) {
        NodeEntry entry = state.node(name);
        return entry == null ? List.of() : entry.tags();
    }

    @Override
    public boolean expelled() {
        return node.membership().isRemoved();
    }

    @Override
    public boolean admitHaAsset(String group) {
        return node.haAssets().admit(group);
    }

    @Override
    public void releaseHaAsset(String group) {
        node.haAssets().release(group);
    }

    @Override
    public void moved(String account, String stream, long generation, long version) {
        PeerRequest.Moved notice = new PeerRequest.Moved(account, stream, generation, version);
        node.control().execute(() -> node.rpc().tell(node.machine().leader(), notice));
    }

    @Override
    public Desired desired(StreamMachine stream, boolean tooLargeToMove) {
        StreamAssignment found = state.stream(stream.account(), stream.config().name());
        if (found == null || found.generation() != stream.generation() || found.version() < stream.version()) {
            return null;
        }
        MetaState.Move move = state.move(found);
        if (move == null) {
            return found.version() == stream.version() ? null : new Desired(found.config(), null);
        }
        List<DesiredCluster.Peer> peers = state.replicas(found.target()).stream()
                .map(name -> new DesiredCluster.Peer(name, !node.rpc().online(name), PeerViews.shortName(name)))
                .toList();
        boolean quorum = peers.stream().filter(peer -> !peer.offline()).count() * 2 > peers.size();
        DesiredCluster.Status copy = tooLargeToMove ? DesiredCluster.Status.TOO_LARGE : DesiredCluster.Status.COPYING;
        return new Desired(
                move.desired(),
                new DesiredCluster(
                        GoTime.instant(move.since()),
                        node.cluster(),
                        peers,
                        new DesiredCluster.Origin(
                                found.config().numReplicas(), found.config().placement()),
                        quorum ? copy : DesiredCluster.Status.NO_QUORUM));
    }
}
