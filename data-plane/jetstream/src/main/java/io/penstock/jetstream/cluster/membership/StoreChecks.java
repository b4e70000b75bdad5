package io.penstock.jetstream.cluster.membership;

import io.penstock.consensus.GroupLoop;
import io.penstock.consensus.link.PeerLinks;
import io.penstock.jetstream.cluster.meta.MetaMachine;
import io.penstock.jetstream.cluster.meta.MetaStore.Founding;
import io.penstock.jetstream.cluster.meta.NodeEntry;
import io.penstock.jetstream.cluster.rpc.NodeStatus;
import io.penstock.jetstream.cluster.rpc.PeerRequest;
import io.penstock.jetstream.cluster.rpc.PeerRpc;
import java.time.Duration;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Consumer;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Compares this node's store with what each peer remembers of it, and takes no Raft request from a peer before that. It
 * ends the process if the store is behind, of another cluster or of another name. Owned by the control loop.
 *
 * <p>A store gets its names when its cluster first confirms it, so that of a node alone opens under any name. Raft
 * takes no request from a peer until {@code seen?} is answered. A solo log serves nothing until all linked peers have
 * answered and the node has caught up with the metadata.
 *
 * <p>{@code cluster/progress} has a counter, which rises at each start and once a second while entries are applied, and
 * the last 32 starts. A node syncs it and then tells its peers, which save it in their own file. A store is an older
 * copy if a peer has seen a start or a count that it lacks.
 *
 * <p>{@code adopt_store} gives the store a new id and, where it was behind or renamed, a new incarnation. Its replicas
 * keep their logs and do not vote until their leaders have added them again. For a rename the metadata leader reassigns
 * the old name's streams and removes that node before the new one joins.
 */
public final class StoreChecks {
    private static final Logger LOG = LoggerFactory.getLogger(StoreChecks.class);
    private static final Duration TIMEOUT = Duration.ofSeconds(2);

    /** The check with one peer, for as long as its link is up. */
    private static final class Link {
        private volatile boolean admitted;
        private boolean asking;
        private boolean foreign;
        private long announced;
    }

    /**
     * This node's store.
     *
     * @param refuse ends the process with this message
     */
    public record Own(StoreIdentity identity, ProgressKeeper progress, Consumer<String> refuse) {}

    private final String self;
    private final Own own;
    private final ClusterFormation formation;
    private final MetaMachine machine;
    private final MembershipStatus membership;
    private final StatusExchange statuses;
    private final PeerRpc rpc;
    private final Map<String, Link> links = new ConcurrentHashMap<>();
    private Runnable withholdVotes = () -> {};
    private boolean confirmed;
    private boolean refused;

    public StoreChecks(
            Own own,
            ClusterFormation formation,
            MetaMachine machine,
            MembershipStatus membership,
            StatusExchange statuses,
            PeerRpc rpc) {
        this.self = membership.self();
        this.own = own;
        this.formation = formation;
        this.machine = machine;
        this.membership = membership;
        this.statuses = statuses;
        this.rpc = rpc;
        rpc.onRequest(PeerRequest.Seen.class, (peer, request, reply) -> reply.accept(seen(peer, request)));
        rpc.onRequest(PeerRequest.Progress.class, (peer, progress, reply) -> {
            own.progress().saw(peer, progress);
            reply.accept(new PeerRequest.Empty());
        });
        rpc.onNotice(PeerRequest.GivenUp.class, (peer, notice) -> giveUp(notice.nodes()));
    }

    /** Checks each link as it comes up. */
    public void watch(PeerLinks peers, GroupLoop loop) {
        peers.addListener(new PeerLinks.Listener() {
            @Override
            public void up(String peer) {
                links.put(peer, new Link());
                loop.execute(StoreChecks.this::step);
            }

            @Override
            public void down(String peer) {
                links.remove(peer);
            }

            @Override
            public void refused(String peer) {
                // The link was down before.
            }
        });
    }

    /** Sets what takes the votes from this node's replicas when another store has run in this one's place. */
    public void onSuperseded(Runnable action) {
        withholdVotes = action;
    }

    /** Whether Raft may take requests from a peer. Any thread. */
    public boolean admits(String peer) {
        Link link = links.get(peer);
        return (link != null && link.admitted) || !rpc.online(peer);
    }

    /** This node and the linked peers that have passed the check. */
    public Set<String> checkedNodes() {
        Set<String> nodes = new HashSet<>(Set.of(self));
        links.forEach((peer, link) -> {
            if (link.admitted) {
                nodes.add(peer);
            }
        });
        return nodes;
    }

    /** Asks the peers that have not answered yet, and confirms the store once all have. */
    public void step() {
        if (refused) {
            return;
        }
        String owner = NodeIdentity.owner(machine.state(), formation.founding(), formation.incarnation());
        if (owner != null && !owner.equals(self)) {
            refuse(own.identity().belongsTo(owner));
            return;
        }
        links.forEach((peer, link) -> {
            if (!link.admitted && !link.asking && rpc.online(peer)) {
                link.asking = true;
                rpc.ask(peer, new PeerRequest.Seen(formation.incarnation()), TIMEOUT, (reply, failure) -> {
                    link.asking = false;
                    if (reply != null && !refused) {
                        compare(peer, link, reply);
                        confirm();
                    }
                });
            }
        });
        confirm();
    }

