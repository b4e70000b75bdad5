package io.penstock.consensus.raft.group;

import com.alipay.sofa.jraft.Status;
import com.alipay.sofa.jraft.core.NodeImpl;
import com.alipay.sofa.jraft.core.State;
import com.alipay.sofa.jraft.entity.LogId;
import com.alipay.sofa.jraft.entity.PeerId;
import com.alipay.sofa.jraft.error.RaftError;
import com.alipay.sofa.jraft.rpc.RpcRequestClosure;
import com.alipay.sofa.jraft.rpc.RpcRequests.RequestVoteRequest;
import com.alipay.sofa.jraft.rpc.RpcRequests.RequestVoteResponse;
import com.alipay.sofa.jraft.rpc.RpcRequests.TimeoutNowRequest;
import com.google.protobuf.InvalidProtocolBufferException;
import com.google.protobuf.Message;
import io.penstock.consensus.raft.election.Attempt;
import io.penstock.consensus.raft.election.Candidacy;
import io.penstock.consensus.raft.election.Candidacy.VoteRequest;
import io.penstock.consensus.raft.election.ElectionCause;
import io.penstock.consensus.raft.election.ElectionView;
import io.penstock.consensus.raft.election.Lease;
import io.penstock.consensus.raft.election.PreVote;
import io.penstock.consensus.raft.membership.Members;
import io.penstock.consensus.raft.membership.PeerNames;
import io.penstock.consensus.raft.rpc.ElectionRules;
import io.penstock.consensus.raft.rpc.LinkRpcClient;
import io.penstock.consensus.raft.rpc.Replies;
import io.penstock.consensus.raft.rpc.Rpc;
import io.penstock.consensus.raft.rpc.SerialExecutor;
import java.time.Duration;
import java.util.List;
import java.util.Set;
import java.util.concurrent.Executor;
import java.util.concurrent.ThreadLocalRandom;
import java.util.function.Supplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Connects a group's {@link Candidacy} to the clock, the peer links and SOFAJRaft. Any thread. */
final class Elections implements ElectionRules {
    private static final Logger LOG = LoggerFactory.getLogger(Elections.class);
    private static final Duration PRE_VOTE_TIMEOUT = Duration.ofMillis(500);

    private final NodeContext node;
    private final ReplicaState state;
    private final EngineHandle engine;
    private final Supplier<String> leader;
    private final Candidacy candidacy;
    private final Supplier<ElectionView> currentView = this::view;
    private final LostTail tail;
    private final Lease lease;
    private final Executor blocking;
    private final ElectionCause cause = new ElectionCause();
    private volatile long wonTerm;
    private volatile List<String> ranked = List.of();

    Elections(NodeContext node, ReplicaState state, EngineHandle engine, Lease lease, Supplier<String> leader) {
        this.node = node;
        this.state = state;
        this.engine = engine;
        this.leader = leader;
        this.lease = lease;
        this.blocking = new SerialExecutor(node.groupThreads());
        this.candidacy = new Candidacy(
                node.name(),
                node.timing().electionNanos(),
                node.timing().processStart(),
                state.savedTerm() > 0,
                node.links().clock(),
                System.nanoTime());
        this.tail = new LostTail(node, state, engine);
    }

    LostTail tail() {
        return tail;
    }

    List<String> ranked() {
        return ranked;
    }

    void preferLeaders(List<String> order) {
        ranked = List.copyOf(order);
    }

    @Override
    public Executor blocking() {
        return blocking;
    }

    /** Only a follower's is extended: SOFAJRaft also derives its timers and a transfer's limit from this. */
    @Override
    public int electionMillis() {
        return engine.isIn(State.STATE_FOLLOWER)
                ? millis(node.links().clock().extend(node.timing().electionNanos(), System.nanoTime()))
                : node.timing().electionMillis();
    }

    @Override
    public int stepDownMillis() {
        if (needsUncountedVoter()) {
            return -1;
        }
        return millis(candidacy.stepDownNanos(System.nanoTime()));
    }

    /** SOFAJRaft takes such a voter's answers to its probes for signs of life, and would lead without a majority for ever. */
    private boolean needsUncountedVoter() {
        LinkRpcClient client = engine.client();
        return client != null
                && state.members().quorums().stream()
                        .filter(voters -> voters.stream().anyMatch(client::isUncounted))
                        .anyMatch(voters -> 2
                                        * voters.stream()
                                                .filter(voter -> counts(client, voter))
                                                .count()
                                <= voters.size());
    }

    private boolean counts(LinkRpcClient client, String voter) {
        return voter.equals(node.name()) || (node.links().up(voter) && !client.isUncounted(voter));
    }

    private static int millis(long nanos) {
        return Math.clamp(nanos / 1_000_000, 0, Integer.MAX_VALUE);
    }

    @Override
    public boolean boundToLeader() {
        return candidacy.boundToLeader(view(), System.nanoTime());
    }

    /** Whether this replica leads is the engine's word, because the group's loop may be behind. */
    private String leader() {
        if (engine.leads() || engine.isIn(State.STATE_TRANSFERRING)) {
            return node.name();
        }
        String known = leader.get();
        return known.equals(node.name()) ? "" : known;
    }

    private ElectionView view() {
        Members members = state.members();
        Set<String> reachable = members.all();
        reachable.removeIf(member -> member.equals(node.name()) || !node.links().up(member));
        return new ElectionView(
                leader(),
                state.savedTerm(),
                state.votedFor(),
                members.voters(),
                ranked,
                reachable,
                engine.get() != null,
                state.willStand());
    }

