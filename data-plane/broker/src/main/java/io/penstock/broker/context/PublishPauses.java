package io.penstock.broker.context;

import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.function.BiPredicate;

/** The subjects on which publishers must wait at present. Any thread. */
public final class PublishPauses {
    private record Pause(BiPredicate<String, String> matches, CompletableFuture<Void> ended) {}

    private final CopyOnWriteArrayList<Pause> pauses = new CopyOnWriteArrayList<>();

    /** Read for every message. */
    private volatile boolean any;

    public synchronized void add(BiPredicate<String, String> matches, CompletionStage<Void> until) {
        Pause pause = new Pause(matches, new CompletableFuture<>());
        pauses.add(pause);
        any = true;
        var _ = until.whenComplete((_, _) -> {
            remove(pause);
            pause.ended.complete(null);
        });
    }

    private synchronized void remove(Pause pause) {
        pauses.remove(pause);
        any = !pauses.isEmpty();
    }

    public boolean any() {
        return any;
    }

    /** The end of a pause on this subject, or null when there is none. */
    public CompletionStage<Void> find(String account, String subject) {
        for (Pause pause : pauses) {
            if (pause.matches.test(account, subject)) {
                return pause.ended;
            }
        }
        return null;
    }
}
