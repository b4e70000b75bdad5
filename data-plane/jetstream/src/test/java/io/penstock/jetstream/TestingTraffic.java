package io.penstock.jetstream;

import io.penstock.broker.context.PublishPauses;
import io.penstock.broker.internal.ClusterTraffic;
import io.penstock.broker.internal.StreamLeaders;
import java.util.ArrayDeque;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.BiPredicate;

/** One client connection of account A on a simulated node, which pauses as a real one does. */
public final class TestingTraffic implements ClusterTraffic {
    private record Publish(String subject, Runnable route) {}

    public final PublishPauses pauses = new PublishPauses();
    private final ArrayDeque<Publish> input = new ArrayDeque<>();

    /** What {@link #flushRoutes} answers. */
    public CompletableFuture<Void> flushed = CompletableFuture.completedFuture(null);

    public StreamLeaders leaders;

    @Override
    public void resendTo(StreamLeaders known) {
        leaders = known;
    }

    @Override
    public void pause(BiPredicate<String, String> matches, CompletionStage<Void> until) {
        pauses.add(matches, until);
    }

    @Override
    public CompletionStage<Void> flushRoutes() {
        return flushed;
    }

    public void publish(String subject, Runnable route) {
        input.add(new Publish(subject, route));
    }

    /** Routes the input up to the first message that is held. */
    public void read() {
        while (!input.isEmpty() && pauses.find("A", input.element().subject) == null) {
            input.remove().route.run();
        }
    }
}
