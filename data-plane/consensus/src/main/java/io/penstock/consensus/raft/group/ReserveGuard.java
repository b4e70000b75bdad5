package io.penstock.consensus.raft.group;

import com.alipay.sofa.jraft.rpc.RpcRequests.AppendEntriesRequest;
import io.penstock.consensus.DiskReserve;
import io.penstock.consensus.raft.membership.Members;
import io.penstock.consensus.raft.rpc.FollowerProgress;
import java.util.Set;
import java.util.function.Supplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Keeps a group's entries from filling the disk of a replica. Any thread.
 *
 * <p>At its disk's reserve a follower takes a small allowance and then refuses entries, so a busy group goes on without
 * it and a quiet one keeps it. If no majority has room, the leader refuses messages instead, and the follower takes
 * what is left: the purge that frees the disks must be committed.
 */
final class ReserveGuard {
    private static final Logger LOG = LoggerFactory.getLogger(ReserveGuard.class);

    /** A group's allowance is this part of the reserve. */
    private static final int ALLOWANCE_PART = 16;

    /** A group needs this replica when it commits none of the refused entries for so long. */
    private static final long STALL_NANOS = 500_000_000L;

    private final NodeContext node;
    private final String group;
    private final EngineHandle engine;
    private final Supplier<Members> members;

    /** Null for a group that may use the reserve. */
    private volatile DiskReserve disk;

    private volatile Runnable transfer = () -> {};
    private volatile Set<String> fullNodes = Set.of();
    private volatile boolean majorityHasRoom = true;

    /** Bytes taken since the disk reached its reserve. Guarded by this, as all below. */
    private long taken;

    /** Bytes that are taken whatever the disk has left, because the group has stalled. */
    private long credit;

    private boolean refusing;

    /** Since when the refused entries are uncommitted; 0 if they are committed. */
    private long stalledSince;

    ReserveGuard(NodeContext node, String group, EngineHandle engine, Supplier<Members> members) {
        this.node = node;
        this.group = group;
        this.engine = engine;
        this.members = members;
    }

    /** @param leave runs again and again while this replica leads and should leave that to one with room */
    void keep(DiskReserve reserve, Runnable leave) {
        transfer = leave;
        disk = reserve;
    }

    /** Takes the nodes, this one too, whose disks are at their reserve. */
    void review(Set<String> full) {
        fullNodes = disk == null ? Set.of() : full;
        majorityHasRoom = members.get().quorums().stream()
                .allMatch(voters -> voters.stream().noneMatch(this::isFull)
                        || 2 * voters.stream().filter(this::storesEntries).count() > voters.size());
        if (avoids(node.name()) && engine.leads()) {
            transfer.run();
        }
    }

    private boolean storesEntries(String voter) {
        FollowerProgress follower = engine.leads() ? engine.follower(voter) : null;
        return !isFull(voter)
                && (voter.equals(node.name()) || node.links().up(voter))
                && (follower == null || follower.snapshot() == null);
    }

    boolean isFull(String replica) {
        return fullNodes.contains(replica);
    }

    /** For a leader. One that is about to transfer the group goes on meanwhile, in the first half of its reserve. */
    boolean refusesMessages() {
        return !majorityHasRoom || disk.freeNow() < disk.reserve() / 2;
    }

    /** Whether a replica must leave leading to those that have room. */
    boolean avoids(String replica) {
        return majorityHasRoom && isFull(replica);
    }

    /** Whether this follower takes the entries of an append. */
    synchronized boolean admits(AppendEntriesRequest append, long lastIndex, long now) {
        DiskReserve present = disk;
        if (present == null) {
            return true;
        }
        // Committed entries that wait for their loops are still to be written to their streams.
        long free = present.freeNow() - node.memory().unapplied().get();
        if (!present.full() && free >= present.reserve()) {
            resume();
            return true;
        }
        long allowance = present.reserve() / ALLOWANCE_PART;
        int bytes = append.getData().size();
        boolean allowed = free >= present.reserve() / 2 && (taken < allowance || !majorityHasRoom);
        if (!allowed && credit <= 0 && hasStalled(append.getCommittedIndex() <= lastIndex, now)) {
            credit = allowance;
        }
        if (allowed || credit > 0) {
            taken += bytes;
            credit -= allowed ? 0 : bytes;
            stalledSince = 0;
            return true;
        }
        if (!refusing && present.full()) {
            refusing = true;
            LOG.info("group {}: this replica falls behind until its disk has room", group);
        }
        return false;
    }

    private boolean hasStalled(boolean uncommitted, long now) {
        if (!uncommitted) {
            stalledSince = 0;
        } else if (stalledSince == 0) {
            stalledSince = now;
        }
        return uncommitted && now - stalledSince >= STALL_NANOS;
    }

    private void resume() {
        if (refusing) {
            LOG.info("group {}: this replica takes entries again", group);
        }
        refusing = false;
        taken = 0;
        credit = 0;
        stalledSince = 0;
    }
}
