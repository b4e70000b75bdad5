package io.penstock.jetstream;

import static io.penstock.jetstream.TestingSimCluster.SECOND;

import java.io.IOException;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.UnaryOperator;

/** Carries the questions that {@link TestingSimCluster} ask each other. */
public final class TestingQuestions {
    private final TestingSimCluster nodes;

    /** Changes each question on its way. */
    public UnaryOperator<byte[]> rewrite = UnaryOperator.identity();

    TestingQuestions(TestingSimCluster nodes) {
        this.nodes = nodes;
    }

    public CompletionStage<byte[]> ask(String from, String node, byte[] request) {
        CompletableFuture<byte[]> answer = new CompletableFuture<>();
        var _ = nodes.cluster
                .loop(from)
                .schedule(5 * SECOND, () -> answer.completeExceptionally(new IOException("no answer")));
        if (!nodes.cluster.up(node) || !nodes.nodes.containsKey(node)) {
            answer.completeExceptionally(new IOException("node " + node + " is not there"));
            return answer;
        }
        nodes.cluster.loop(node).execute(() -> {
            var _ = nodes.nodes
                    .get(node)
                    .hosts
                    .groups()
                    .answer(rewrite.apply(request))
                    .whenComplete((bytes, failure) -> {
                        if (failure == null) {
                            answer.complete(bytes);
                        } else {
                            answer.completeExceptionally(failure);
                        }
                    });
        });
        return answer;
    }
}
