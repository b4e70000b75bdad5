package io.penstock.jetstream.cluster;

import io.penstock.consensus.RaftGroup;
import io.penstock.jetstream.assignment.GroupAssignment;
import io.penstock.jetstream.cluster.hosting.LocalGroup;
import io.penstock.jetstream.cluster.hosting.LocalGroups;
import io.penstock.jetstream.cluster.meta.GroupEntry;
import io.penstock.jetstream.cluster.meta.MetaMachine;
import io.penstock.jetstream.cluster.meta.MetaStore;
import io.penstock.jetstream.cluster.meta.NodeEntry;
import io.penstock.jetstream.cluster.rpc.PeerRequest;
import io.penstock.jetstream.cluster.rpc.PeerRpc;
import io.penstock.protocol.metrics.RecoveryCheck;
import io.penstock.storage.StorageException;
import java.time.Duration;
import java.util.Collection;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Stream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Opens the groups that the metadata assigns to this node, and reports the replicas that have lost their state. Owned by
 * the control loop.
 */
public final class GroupOpener {
    private static final Logger LOG = LoggerFactory.getLogger(GroupOpener.class);
    private static final Duration TIMEOUT = Duration.ofSeconds(2);

    /** Opening a group keeps its loop busy, so the pause between attempts doubles up to this many steps. */
    private static final int MAX_PAUSE_STEPS = 16;

    /** The next attempt to open a group. */
    private static final class Retry {
        int pause = 1;
        int stepsLeft;
    }

    private final String self;
    private final String incarnation;
    private final MetaMachine machine;
    private final MetaStore store;
    private final LocalGroups groups;
    private final PeerRpc rpc;

    /** Groups this node ever had a replica of: it does not found them a second time. */
    private final Set<String> everHosted;

    /** Groups that were on the disk at the start and have not been opened since. */
    private final Set<String> unopened;

    /** Groups whose last attempt failed. */
    private final Map<String, Retry> retries = new HashMap<>();

    public GroupOpener(
            String self,
            String incarnation,
            MetaMachine machine,
            MetaStore store,
            LocalGroups groups,
            PeerRpc rpc,
            Collection<String> stored) {
        this.unopened = new HashSet<>(stored);
        this.self = self;
        this.incarnation = incarnation;
        this.machine = machine;
        this.store = store;
        this.groups = groups;
        this.rpc = rpc;
        this.everHosted = store.hosted();
        groups.onSetAside(this::reopen);
    }

    /** Opens all groups of this node; completes when they are open, or fails as the first that cannot be opened. */
    public CompletableFuture<Void> openAll() {
        return CompletableFuture.allOf(
                machine.state().groups().values().stream().map(this::open).toArray(CompletableFuture<?>[]::new));
    }

    /** The metadata has a new entry for a group. */
    public void changed(GroupEntry group) {
        var _ = open(group);
    }

    /** Opens the groups that are missing here, and reports the replicas that need a rejoin. Called once a second. */
    public void step() {
        machine.state().groups().values().forEach(this::openIfMissing);
        if (machine.leader().isEmpty()) {
            return;
        }
        RaftGroup.LogState metadata = machine.log().logState();
        if (metadata != null && metadata.waiting()) {
            rpc.tell(machine.leader(), new PeerRequest.Lost(MetaMachine.GROUP));
        }
        groups.all().stream().filter(this::withholdsVote).forEach(this::reportIfVoter);
    }

    private void openIfMissing(GroupEntry group) {
        Retry retry = retries.get(group.name());
        if (!belongsHere(group)) {
            retries.remove(group.name());
        } else if (retry == null ? !groups.isOpenOrOpening(group.name()) : --retry.stepsLeft == 0) {
            LOG.warn("group {} should be open on this node: opening it again", group.name());
            RecoveryCheck.GROUP_OPEN.count();
            var _ = open(group);
        }
    }

    private boolean belongsHere(GroupEntry group) {
        NodeEntry node = machine.state().node(self);
        boolean known =
                node != null && node.incarnation().equals(incarnation) && node.state() != NodeEntry.State.REMOVED;
        // A replica that is moving away votes until its group removes it, and only an open replica is deleted.
        return known && (group.target().contains(self) || unopened.contains(group.name()));
    }

    private CompletableFuture<Void> open(GroupEntry group) {
        if (!belongsHere(group)) {
            return CompletableFuture.completedFuture(null);
        }
        boolean founds = group.founders().contains(self)
                && machine.state().node(self).joined() < group.created()
                && !everHosted.contains(group.name());
        GroupAssignment assignment =
                new GroupAssignment(group.name(), founds ? group.founders() : List.of(), group.ranked());
        // Recorded only once the log exists. A founder that dies before then must found the group at its next start,
        // because the others count on its vote and would never add it.
        return groups.open(assignment)
                .thenRun(() -> recordHosted(group.name()))
                .whenComplete((nothing, failure) -> attempted(group.name(), failure == null));
    }

    private void attempted(String group, boolean opened) {
        if (opened) {
            unopened.remove(group);
            retries.remove(group);
        } else {
            Retry retry = retries.computeIfAbsent(group, _ -> new Retry());
            retry.stepsLeft = retry.pause;
            retry.pause = Math.min(MAX_PAUSE_STEPS, retry.pause * 2);
        }
    }

    private void recordHosted(String group) {
        try {
            if (everHosted.add(group)) {
                store.hosted(everHosted);
            }
        } catch (StorageException e) {
            LOG.error("cannot record that this node has group {}: {}", group, e.getMessage());
            everHosted.remove(group);
            throw e;
        }
    }

    /** Opens an empty replica in the place of one that was set aside. */
    private void reopen(String name) {
        GroupEntry group = machine.state().group(name);
        if (group != null) {
            var _ = open(group);
        }
    }

    /** Whether a replica may have lost its state, and no rejoin is under way. */
    private boolean withholdsVote(LocalGroup replica) {
        GroupEntry entry = machine.state().group(replica.name());
        if (entry == null || !entry.target().contains(self) || entry.rejoining().contains(self)) {
            return false;
        }
        RaftGroup.LogState log = replica.log().logState();
        return log != null && log.waiting();
    }

    /** A learner gets its vote by itself, but a voter must be removed first. Only the leader knows which this is. */
    private void reportIfVoter(LocalGroup replica) {
        List<String> peers = machine.state().replicas(replica.name());
        Stream.concat(peers.stream(), Stream.of(replica.log().leader()))
                .distinct()
                .filter(peer -> !peer.equals(self) && rpc.online(peer))
                .forEach(peer -> rpc.ask(peer, new PeerRequest.Member(replica.name()), TIMEOUT, (reply, failure) -> {
                    if (reply != null && Boolean.TRUE.equals(reply.voter()) && withholdsVote(replica)) {
                        rpc.tell(machine.leader(), new PeerRequest.Lost(replica.name()));
                    }
                }));
    }
}
