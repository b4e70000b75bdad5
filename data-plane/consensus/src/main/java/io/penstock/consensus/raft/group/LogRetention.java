package io.penstock.consensus.raft.group;

import com.alipay.sofa.jraft.entity.RaftOutter.SnapshotMeta;
import io.penstock.consensus.raft.membership.Members;
import io.penstock.consensus.raft.rpc.FollowerProgress;
import io.penstock.storage.journal.JournalGroup;
import java.util.HashMap;
import java.util.Map;
import java.util.Set;

/**
 * Decides whether a group keeps its log for a replica that is away, behind or fetching a snapshot. SOFAJRaft truncates
 * the log whenever the mark advances, so checkpoints then leave the mark where it is. Owned by the group's loop.
 *
 * <p>Held entries do not count towards the limit at which publishers wait, but a node that restarts reads them again. A
 * replica cannot truncate its own log while it fetches a snapshot, so its node's journal grows by the other groups'
 * writes until then.
 */
final class LogRetention {
    /** Each entry takes 8 bytes of heap. */
    private static final long MAX_ENTRIES = 400_000;

    /** What a replica that got a snapshot may hold, however small the configured retention is. */
    private static final long MIN_SNAPSHOT_BYTES = 512L << 20;

    /** The log takes at most this part of the free disk space. */
    private static final int FREE_SPACE_DIVISOR = 4;

    /** How long a follower goes on holding its log after a member is back, in case it has to lead the catch-up. */
    private static final long RETURN_NANOS = 30_000_000_000L;

    /** The log's first index when a replica was first missed, and the time when it was last missed. */
    private record Absence(long firstIndex, long lastNanos) {}

    private final NodeContext node;
    private final ReplicaState state;
    private final EngineHandle engine;

    /** Replicas whose position is unknown. */
    private final Map<String, Absence> absent = new HashMap<>();

    LogRetention(NodeContext node, ReplicaState state, EngineHandle engine) {
        this.node = node;
        this.state = state;
        this.engine = engine;
    }

    boolean holdsLog(boolean leader) {
        long allowed = 0;
        absent.keySet().retainAll(state.members().all());
        for (String replica : state.members().all()) {
            // A full replica has no room to replay the log, and learns of a purge from a snapshot.
            if (!replica.equals(node.name()) && !state.room().isFull(replica)) {
                allowed = Math.max(allowed, bytesFor(replica, leader ? engine.follower(replica) : null));
            }
        }
        JournalGroup log = state.log();
        return allowed > 0
                && markHasPresentVoters()
                && log.lastIndex() - log.firstIndex() < MAX_ENTRIES
                && log.retainedBytes() < Math.min(allowed, node.freeBytes() / FREE_SPACE_DIVISOR);
    }

    /** A node whose journal is damaged reads the voters from the mark. */
    boolean markHasPresentVoters() {
        SnapshotMeta mark = state.marks().last();
        return mark != null
                && Set.copyOf(Members.of(mark).voters())
                        .equals(Set.copyOf(state.members().voters()));
    }

    /** The journal that may be kept for a replica; 0 when it needs none, or needs entries that are already gone. */
    private long bytesFor(String replica, FollowerProgress progress) {
        long configured = node.retentionBytes().getAsLong();
        long first = state.log().firstIndex();
        long position = progress == null ? -1 : Math.max(progress.lastIndex(), progress.snapshotIndex());
        long now = System.nanoTime();
        Absence absence = absent.get(replica);
        if (position < 0 && !node.links().up(replica)) {
            absence = new Absence(absence == null ? first : absence.firstIndex, now);
            absent.put(replica, absence);
        }
        if (position < 0 && absence != null && now - absence.lastNanos < RETURN_NANOS) {
            return absence.firstIndex == first ? configured : 0;
        }
        absent.remove(replica);
        long mark = state.marks().lastIndex();
        // An append names the term of the entry before it, which has to be in the log or at the mark.
        boolean inLog = position >= first || position == mark;
        if (!inLog || position > mark || position >= state.log().lastIndex()) {
            return 0;
        }
        return position == progress.snapshotIndex() ? Math.max(configured, MIN_SNAPSHOT_BYTES) : configured;
    }
}
