package io.penstock.jetstream.consumer.context;

import io.penstock.jetstream.loop.LoopContext;
import java.util.ArrayDeque;
import java.util.HashMap;
import java.util.Map;
import java.util.function.Supplier;

/** Runs the reads of one group's consumers that would wait for the disk on the node's pool. Owned by the loop. */
public final class ColdReads {
    /** An account's further reads wait here, so that the pool stays free for others. */
    private static final int PER_ACCOUNT = 2;

    private record Read(Runnable work, Runnable done) {}

    private static final class Lane {
        private final ArrayDeque<Read> waiting = new ArrayDeque<>();
        private int running;
    }

    private final LoopContext loop;
    private final Map<String, Lane> lanes = new HashMap<>();

    ColdReads(LoopContext loop) {
        this.loop = loop;
    }

    /** Runs {@code work} on the pool, then {@code done} on the loop. A consumer has one read under way at most. */
    public void read(String account, Runnable work, Runnable done) {
        Lane lane = lanes.computeIfAbsent(account, _ -> new Lane());
        lane.waiting.add(new Read(work, done));
        startNext(account, lane);
    }

    private void startNext(String account, Lane lane) {
        if (lane.running == PER_ACCOUNT || lane.waiting.isEmpty()) {
            return;
        }
        Read read = lane.waiting.remove();
        lane.running++;
        Supplier<Read> work = () -> {
            read.work.run();
            return read;
        };
        // A failure shows when the message is loaded.
        loop.background(work, (_, _) -> {
            lane.running--;
            startNext(account, lane);
            if (lane.running == 0) {
                lanes.remove(account);
            }
            read.done.run();
        });
    }
}
