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
import io.penstock.protocol.time.ClusterTimeouts;
import java.lang.invoke.MethodHandle;
import java.lang.invoke.MethodHandles;
import java.lang.invoke.MethodType;
import java.time.Duration;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.Collectors;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Keeps a node from leading one group while others would serve it better. A leader that is sick, or that no majority
 * answers in time, ends its lease and tells a follower to stand. That needs neither its disk, its loop nor the engine's lock.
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

    /** Owned by the caller of {@link #review}, as the fields below. */
    private long ledAt;

    private long resignedTerm = -1;

    /** When this replica was last seen not to hold off a better leader, by the clock without pauses. */
    private long servedAt;

    /** What made this leader resign, until a successor has been asked. */
    private Fitness resignedFor;

    /** The follower that is asked to stand, until the term ends or another leader is heard. */
    private String offeredTo;

    Resignation(NodeContext node, ReplicaState state, EngineHandle engine, Lease lease) {
        this.node = node;
        this.state = state;
        this.engine = engine;
        this.lease = lease;
        this.servedAt = node.links().clock().running(System.nanoTime());
    }

    /** Any thread. */
    void heardLeader() {
        heard = true;
    }

    /** Whether a request of this term must be refused, since the engine would wait for the disk with its lock held. */
    boolean refuses(long term) {
        return refusesTerms && term > state.savedTerm();
    }

    /** Returns whether this replica is sick and leaves the group's requests to others. Never waits. */
    boolean review(Fitness fitness, List<String> ranked, long now) {
        // The term is read first. An offer in the term of a later leader would break that leader's lease.
        long term = state.savedTerm();
        boolean leads = engine.leads();
        if (heard) {
            offeredTo = null;
        }
        if (heard || leads) {
            heard = false;
            ledAt = now;
        }
        refusesTerms = fitness.cannotWrite() && !fitness.responsive().isEmpty();
        state.avoid(fitness.avoided(), healthier(fitness.avoided(), now));
        if (offeredTo != null && term == resignedTerm) {
            offer(offeredTo);
        }
        if (resignedFor != null) {
            // By now the followers have answered the last entries, so the longest log is known.
            successors(resignedFor, ranked, now).stream().findFirst().ifPresent(this::offer);
            resignedFor = null;
        }
        reviewLease(leads && term != resignedTerm, term, fitness, ranked, now);
        if (!fitness.resigns()) {
            return false;
        }
        List<String> successors = leads && term != resignedTerm ? successors(fitness, ranked, now) : List.of();
        if (canElect(successors, fitness)) {
            resign(term, fitness.cause());
            if (fitness.cannotWrite()) {
                // Without this replica's vote only the longest log can win, so the offer waits for the last answers.
                resignedFor = fitness;
            } else {
                offer(successors.getFirst());
            }
        }
        return !leads || term == resignedTerm;
    }

    /** The heartbeats of a leader without a lease hold off an election, although that leader serves nothing. */
    private void reviewLease(boolean leads, long term, Fitness fitness, List<String> ranked, long now) {
        List<String> electable = leads && lease.hasLapsed(term, now) ? electable(fitness, ranked) : List.of();
        long running = node.links().clock().running(now);
        if (electable.isEmpty()) {
            servedAt = running;
        } else if (running - servedAt
                >= ClusterTimeouts.withoutLease(node.timing().electionNanos())) {
            resign(term, "no majority answers it in time");
            offer(electable.getFirst());
        }
    }

    /** The voters that hear a majority without this replica, best first. */
    private List<String> electable(Fitness fitness, List<String> ranked) {
        Set<String> voters = state.members().voters();
        Map<String, Long> logEnds = new TreeMap<>();
        fitness.hears().forEach((peer, heard) -> {
            long others = voters.stream()
                    .filter(voter -> !voter.equals(node.name()) && heard.contains(voter))
                    .count();
            FollowerProgress follower = engine.follower(peer);
            if (voters.contains(peer) && follower != null && others + 1 > voters.size() / 2) {
                logEnds.put(peer, follower.lastIndex());
            }
        });
        return bestFirst(logEnds, fitness, ranked);
    }

    /** The voters to which an avoided replica leaves elections, unless the group has lacked a leader for long. */
    private Set<String> healthier(Set<String> avoided, long now) {
        if (!avoided.contains(node.name())
                || now - ledAt >= LEADERLESS_TIMEOUTS * node.timing().electionNanos()) {
            return Set.of();
        }
        return state.members().voters().stream()
                .filter(voter -> !avoided.contains(voter) && node.links().up(voter))
                .collect(Collectors.toUnmodifiableSet());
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
        return bestFirst(logEnds, fitness, ranked);
    }

    private static List<String> bestFirst(Map<String, Long> logEnds, Fitness fitness, List<String> ranked) {
        return logEnds.keySet().stream()
                .sorted(Comparator.<String, Boolean>comparing(fitness.avoided()::contains)
                        .thenComparing(logEnds::get, Comparator.reverseOrder())
                        .thenComparingInt(ranked::indexOf))
                .toList();
    }

    private boolean canElect(List<String> successors, Fitness fitness) {
        Set<String> voters = state.members().voters();
        // A successor also gets the votes of the nodes that it hears and this leader does not.
        long beyondCut = successors.stream()
                .flatMap(successor -> fitness.hears().getOrDefault(successor, Set.of()).stream())
                .filter(voter -> voters.contains(voter) && !voter.equals(node.name()))
                .filter(voter -> !fitness.hears().containsKey(voter) && !successors.contains(voter))
                .distinct()
                .count();
        long votes = successors.size() + beyondCut + (fitness.cannotWrite() ? 0 : 1);
        return !successors.isEmpty() && votes > voters.size() / 2;
    }

    private void resign(long term, String cause) {
        resignedTerm = term;
        offeredTo = null;
        // No later acknowledgement renews the lease of this term.
        lease.sawTerm(term + 1);
        NodeImpl present = engine.get();
        if (present != null) {
            node.groupThreads().execute(() -> stepDown(present, term, cause));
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

    /** Each review repeats the offer. A recovering follower refuses it until it has heard that all others are sick. */
    private void offer(String successor) {
        offeredTo = successor;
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