    /** Returns whether the leader may be acknowledged. */
    boolean heardLeader(String peer, long term) {
        cause.heard(peer, term);
        return candidacy.heardLeader(peer, term, System.nanoTime(), currentView);
    }

    /** Whether this replica takes over from the leader of a term, which asks for that. */
    boolean acceptsOffer(long term) {
        if (candidacy.offerMayBeStale(System.nanoTime())) {
            return false;
        }
        cause.offered(term);
        return true;
    }

    /** SOFAJRaft reports the same term again after a transfer that failed. */
    void won(long term) {
        if (term != wonTerm) {
            wonTerm = term;
            LOG.info("group {}: this node leads, term {}, because {}", state.group(), term, cause.elected());
        }
    }

    void steppedDown(Status status) {
        if (status.getRaftError() == RaftError.ERAFTTIMEDOUT) {
            LOG.warn("group {}: this node steps down, because no majority answers it", state.group());
        }
    }

    void processGone(String gone) {
        cause.processGone(gone);
        candidacy.processGone(view(), gone).ifPresent(this::plan);
    }

    /** Called by one thread at a time, many times in an election timeout. */
    void tick(long now) {
        if (state.unsure() && engine.get() != null && tail.regained(now)) {
            state.regained();
        }
        if (state.counts() && candidacy.missesLeader(leader(), now)) {
            candidacy.tick(view(), now, ThreadLocalRandom.current()).ifPresent(this::hold);
        }
    }

    /** Answers a request for a vote or pre-vote; may wait for the disk. */
    void vote(NodeImpl present, RequestVoteRequest vote, Replies replies) {
        VoteRequest request = new VoteRequest(
                PeerNames.node(PeerId.parsePeer(vote.getServerId())), vote.getTerm(), vote.getPreVote());
        boolean mayVote = state.counts() && (state.remembersAll() || tail.coveredBy(vote));
        if (!mayVote || candidacy.breaksPromise(view(), request, System.nanoTime())) {
            replies.sendResponse(RequestVoteResponse.newBuilder()
                    .setTerm(Math.max(1, state.savedTerm()))
                    .setGranted(false)
                    .build());
            return;
        }
        if (!request.preVote()) {
            lease.sawTerm(request.term());
        }
        Message answer = request.preVote()
                ? present.handlePreVoteRequest(vote)
                : cast(() -> present.handleRequestVoteRequest(vote));
        if (answer instanceof RequestVoteResponse response) {
            candidacy.answered(view(), request, response.getGranted(), System.nanoTime(), ThreadLocalRandom.current());
        }
        replies.sendResponse(answer);
    }

    private Message cast(Supplier<Message> vote) {
        try {
            return vote.get();
        } finally {
            candidacy.voteEnded();
        }
    }

    private void hold(PreVote round) {
        LogId last = state.lastId();
        if (last == null) {
            return;
        }
        for (String voter : round.asked()) {
            byte[] question = Rpc.encode(request(voter, round.nextTerm(), last, true));
            var _ = node.links()
                    .requestUrgent(voter, Rpc.CHANNEL, question, PRE_VOTE_TIMEOUT)
                    .thenAccept(answer -> count(round, answer));
        }
    }

    /** Anything but a vote response counts as a refusal. */
    private void count(PreVote round, byte[] answer) {
        try {
            if (Rpc.decode(answer) instanceof RequestVoteResponse response) {
                switch (round.answered(response.getTerm(), response.getGranted())) {
                    case PreVote.Behind behind -> blocking.execute(() -> takeTerm(behind.term()));
                    case PreVote.Won won -> plan(won.attempt());
                    case PreVote.Undecided _ -> {}
                }
            }
        } catch (InvalidProtocolBufferException e) {
            LOG.error("group {}: the answer to a pre-vote cannot be read", state.group(), e);
        }
    }

    /** Makes SOFAJRaft take a newer term, with a vote request that it cannot grant: no log is as short as the one named. */
    private void takeTerm(long term) {
        NodeImpl present = engine.get();
        if (present != null && state.savedTerm() < term) {
            var _ = present.handleRequestVoteRequest(request(node.name(), term, new LogId(-1, -1), false));
        }
    }

    private RequestVoteRequest request(String voter, long term, LogId last, boolean preVote) {
        return RequestVoteRequest.newBuilder()
                .setGroupId(engine.groupId())
                .setServerId(PeerNames.peer(node.name()).toString())
                .setPeerId(PeerNames.peer(voter).toString())
                .setTerm(term)
                .setLastLogIndex(last.getIndex())
                .setLastLogTerm(last.getTerm())
                .setPreVote(preVote)
                .build();
    }

    private void plan(Attempt attempt) {
        node.later(attempt.delayMillis(), () -> blocking.execute(() -> stand(attempt)));
    }

    private void stand(Attempt attempt) {
        NodeImpl present = engine.get();
        if (present == null || !candidacy.stands(view(), attempt, System.nanoTime(), ThreadLocalRandom.current())) {
            return;
        }
        LOG.debug("group {}: {}, standing for election", state.group(), attempt.reason());
        node.counters().earlyElections().increment();
        String self = PeerNames.peer(node.name()).toString();
        var _ = cast(() -> present.handleTimeoutNowRequest(
                TimeoutNowRequest.newBuilder()
                        .setGroupId(engine.groupId())
                        .setServerId(self)
                        .setPeerId(self)
                        .setTerm(attempt.term())
                        .build(),
                new RpcRequestClosure(Replies.NOBODY)));
    }
}
