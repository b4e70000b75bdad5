package io.penstock.jetstream.cluster;

import io.penstock.consensus.RaftGroup;
import io.penstock.consensus.ReplicatedLog.Role;
import io.penstock.jetstream.assignment.GroupAssignment;
import io.penstock.jetstream.cluster.hosting.LocalGroup;
import io.penstock.jetstream.cluster.hosting.LocalGroups;
import io.penstock.jetstream.cluster.meta.GroupEntry;
import io.penstock.jetstream.cluster.meta.MetaMachine;
import io.penstock.jetstream.cluster.meta.MetaStore;
import io.penstock.jetstream.cluster.meta.NodeEntry;
import io.penstock.jetstream.cluster.rpc.PeerRequest;
import io.penstock.jetstream.cluster.rpc.PeerRpc;
import io.penstock.storage.StorageException;
import java.util.Collection;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Opens the groups that the metadata assigns to this node, and reports those whose streams are gone from the disk. Owned
 * by the control loop.
 */
public final class GroupOpener {
    private static final Logger LOG = LoggerFactory.getLogger(GroupOpener.class);

    /** Checks are a second apart. A replica that was just removed for a rejoin still lists itself as a voter. */
    private static final int CHECKS_BEFORE_REPORT = 5;

    private enum Loss {
        /** Until we report this loss, a {@code rejoining} entry refers to an older one. */
        UNREPORTED,
        /** It is reported again until the metadata has it. */
        REPORTED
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

    private final Map<String, Loss> losses = new TreeMap<>();

    /** For each replica that {@link #needsRejoin needs a rejoin}, how many checks in a row have found that. */
    private Map<String, Integer> withoutVote = Map.of();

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
        if (group.rejoining().contains(self)) {
            losses.remove(group.name(), Loss.REPORTED);
        }
        var _ = open(group);
    }

    private CompletableFuture<Void> open(GroupEntry group) {
        NodeEntry node = machine.state().node(self);
        boolean known =
                node != null && node.incarnation().equals(incarnation) && node.state() != NodeEntry.State.REMOVED;
        // A replica that is moving away votes until its group removes it, and only an open replica is deleted.
        boolean stored = known && unopened.remove(group.name());
        if (!stored && (!known || !group.target().contains(self))) {
            return CompletableFuture.completedFuture(null);
        }
        boolean founds = group.founders().contains(self)
                && node.joined() < group.created()
                && !everHosted.contains(group.name());
        GroupAssignment assignment =
                new GroupAssignment(group.name(), founds ? group.founders() : List.of(), group.ranked());
        // Recorded only once the log exists. A founder that dies before then must found the group at its next start,
        // because the others count on its vote and would never add it.
        return groups.open(assignment, () -> losses.put(group.name(), Loss.UNREPORTED))
                .thenRun(() -> recordHosted(group.name()));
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

    /** Has the leaders of these groups add this node's replicas again. */
    public void lostAll(Collection<String> names) {
        names.forEach(name -> losses.put(name, Loss.UNREPORTED));
    }

    /** Opens an empty replica in the place of one that was set aside. */
    private void reopen(String name) {
        GroupEntry group = machine.state().group(name);
        if (group != null) {
            var _ = open(group);
        }
    }

    /** Tells the metadata leader which replicas this node has lost. */
    public void reportLosses() {
        if (machine.leader().isEmpty()) {
            return;
        }
        RaftGroup.LogState metadata = machine.log().logState();
        if (metadata != null && metadata.waiting()) {
            rpc.tell(machine.leader(), new PeerRequest.Lost(MetaMachine.GROUP));
        }
        losses.keySet()
                .removeIf(group ->
                        groups.get(group) == null || groups.get(group).log().role() == Role.LEADER);
        for (String group : List.copyOf(losses.keySet())) {
            losses.put(group, Loss.REPORTED);
            rpc.tell(machine.leader(), new PeerRequest.Lost(group));
        }
        reportForgottenLosses();
    }

    /** Reports the losses that {@link #losses} lacks, because the process stopped or an open failed before their report. */
    private void reportForgottenLosses() {
        Map<String, Integer> found = new HashMap<>();
        for (LocalGroup replica : groups.all()) {
            if (!needsRejoin(replica)) {
                continue;
            }
            int checks = withoutVote.getOrDefault(replica.name(), 0) + 1;
            if (checks < CHECKS_BEFORE_REPORT) {
                found.put(replica.name(), checks);
            } else {
                rpc.tell(machine.leader(), new PeerRequest.Lost(replica.name()));
            }
        }
        withoutVote = found;
    }

    /** Whether a replica withholds its vote while its group lists it as a voter, and no rejoin is under way. */
    private boolean needsRejoin(LocalGroup replica) {
        GroupEntry entry = machine.state().group(replica.name());
        if (entry == null || !entry.target().contains(self) || entry.rejoining().contains(self)) {
            return false;
        }
        // A replica that is catching up does not know the present voters yet.
        RaftGroup.LogState log = replica.log().logState();
        return log != null
                && log.waiting()
                && groups.caughtUp(replica.name())
                && log.quorums().stream().anyMatch(voters -> voters.contains(self));
    }
}
