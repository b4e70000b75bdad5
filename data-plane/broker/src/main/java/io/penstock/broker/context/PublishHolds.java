package io.penstock.broker.context;

import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.function.BiPredicate;

/** The subjects on which publishers must wait at present. Any thread. */
public final class PublishHolds {
    private record Hold(BiPredicate<String, String> matches, CompletableFuture<Void> ended) {}

    private final CopyOnWriteArrayList<Hold> holds = new CopyOnWriteArrayList<>();

    /** Read for every message. */
    private volatile boolean any;

    public synchronized void add(BiPredicate<String, String> matches, CompletionStage<Void> until) {
        Hold hold = new Hold(matches, new CompletableFuture<>());
        holds.add(hold);
        any = true;
        var _ = until.whenComplete((_, _) -> {
            remove(hold);
            hold.ended.complete(null);
        });
    }

    private synchronized void remove(Hold hold) {
        holds.remove(hold);
        any = !holds.isEmpty();
    }

    public boolean any() {
        return any;
    }

    /** The end of a hold on this subject, or null when there is none. */
    public CompletionStage<Void> find(String account, String subject) {
        for (Hold hold : holds) {
            if (hold.matches.test(account, subject)) {
                return hold.ended;
            }
        }
        return null;
    }
}
