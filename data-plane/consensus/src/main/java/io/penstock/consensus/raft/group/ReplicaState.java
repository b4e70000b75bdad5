package io.penstock.consensus.raft.group;

import com.alipay.sofa.jraft.Node;
import com.alipay.sofa.jraft.core.NodeImpl;
import com.alipay.sofa.jraft.entity.LogId;
import com.alipay.sofa.jraft.entity.PeerId;
import com.alipay.sofa.jraft.entity.RaftOutter.SnapshotMeta;
import io.penstock.consensus.RaftGroup;
import io.penstock.consensus.raft.log.EntryCodec;
import io.penstock.consensus.raft.log.GroupTable;
import io.penstock.consensus.raft.log.JournalLogStorage;
import io.penstock.consensus.raft.log.JournalMetaStorage;
import io.penstock.consensus.raft.log.MarkStorage;
import io.penstock.consensus.raft.log.RetryingWriter;
import io.penstock.consensus.raft.log.VoteReserve;
import io.penstock.consensus.raft.membership.MemberLog;
import io.penstock.consensus.raft.membership.Members;
import io.penstock.consensus.raft.membership.PeerNames;
import io.penstock.storage.journal.JournalEntry;
import io.penstock.storage.journal.JournalGroup;
import io.penstock.storage.journal.JournalReader;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.List;
import java.util.Set;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * What a replica keeps on disk, which outlives each engine: log, vote, marks and members. It also decides whether the
 * replica remembers enough to vote. Any thread.
 */
final class ReplicaState {
    private static final Logger LOG = LoggerFactory.getLogger(ReplicaState.class);

    private final NodeContext node;
    private final EngineHandle engine;
    private final JournalGroup log;
    private final VoteReserve reserve;
    private final MarkStorage marks;
    private final MemberLog members;
    private final ReserveGuard room;
    private volatile GroupTable.Row row;
    private volatile Set<String> avoided = Set.of();

    /** The healthier voters to which this replica leaves elections. */
    private volatile Set<String> healthier = Set.of();

    /** Up to this term it stands all the same, because the only healthier voter has asked it to. */
    private volatile long invitedUntil = -1;

    ReplicaState(
            NodeContext node, String group, EngineHandle engine, MarkStorage.Copies copies, Runnable membersChanged) {
        this.node = node;
        this.engine = engine;
        this.row = node.table().find(group);
        this.log = node.journal().group(row.number());
        // What an earlier process retained must not make publishers wait.
        log.checkpointed(log.lastIndex());
        this.reserve = new VoteReserve(node.disk(), node.votePath(row.number()));
        this.marks = new MarkStorage(node.markFile(row.number()), node.name(), copies);
        marks.load();
        this.members = new MemberLog(node.name(), Members.of(initialVoters(), null, null), membersChanged);
        this.room = new ReserveGuard(node, group, engine, members::present);
        if (marks.last() != null) {
            members.restore(marks.lastIndex(), Members.of(marks.last()));
        }
    }

    String group() {
        return row.name();
    }

    List<PeerId> initialVoters() {
        return PeerNames.peers(row.initialVoters());
    }

    /** The storages for one engine. */
    GroupServices services(NodeImpl starting, RetryingWriter disk) {
        return new GroupServices(
                starting, new JournalLogStorage(log, disk, members), new JournalMetaStorage(log, disk, reserve), marks);
    }

    JournalGroup log() {
        return log;
    }

    MarkStorage marks() {
        return marks;
    }

    ReserveGuard room() {
        return room;
    }

    Members members() {
        return members.present();
    }

    /** Whether this replica counts among the voters. */
    boolean votes() {
        return members.present().voters().contains(node.name());
    }

    long savedTerm() {
        return JournalMetaStorage.term(log, reserve);
    }

    /** Whom this replica voted for in its present term, empty for nobody. */
    String votedFor() {
        return JournalMetaStorage.votedFor(log, reserve);
    }

    /** The last entry on disk, or what the state begins from; null when the log changes this very moment. */
    LogId lastId() {
        SnapshotMeta mark = marks.last();
        long term = log.lastTerm();
        long index = log.lastIndex();
        if (mark != null && mark.getLastIncludedIndex() >= index) {
            return new LogId(mark.getLastIncludedIndex(), mark.getLastIncludedTerm());
        }
        return term == log.lastTerm() ? new LogId(index, term) : null;
    }

    /** The last index of the engine's log, on disk or on its way there. */
    long lastIndex() {
        Node present = engine.get();
        return present == null ? log.lastIndex() : present.getLastLogIndex();
    }

    /** A leader was heard: a waiting replica remembers how far it had committed. */
    void heardLeader(long committed) {
        GroupTable.Row present = row;
        if (present.waiting() && present.waitsAbove() < 0 && committed > 0) {
            save(present.waitingAbove(committed));
        }
    }

