package io.penstock.consensus.raft.group;

import com.alipay.sofa.jraft.entity.RaftOutter.SnapshotMeta;
import io.penstock.consensus.link.PeerLinks;
import io.penstock.consensus.raft.log.AppliedEntries.Applied;
import io.penstock.consensus.raft.log.EntryCodec;
import io.penstock.protocol.binary.ByteReader;
import io.penstock.protocol.binary.ByteWriter;
import io.penstock.storage.journal.JournalEntry;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletionStage;
import java.util.function.Consumer;
import java.util.function.Supplier;

/**
 * Asks each new leader whether it has the entries that this replica knows to be committed, before taking anything from
 * it. Raft guarantees that it has, unless stores were rolled back or the group was recovered without this replica.
 * Any thread.
 */
public final class LeaderCheck {
    /** The link's channel for the question. */
    public static final String CHANNEL = "raft-check";

    private static final Duration TIMEOUT = Duration.ofSeconds(1);

    private record Leader(String node, long term) {}

    private record Held(Runnable request, Runnable refuse) {}

    /** What a follower knows to be committed, and its current term. */
    private record Question(Applied applied, long markIndex, long markTerm, long term) {}

    private final NodeContext node;
    private final ReplicaState state;
    private final EngineHandle engine;
    private final Supplier<CompletionStage<Long>> confirmLeadership;
    private final Consumer<String> diverged;

    /** Written by the group's loop, under the lock. */
    private long appliedIndex;

    private long appliedTime;

    private volatile Leader checked;

    /** Guarded by this: the leader that is being asked, and its requests that wait for the answer. */
    private Leader asked;

    private final List<Held> held = new ArrayList<>();

    /**
     * @param confirmLeadership completes when a majority has confirmed this replica as the leader
     * @param diverged hears what the leader lacks
     */
    LeaderCheck(
            NodeContext node,
            ReplicaState state,
            EngineHandle engine,
            Supplier<CompletionStage<Long>> confirmLeadership,
            Consumer<String> diverged) {
        this.node = node;
        this.state = state;
        this.engine = engine;
        this.confirmLeadership = confirmLeadership;
        this.diverged = diverged;
        Applied stored = node.appliedEntries().of(state.log().id());
        applied(stored.index(), stored.timestampNanos());
    }

    synchronized void applied(long index, long timestampNanos) {
        if (index > appliedIndex) {
            appliedIndex = index;
            appliedTime = timestampNanos;
        }
    }

    synchronized Applied applied() {
        return new Applied(appliedIndex, appliedTime);
    }

    /** The last applied index if the log still has that entry, and else 0. May read the disk. */
    long committedHere() {
        Applied applied = applied();
        JournalEntry entry = state.log().read(applied.index());
        return entry != null && EntryCodec.hasTimestamp(entry, applied.timestampNanos()) ? applied.index() : 0;
    }

    // --- as a follower --------------------------------------------------------------------------------------------

    /** Whether requests of this leader need no check. */
    boolean passed(String peer, long term) {
        Leader last = checked;
        return last != null && last.term() == term && last.node().equals(peer);
    }

    /** Runs the request after the check; {@code refuse} runs instead if the leader gives no answer, or another is being checked. */
    void after(String peer, long term, Runnable request, Runnable refuse) {
        Leader leader = new Leader(peer, term);
        boolean first;
        boolean accepted;
        synchronized (this) {
            first = asked == null;
            accepted = first || asked.equals(leader);
            if (accepted) {
                asked = leader;
                held.add(new Held(request, refuse));
            }
        }
        if (!accepted) {
            refuse.run();
        } else if (first) {
            ask(leader);
        }
    }

    /** The peer may come back with another store. */
    void linkDown(String peer) {
        Leader last = checked;
        if (last != null && last.node().equals(peer)) {
            checked = null;
        }
    }

    private void ask(Leader leader) {
        Applied applied = applied();
        SnapshotMeta mark = state.marks().last();
        if (mark == null && applied.index() == 0) {
            answered(leader, "");
            return;
        }
        ByteWriter out = new ByteWriter(96).text(state.group());
        out.varint(applied.index()).int64(applied.timestampNanos());
        out.varint(mark == null ? 0 : mark.getLastIncludedIndex())
                .varint(mark == null ? 0 : mark.getLastIncludedTerm());
        byte[] question = out.varint(state.savedTerm()).toBytes();
        var _ = node.links()
                .requestUrgent(leader.node(), CHANNEL, question, TIMEOUT)
                .whenComplete((answer, failure) ->
                        answered(leader, failure == null ? new String(answer, StandardCharsets.UTF_8) : null));
    }

    /** @param lacking null without an answer; the leader's next request then asks again */
    private void answered(Leader leader, String lacking) {
        if ("".equals(lacking)) {
            checked = leader;
        } else if (lacking != null) {
            diverged.accept("its leader " + leader.node() + " " + lacking);
        }
        List<Held> requests;
        synchronized (this) {
            requests = List.copyOf(held);
            held.clear();
            asked = null;
        }
        requests.forEach(each -> (lacking == null ? each.refuse() : each.request()).run());
    }

    // --- as the leader --------------------------------------------------------------------------------------------

    /** The group that a question is about. */
    public static String groupOf(PeerLinks.Request request) {
        return new ByteReader(request.payload()).text();
    }

    /** Answers with what this leader lacks, or with nothing. May read the disk. */
    void answer(PeerLinks.Request request) {
        ByteReader in = new ByteReader(request.payload());
        in.text();
        Question question = new Question(new Applied(in.varint(), in.int64()), in.varint(), in.varint(), in.varint());
        long term = state.savedTerm();
        String lacking = engine.leads() ? lacking(question) : "";
        Consumer<Boolean> reply = sure -> request.replyUrgent((sure ? lacking : "").getBytes(StandardCharsets.UTF_8));
        if (lacking.isEmpty() || term >= question.term()) {
            reply.accept(engine.leads() && term == state.savedTerm());
        } else {
            // A deposed leader lacks later entries without any fault.
            var _ = confirmLeadership
                    .get()
                    .whenComplete((index, failure) -> reply.accept(failure == null && term == state.savedTerm()));
        }
    }

    private String lacking(Question question) {
        long committed = Math.max(question.applied().index(), question.markIndex());
        long last = state.lastIndex();
        if (last < committed) {
            return "has " + last + " entries, although " + committed + " were committed";
        }
        JournalEntry applied = state.log().read(question.applied().index());
        if (applied != null
                && !EntryCodec.hasTimestamp(applied, question.applied().timestampNanos())) {
            return "has another entry at the committed index " + applied.index();
        }
        JournalEntry marked = state.log().read(question.markIndex());
        SnapshotMeta own = state.marks().last();
        boolean otherTerm = marked != null
                ? marked.term() != question.markTerm()
                : own != null
                        && own.getLastIncludedIndex() >= question.markIndex()
                        && own.getLastIncludedTerm() < question.markTerm();
        return otherTerm ? "has another term at the committed index " + question.markIndex() : "";
    }
}
