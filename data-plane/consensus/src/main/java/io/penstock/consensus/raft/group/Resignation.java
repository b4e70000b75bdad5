package io.penstock.consensus.raft.group;

import com.alipay.sofa.jraft.Status;
import com.alipay.sofa.jraft.core.NodeImpl;
import com.alipay.sofa.jraft.error.RaftError;
import com.alipay.sofa.jraft.rpc.RpcRequests.TimeoutNowRequest;
import io.penstock.consensus.Fitness;
import io.penstock.consensus.raft.election.Lease;
import io.penstock.consensus.raft.membership.PeerNames;
import io.penstock.consensus.raft.rpc.FollowerProgress;
import io.penstock.consensus.raft.rpc.Rpc;
import java.lang.invoke.MethodHandle;
import java.lang.invoke.MethodHandles;
import java.lang.invoke.MethodType;
import java.time.Duration;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Keeps a sick node from leading one group. A leader that hangs ends its lease and tells a follower to stand, which needs
 * neither its disk, its loop nor the engine's lock.
 */
final class Resignation {
    private static final Logger LOG = LoggerFactory.getLogger(Resignation.class);
    private static final MethodHandle STEP_DOWN = findStepDown();

    /** After so many election timeouts without a leader, a sick replica stands too: it may have the longest log. */
    private static final int LEADERLESS_TIMEOUTS = 2;

    private static final Duration OFFER_TIMEOUT = Duration.ofSeconds(1);

    private final NodeContext node;
    private final ReplicaState state;
    private final EngineHandle engine;
    private final Lease lease;
    private volatile boolean heard = true;
    private volatile boolean refusesTerms;

    /** Owned by the caller of {@link #review}, as the two below. */
    private long ledAt;

    private long resignedTerm = -1;

    /** What made this leader resign, until a successor has been asked. */
    private Fitness resignedFor;

    Resignation(NodeContext node, ReplicaState state, EngineHandle engine, Lease lease) {
        this.node = node;
        this.state = state;
        this.engine = engine;
        this.lease = lease;
    }

    /** Any thread. */
    void heardLeader() {
        heard = true;
    }

    /** Whether a request of this term must be refused, since the engine would wait for the disk with its lock held. */
    boolean refuses(long term) {
        return refusesTerms && term > state.savedTerm();
    }

    /** Returns whether this replica hangs and leaves the group's requests to others. Never waits. */
    boolean review(Fitness fitness, List<String> ranked, long now) {
        // The term is read first. An offer in the term of a later leader would break that leader's lease.
        long term = state.savedTerm();
        boolean leads = engine.leads();
        if (heard || leads) {
            heard = false;
            ledAt = now;
        }
        refusesTerms = fitness.cannotWrite() && !fitness.responsive().isEmpty();
        state.avoid(fitness.avoided(), abstains(fitness.avoided(), now));
        if (resignedFor != null) {
            // By now the followers have answered the last entries, so the longest log is known.
            successors(resignedFor, ranked, now).stream().findFirst().ifPresent(this::offer);
            resignedFor = null;
        }
        if (!fitness.hangs()) {
            return false;
        }
        if (leads && term != resignedTerm && canElect(successors(fitness, ranked, now), fitness)) {
            resign(term, fitness);
        }
        return !leads || term == resignedTerm;
    }

    private boolean abstains(Set<String> avoided, long now) {
        return avoided.contains(node.name())
                && now - ledAt < LEADERLESS_TIMEOUTS * node.timing().electionNanos()
                && state.members().voters().stream()
                        .anyMatch(voter ->
                                !avoided.contains(voter) && node.links().up(voter));
    }

    /** The voters that work and answer this leader, best first. */
    private List<String> successors(Fitness fitness, List<String> ranked, long now) {
        Map<String, Long> logEnds = new TreeMap<>();
        for (String voter : state.members().voters()) {
            FollowerProgress follower = fitness.responsive().contains(voter) ? engine.follower(voter) : null;
            long silence = follower == null ? -1 : follower.silentNanos(now);
            if (silence >= 0 && silence < LEADERLESS_TIMEOUTS * node.timing().electionNanos()) {
                logEnds.put(voter, follower.lastIndex());
            }
        }
        return logEnds.keySet().stream()
                .sorted(Comparator.<String, Boolean>comparing(fitness.avoided()::contains)
                        .thenComparing(logEnds::get, Comparator.reverseOrder())
                        .thenComparingInt(ranked::indexOf))
                .toList();
    }

    private boolean canElect(List<String> successors, Fitness fitness) {
        int votes = successors.size() + (fitness.cannotWrite() ? 0 : 1);
        return !successors.isEmpty() && votes > state.members().voters().size() / 2;
    }

    private void resign(long term, Fitness fitness) {
        resignedTerm = term;
        resignedFor = fitness;
        // No later acknowledgement renews the lease of this term.
        lease.sawTerm(term + 1);
        NodeImpl present = engine.get();
        if (present != null) {
            node.groupThreads().execute(() -> stepDown(present, term, fitness.hang()));
        }
    }

    /** Within its own term the engine steps down without writing. */
    private void stepDown(NodeImpl present, long term, String cause) {
        try {
            STEP_DOWN.invokeExact(present, term, new Status(RaftError.EBUSY, "%s", cause));
            LOG.info("group {}: this node gives up leading, because {}", state.group(), cause);
        } catch (Throwable e) {
            LOG.error("group {}: the leader cannot step down", state.group(), e);
        }
    }

    /** If the offer is lost, the followers miss their leader after an election timeout. */
    private void offer(String successor) {
        TimeoutNowRequest offer = TimeoutNowRequest.newBuilder()
                .setGroupId(engine.groupId())
                .setServerId(PeerNames.peer(node.name()).toString())
                .setPeerId(PeerNames.peer(successor).toString())
                .setTerm(resignedTerm)
                .build();
        var _ = node.links().request(successor, Rpc.CHANNEL, Rpc.encode(offer), OFFER_TIMEOUT);
    }

    private static MethodHandle findStepDown() {
        try {
            return MethodHandles.privateLookupIn(NodeImpl.class, MethodHandles.lookup())
                    .findVirtual(
                            NodeImpl.class,
                            "increaseTermTo",
                            MethodType.methodType(void.class, long.class, Status.class));
        } catch (ReflectiveOperationException e) {
            throw new IllegalStateException(
                    "this version of SOFAJRaft is not supported: it lacks NodeImpl.increaseTermTo(long, Status)", e);
        }
    }
}
