package io.penstock.consensus;

import io.penstock.consensus.ReplicatedLog.Role;
import java.util.ArrayDeque;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;

/** The read index requests of a {@link TestingReplica}: asks the leader for its commit index, and waits until it is applied. */
final class TestingReads {
    private static final long PATIENCE = 3_000_000_000L;

    private record Waiting(long index, CompletableFuture<Long> done) {}

    private final TestingReplica replica;
    private final TestingCluster cluster;
    private final GroupLoop loop;
    private final ArrayDeque<Waiting> waiting = new ArrayDeque<>();

    TestingReads(TestingReplica replica, TestingCluster cluster, GroupLoop loop) {
        this.replica = replica;
        this.cluster = cluster;
        this.loop = loop;
    }

    CompletionStage<Long> readIndex(boolean leading) {
        CompletableFuture<Long> done = new CompletableFuture<>();
        replica.later(PATIENCE, () -> {
            if (!done.isDone()) {
                loop.execute(() -> TestingReplica.fail(done, "the leader did not answer in time"));
            }
        });
        if (leading) {
            confirm(done);
        } else if (replica.leader().isEmpty()) {
            return TestingReplica.fail(done, "no leader is known");
        } else {
            ask(replica.leader(), done);
        }
        return done;
    }

    private void ask(String leader, CompletableFuture<Long> done) {
        String self = replica.node.name;
        Runnable lost = () -> loop.execute(() -> TestingReplica.fail(done, "the leader did not answer"));
        Runnable arrived = () -> {
            TestingReplica other = cluster.node(leader).replicas.get(replica.name());
            if (other == null || other.role() != Role.LEADER) {
                lost.run();
                return;
            }
            CompletableFuture<Long> theirs = new CompletableFuture<>();
            var _ = theirs.whenComplete((index, failure) -> {
                if (failure != null) {
                    lost.run();
                } else {
                    cluster.sendSurely(leader, self, () -> awaitApplied(index, done), lost);
                }
            });
            other.reads.confirm(theirs);
        };
        cluster.sendSurely(self, leader, arrived, lost);
    }

    /** A leader must hear from a majority that it still is one. */
    private void confirm(CompletableFuture<Long> done) {
        long index = replica.commitIndex();
        long term = replica.term();
        loop.schedule(200_000 + cluster.random().nextInt(2_000_000), () -> {
            if (replica.stillLeads(term)) {
                awaitApplied(index, done);
            } else {
                TestingReplica.fail(done, "group " + replica.name() + " is not led from here");
            }
        });
    }

    private void awaitApplied(long index, CompletableFuture<Long> done) {
        loop.execute(() -> {
            if (replica.appliedIndex() >= index) {
                done.complete(index);
            } else {
                waiting.add(new Waiting(index, done));
            }
        });
    }

    void applied(long index) {
        while (!waiting.isEmpty() && waiting.peek().index() <= index) {
            Waiting read = waiting.remove();
            read.done().complete(read.index());
        }
    }
}
