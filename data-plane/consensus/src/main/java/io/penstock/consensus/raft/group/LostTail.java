package io.penstock.consensus.raft.group;

import com.alipay.sofa.jraft.entity.LogId;
import com.alipay.sofa.jraft.rpc.RpcRequests.RequestVoteRequest;
import io.penstock.consensus.link.PeerLinks;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * A replica that acknowledged entries without forcing them, and did not end in good order, may lack the end of its log. A
 * vote by what is left could elect one that lacks what was committed with this replica's help. So it takes entries as a
 * learner does, and asks the others where their logs end.
 *
 * <p>What it has lost lies at or before the end of the leader's log or, with no leader, of the longest log of all voters.
 * It helps only a candidate that reaches that bound, and is a voter like any other once its own log does. Thus a group
 * of which all replicas are unsure goes on by itself, with all that any of them kept. Terms, votes and members are always
 * forced. Any thread.
 */
public final class LostTail {
    /** The link's channel for the question where a log ends. */
    public static final String CHANNEL = "raft-end";

    private static final Logger LOG = LoggerFactory.getLogger(LostTail.class);
    private static final Duration PATIENCE = Duration.ofSeconds(2);
    private static final long ASK_NANOS = 200_000_000L;
    private static final long TELL_NANOS = 10_000_000_000L;

    /** Where a replica's log ends; a leader's includes what is on its way to the disk. */
    private record End(LogId last, boolean leads) {
        byte[] encode() {
            return ByteBuffer.allocate(2 * Long.BYTES + 1)
                    .putLong(last.getIndex())
                    .putLong(last.getTerm())
                    .put((byte) (leads ? 1 : 0))
                    .array();
        }

        static End decode(byte[] bytes) {
            ByteBuffer in = ByteBuffer.wrap(bytes);
            return new End(new LogId(in.getLong(), in.getLong()), in.get() == 1);
        }
    }

    private final NodeContext node;
    private final ReplicaState state;
    private final EngineHandle engine;

    /** Nothing of a later term can have been lost. */
    private final long termAtStart;

    /** What each voter said last; written by the links' thread. */
    private final Map<String, End> ends = new ConcurrentHashMap<>();

    /** The lowest bound found, since a busy leader's runs away; null before the first. Written by the watch of the node. */
    private volatile LogId bound;

    /** Owned by the watch of the node. */
    private long askAt = System.nanoTime();

    private long tellAt = askAt + TELL_NANOS;

    LostTail(NodeContext node, ReplicaState state, EngineHandle engine) {
        this.node = node;
        this.state = state;
        this.engine = engine;
        this.termAtStart = state.savedTerm();
    }

    /** Whether a candidate has all that this replica may have lost. */
    boolean coveredBy(RequestVoteRequest vote) {
        return reaches(new LogId(vote.getLastLogIndex(), vote.getLastLogTerm()));
    }

    private boolean reaches(LogId last) {
        LogId known = bound;
        return known != null && last != null && last.compareTo(known) >= 0;
    }

    /** Time passes while the replica is unsure: asks on, and says whether its log has all again that it may have lost. */
    boolean regained(long now) {
        List<String> others = state.members().voters().stream()
                .filter(voter -> !voter.equals(node.name()))
                .toList();
        ends.values().stream()
                .filter(end -> end.leads() && end.last().getTerm() >= termAtStart)
                .forEach(end -> lowerBound(end.last()));
        if (ends.keySet().containsAll(others)) {
            lowerBound(others.stream()
                    .map(other -> ends.get(other).last())
                    .max(LogId::compareTo)
                    .orElseGet(LogId::new));
        }
        if (reaches(state.lastId())) {
            return true;
        }
        if (now - askAt >= 0) {
            askAt = now + ASK_NANOS;
            others.stream().filter(node.links()::up).forEach(this::ask);
        }
        if (bound == null && now - tellAt >= 0) {
            tellAt = now + TELL_NANOS;
            LOG.warn(
                    "group {}: this node ran with sync_interval and was not stopped cleanly; it votes once it has heard of a leader or of all of {}: start them",
                    state.group(),
                    others);
        }
        return false;
    }

    private void lowerBound(LogId found) {
        if (!reaches(found)) {
            bound = found;
        }
    }

    private void ask(String other) {
        var _ = node.links()
                .request(other, CHANNEL, state.group().getBytes(StandardCharsets.UTF_8), PATIENCE)
                .thenAccept(answer -> ends.put(other, End.decode(answer)));
    }

    /** Tells one that is unsure where this replica's log ends. It may wait for the engine's lock. */
    void answer(PeerLinks.Request request) {
        long term = state.savedTerm();
        boolean leads = engine.leads();
        LogId last = leads ? new LogId(state.lastIndex(), term) : state.lastId();
        if (last == null || term != state.savedTerm() || leads != engine.leads()) {
            request.fail("the log changes, ask again");
        } else {
            request.reply(new End(last, leads).encode());
        }
    }
}
