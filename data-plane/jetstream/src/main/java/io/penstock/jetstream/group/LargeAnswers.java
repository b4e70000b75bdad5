package io.penstock.jetstream.group;

import io.penstock.consensus.GroupLoop;
import io.penstock.jetstream.state.part.StatePart;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Supplier;

/** Holds encoded states while other nodes fetch them part by part. Owned by the loop. */
public final class LargeAnswers {
    /** Shorter than the timeout of a request between nodes. */
    private static final long MAX_WAIT_NANOS = 2_000_000_000L;

    private static final long MAX_IDLE_NANOS = 10_000_000_000L;

    private record Held(CompletionStage<List<StatePart>> parts, GroupLoop.Timer expiry) {}

    private final GroupLoop loop;
    private final Map<String, Held> held = new HashMap<>();

    public LargeAnswers(GroupLoop loop) {
        this.loop = loop;
    }

    /**
     * Answers with the encoded {@link StatePart} at an offset, or with no bytes if the asker has to ask again.
     *
     * @param key changes whenever a held state must not be used again
     * @param state makes the state unless it is held
     */
    public CompletionStage<byte[]> part(String key, long offset, Supplier<CompletionStage<byte[]>> state) {
        Held before = release(key);
        CompletionStage<List<StatePart>> parts =
                before == null ? state.get().thenApply(StatePart::split) : before.parts;
        held.put(key, new Held(parts, loop.schedule(MAX_IDLE_NANOS, () -> held.remove(key))));
        CompletableFuture<byte[]> answer = new CompletableFuture<>();
        GroupLoop.Timer late = loop.schedule(MAX_WAIT_NANOS, () -> answer.complete(new byte[0]));
        var _ = parts.thenApply(all -> all.get((int) (offset / StatePart.MAX_BYTES)))
                .whenComplete((part, failure) -> loop.execute(() -> {
                    late.cancel();
                    boolean ended = failure == null
                            ? answer.complete(part.encode()) && part.isLast()
                            : answer.completeExceptionally(failure);
                    if (ended) {
                        release(key);
                    }
                }));
        return answer;
    }

    private Held release(String key) {
        Held released = held.remove(key);
        if (released != null) {
            released.expiry.cancel();
        }
        return released;
    }
}