    /** Whether the log may lack its end, see {@link LostTail}. */
    boolean unsure() {
        return row.memory() == GroupTable.Memory.UNSURE;
    }

    /** The log has all again that it may have lost. */
    void regained() {
        save(row.with(GroupTable.Memory.VOTING));
        LOG.info("group {}: this replica has recovered its unsynced entries and votes from now on", group());
    }

    void withholdVote() {
        save(row.waitingAbove(-1));
    }

    /** Whether it waits to be added again; {@link #heardLeader} and {@link #counts} may then write to the disk. */
    boolean waiting() {
        return row.waiting();
    }

    boolean remembersAll() {
        return row.memory() == GroupTable.Memory.VOTING;
    }

    /** Whether this replica may stand for election, which is a vote for itself. */
    boolean mayStand() {
        return counts() && willStand();
    }

    /** False while this replica may have forgotten something, or is sick and leaves elections to the others. */
    boolean willStand() {
        return remembersAll() && (healthier.isEmpty() || savedTerm() <= invitedUntil);
    }

    /** Sets the nodes that should not lead, and the voters for whose sake this replica does not stand. */
    void avoid(Set<String> nodes, Set<String> healthierVoters) {
        avoided = nodes;
        healthier = healthierVoters;
    }

    /** The leader of this term offers its role. */
    void offered(String leader, long term) {
        if (healthier.equals(Set.of(leader))) {
            invitedUntil = term + 1;
        }
    }

    boolean isAvoided(String replica) {
        return avoided.contains(replica);
    }

    /**
     * Whether what is acknowledged here may count towards a majority. A replica without a past was let go and taken in
     * anew once it is a learner by what was committed after a leader was first heard.
     */
    boolean counts() {
        GroupTable.Row present = row;
        if (!present.waiting()) {
            return true;
        }
        long above = present.waitsAbove();
        long learnerAt = Math.max(above, members.learnerAt());
        boolean anew =
                above >= 0 && engine.committedIndex() >= learnerAt && (learnerAt > above || members.learnsAt(above));
        if (!anew) {
            return false;
        }
        save(present.with(GroupTable.Memory.VOTING));
        LOG.info("group {}: this replica rejoined at entry {} and votes from now on", group(), learnerAt);
        return true;
    }

    /** Whether a replica is a learner, which it is not before its removal as a voter is committed. */
    boolean learns(String replica) {
        return members.present().learners().contains(replica);
    }

    private synchronized void save(GroupTable.Row next) {
        node.table().update(next);
        row = next;
    }

    /** A copy is in force: what the mark says is true now. */
    void installed(SnapshotMeta meta) throws IOException {
        marks.save(meta);
        members.installed(meta.getLastIncludedIndex(), Members.of(meta));
    }

    RaftGroup.Ballot ballot() {
        PeerId peer = PeerId.parsePeer(votedFor());
        return new RaftGroup.Ballot(peer == null || peer.isEmpty() ? "" : PeerNames.node(peer), remembersAll());
    }

    /** Null while the log is being appended to. */
    RaftGroup.LogState describe() {
        LogId last = lastId();
        List<List<String>> quorums = members().quorums().stream()
                .filter(voters -> !voters.isEmpty())
                .map(List::copyOf)
                .toList();
        return last == null
                ? null
                : new RaftGroup.LogState(last.getIndex(), last.getTerm(), savedTerm(), quorums, row.waiting());
    }

    /** Applies the data entries that the log has between two indexes, both included. On the group's loop. */
    void replay(long from, long to, ApplyQueue.Taker taker) {
        if (from > to) {
            return;
        }
        JournalReader reader = log.reader();
        for (long index = Math.max(from, log.firstIndex()); index <= Math.min(to, log.lastIndex()); index++) {
            JournalEntry stored = reader.read(index);
            if (stored != null && EntryCodec.isData(stored)) {
                taker.entry(new ApplyQueue.Committed(index, stored.payload(), stored.length(), null));
            }
        }
        taker.endOfRun();
    }

    /** Appends a configuration with this replica as the only voter; no engine may run. */
    void forceSoleVoter(long checkpointIndex, long term) {
        PeerId self = PeerNames.peer(node.name());
        log.saveVote(term, "");
        long last = Math.max(checkpointIndex, marks.lastIndex());
        if (last > log.lastIndex()) {
            // The state machine skips entries that its checkpoints contain, so the log must not use those indexes.
            try {
                installed(SnapshotMeta.newBuilder()
                        .setLastIncludedIndex(last)
                        .setLastIncludedTerm(term)
                        .addPeers(self.toString())
                        .build());
            } catch (IOException e) {
                throw new UncheckedIOException(e);
            }
            log.reset(last + 1);
        }
        log.appendAndWait(List.of(EntryCodec.soleVoter(log.lastIndex() + 1, term, self)));
        log.force();
        save(row.with(GroupTable.Memory.VOTING));
    }

    void close() {
        reserve.close();
    }
}