    private void confirm() {
        boolean answered = links.entrySet().stream().allMatch(link -> admits(link.getKey()) || link.getValue().foreign);
        if (!confirmed && !refused && answered && !machine.leader().isEmpty() && membership.isMember()) {
            confirmed = true;
            own.identity().confirmed();
            membership.storeConfirmed().complete(null);
        }
    }

    private long origin() {
        Founding founding = formation.founding();
        return founding == null ? 0 : founding.origin();
    }

    private void compare(String peer, Link link, PeerRequest.SeenReply seen) {
        if (seen.origin() != 0 && origin() != 0 && seen.origin() != origin()) {
            otherCluster(peer, link, seen);
            return;
        }
        if (seen.givenUp()) {
            refuse(own.identity()
                    .refuse(
                            "of node '%s' was given up when the cluster was recovered without it, as node '%s' remembers"
                                    .formatted(self, peer)));
            return;
        }
        String behind = own.progress().behind(peer, seen);
        if (behind != null && !confirmed) {
            refuse(own.identity().refuse("of node '" + self + "' " + behind));
            return;
        }
        if (behind != null) {
            LOG.error(
                    "ALARM: this node's store {}. It is in use already: streams with one replica may have lost messages",
                    behind);
        }
        if (seen.successor() != 0 && !confirmed && own.progress().isNewSuccessor(seen.successor())) {
            // Entries that the other store acknowledged are not in this one's logs.
            LOG.warn(
                    "{} has seen another store as {} since this one ran: it rejoins its groups as a learner",
                    peer,
                    self);
            withholdVotes.run();
        }
        if (seen.removed()) {
            membership.removed();
        }
        link.admitted = true;
    }

    private void otherCluster(String peer, Link link, PeerRequest.SeenReply seen) {
        String problem = "belongs to a cluster that was formed at %s, but node '%s' to one that was formed at %s"
                .formatted(ClusterFormation.formedAt(origin()), peer, ClusterFormation.formedAt(seen.origin()));
        if (seen.confirmed() && !confirmed) {
            refuse(own.identity().refuseOnce(problem, StoreIdentity.Reset.OTHER_CLUSTER));
        } else if (!link.foreign) {
            LOG.error("nothing is replicated with {}: this node's store {}", peer, problem);
        }
        link.foreign = true;
    }

    /** The other nodes turn this one away, because a process with its name is connected to them. */
    public void nameTaken(String peer) {
        String problem = "was started as node '%s' while node '%s' was connected to another process of that name"
                .formatted(self, peer);
        if (formation.founding() == null && !refused) {
            // An empty store would otherwise replace the real one at that node's next restart.
            refuse(own.identity().refuse(problem));
        } else if (!confirmed && !refused) {
            refuse("this store " + problem + ". Stop the process that has the wrong store, or change its server_name");
        }
    }

    private void refuse(String message) {
        refused = true;
        links.values().forEach(link -> link.admitted = false);
        own.refuse().accept(message);
    }

    // --- progress -------------------------------------------------------------------------------------------------

    /** Saves this store's progress and tells the peers; completes when they have it, or cannot be told. */
    public CompletableFuture<Void> announce() {
        return own.progress().save().thenCompose(progress -> {
            if (progress == null || !confirmed || refused) {
                return CompletableFuture.completedFuture(null);
            }
            List<String> peers = links.entrySet().stream()
                    .filter(link -> link.getValue().admitted && link.getValue().announced != progress.counter())
                    .map(Map.Entry::getKey)
                    .sorted()
                    .toList();
            CompletableFuture<Void> told = new CompletableFuture<>();
            rpc.askAll(peers, progress, TIMEOUT, replies -> {
                replies.keySet().forEach(peer -> links.getOrDefault(peer, new Link()).announced = progress.counter());
                told.complete(null);
            });
            return told;
        });
    }

    private PeerRequest.SeenReply seen(String peer, PeerRequest.Seen request) {
        StoreProgress.Seen seen = own.progress().seen(request.incarnation());
        NodeEntry entry = machine.state().node(peer);
        boolean removed = confirmed
                && entry != null
                && entry.incarnation().equals(request.incarnation())
                && entry.state() == NodeEntry.State.REMOVED;
        return new PeerRequest.SeenReply(
                origin(),
                confirmed,
                seen.start(),
                seen.counter(),
                seen.givenUp(),
                removed,
                own.progress().successor(peer, request.incarnation()));
    }

    /** Refuses from now on the stores that these nodes had, except those that they run with now. */
    private void giveUp(List<String> nodes) {
        for (String node : nodes) {
            NodeStatus running = rpc.online(node) ? statuses.of(node) : null;
            if (running == null && rpc.online(node)) {
                continue;
            }
            NodeEntry entry = machine.state().node(node);
            own.progress()
                    .giveUp(
                            node,
                            entry == null ? null : entry.incarnation(),
                            running == null ? null : running.incarnation());
        }
        var _ = own.progress().save();
    }
}
