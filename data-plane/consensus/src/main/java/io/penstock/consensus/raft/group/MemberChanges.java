package io.penstock.consensus.raft.group;

import com.alipay.sofa.jraft.Closure;
import com.alipay.sofa.jraft.Node;
import com.alipay.sofa.jraft.Status;
import com.alipay.sofa.jraft.conf.Configuration;
import io.penstock.consensus.GroupLoop;
import io.penstock.consensus.RaftGroup;
import io.penstock.consensus.ReplicatedLog.Role;
import io.penstock.consensus.raft.membership.PeerNames;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;

/** A leader's changes of who learns and who votes, as {@link RaftGroup} describes them. Called on the group's loop. */
final class MemberChanges {

    private static final long NUDGE_NANOS = 200_000_000L;

    private final RaftLog group;
    private final GroupEngine life;
    private final ApplyQueue delivery;
    private final GroupLoop loop;

    MemberChanges(RaftLog group, GroupEngine life, ApplyQueue delivery, GroupLoop loop) {
        this.group = group;
        this.life = life;
        this.delivery = delivery;
        this.loop = loop;
    }

    CompletionStage<Void> addLearner(String learner) {
        return change((engine, done) -> engine.addLearners(List.of(PeerNames.peer(learner)), done));
    }

    /** In two steps: the engine would go on treating its answers as a learner's, which count for nothing. */
    CompletionStage<Void> promote(String learner) {
        return withdrawLearners(List.of(learner))
                .thenCompose(nothing -> change((engine, done) -> engine.addPeer(PeerNames.peer(learner), done)));
    }

    private CompletionStage<Void> withdrawLearners(List<String> nodes) {
        List<String> learners =
                nodes.stream().filter(life.members().learners()::contains).toList();
        return learners.isEmpty()
                ? CompletableFuture.completedFuture(null)
                : change((engine, done) -> engine.removeLearners(PeerNames.peers(learners), done));
    }

    CompletionStage<Void> removeReplica(String replica) {
        return life.members().learners().contains(replica)
                ? withdrawLearners(List.of(replica))
                : change((engine, done) -> engine.removePeer(PeerNames.peer(replica), done));
    }

    CompletionStage<Void> changeVoters(List<String> voters) {
        return withdrawLearners(voters)
                .thenCompose(nothing -> change((engine, done) -> {
                    var configuration = new Configuration(PeerNames.peers(voters));
                    life.members().learners().stream()
                            .filter(learner -> !voters.contains(learner))
                            .forEach(learner -> configuration.addLearner(PeerNames.peer(learner)));
                    engine.changePeers(configuration, done);
                }));
    }

    @FunctionalInterface
    private interface Change {
        void ask(Node engine, Closure done);
    }

    private CompletionStage<Void> change(Change change) {
        Node engine = life.engine();
        if (group.role() != Role.LEADER || engine == null) {
            return group.notLedHere();
        }
        CompletableFuture<Void> done = new CompletableFuture<>();
        nudge(done);
        group.control(() -> {
            try {
                change.ask(engine, status -> delivery.event(() -> settle(done, status)));
            } catch (RuntimeException e) {
                delivery.event(() -> done.completeExceptionally(e));
            }
        });
        return done;
    }

    /** The engine counts a newcomer as caught up only when it answers to an entry: on a quiet group there is none. */
    private void nudge(CompletableFuture<Void> change) {
        loop.schedule(NUDGE_NANOS, () -> {
            if (!change.isDone() && group.role() == Role.LEADER) {
                life.proposeNothing();
                nudge(change);
            }
        });
    }

    private static void settle(CompletableFuture<Void> done, Status status) {
        if (status.isOk()) {
            done.complete(null);
        } else {
            done.completeExceptionally(new IllegalStateException(status.toString()));
        }
    }
}
