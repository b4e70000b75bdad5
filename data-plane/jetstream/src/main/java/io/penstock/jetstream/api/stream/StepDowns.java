package io.penstock.jetstream.api.stream;

import io.penstock.consensus.GroupLoop;
import io.penstock.consensus.RaftGroup;
import io.penstock.consensus.Replica;
import io.penstock.jetstream.group.PeerQuestion;
import io.penstock.jetstream.group.PeerRequests;
import io.penstock.jetstream.host.HostedAccount;
import io.penstock.jetstream.host.HostedGroup;
import io.penstock.jetstream.loop.Countdown;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Supplier;

/**
 * Leaders step down because an account asks for it. Other accounts share the group and are spared: what their consumers
 * did is in the log first, and nobody who asks over and over keeps the group without a leader. Owned by the loop.
 */
public final class StepDowns {
    /** A leader leads at least so long; a request that comes earlier waits. */
    private static final long LEAST_TERM_NANOS = 1_000_000_000L;

    /** A follower that takes longer to say whether it is nearly full is taken to have room. */
    private static final long MAX_ANSWER_NANOS = 250_000_000L;

    private static final long SECOND_OFFER_NANOS = 1_000_000_000L;

    /** By group, the term whose end is asked for. */
    private final Map<String, Long> ending = new HashMap<>();

    /**
     * Completes when another replica leads; fails when none takes over, or that is under way already.
     *
     * @param successor its node, empty for any
     */
    public CompletionStage<Void> ask(HostedAccount account, HostedGroup group, RaftGroup raft, String successor) {
        Long term = raft.term();
        if (term.equals(ending.put(raft.name(), term))) {
            return overtaken();
        }
        CompletableFuture<Void> due = new CompletableFuture<>();
        long wait = Math.max(0, LEAST_TERM_NANOS - group.context().ledNanos());
        var _ = group.context().loop().schedule(wait, () -> due.complete(null));
        return due.thenCompose(_ -> withRoom(account.host().hosts().groups(), group, raft, successor))
                .thenCompose(next -> offer(
                        group,
                        () -> term == raft.term() ? group.transferLeadership(next, account.name()) : overtaken()))
                .whenComplete((done, failure) -> ending.remove(raft.name(), term));
    }

    /** A follower that has just returned from a pause takes an offer for an old one, so a prompt refusal gets a second offer. */
    private static CompletionStage<Void> offer(HostedGroup group, Supplier<CompletionStage<Void>> transfer) {
        GroupLoop loop = group.context().loop();
        long again = loop.steady() + SECOND_OFFER_NANOS;
        return transfer.get().exceptionallyCompose(failure -> {
            if (!group.leading() || loop.steady() >= again) {
                return CompletableFuture.failedFuture(failure);
            }
            CompletableFuture<Void> due = new CompletableFuture<>();
            var _ = loop.schedule(again - loop.steady(), () -> due.complete(null));
            return due.thenCompose(_ -> transfer.get());
        });
    }

    /** A full leader refuses the publishes of all accounts, so a node with room does not transfer to a nearly full one. */
    private static CompletionStage<String> withRoom(
            PeerRequests peers, HostedGroup group, RaftGroup raft, String successor) {
        if (group.nearlyFull()) {
            return CompletableFuture.completedFuture(successor);
        }
        List<Replica> others =
                raft.replicas().stream().filter(Replica::onlineFollower).toList();
        // If all others are avoided, every commit waits for one of them anyway.
        boolean allAvoided = !others.isEmpty() && others.stream().allMatch(Replica::avoided);
        List<String> able = others.stream()
                .filter(r -> allAvoided || !r.avoided())
                .sorted(Comparator.comparing(r -> !r.current()))
                .map(Replica::node)
                .filter(node -> successor.isEmpty() || node.equals(successor))
                .toList();
        GroupLoop loop = group.context().loop();
        List<String> roomy = new ArrayList<>(able);
        CompletableFuture<Void> answered = new CompletableFuture<>();
        Countdown answers = new Countdown(() -> answered.complete(null));
        for (String node : able) {
            Runnable counted = answers.part();
            var _ = peers.ask(node, PeerQuestion.Kind.NEARLY_FULL.encode(group.name(), 0, 0))
                    .whenComplete((answer, failure) -> loop.execute(() -> {
                        if (failure == null && answer[0] != 0) {
                            roomy.remove(node);
                        }
                        counted.run();
                    }));
        }
        answers.start();
        var _ = loop.schedule(MAX_ANSWER_NANOS, () -> answered.complete(null));
        return answered.thenApply(_ -> {
            if (roomy.isEmpty() && !able.isEmpty()) {
                throw new IllegalStateException("the other nodes are nearly full");
            }
            boolean restricted = allAvoided || roomy.size() < able.size();
            return restricted && !roomy.isEmpty() ? roomy.getFirst() : successor;
        });
    }

    private static CompletionStage<Void> overtaken() {
        return CompletableFuture.failedFuture(new IllegalStateException("the leader changes for another reason"));
    }
}
