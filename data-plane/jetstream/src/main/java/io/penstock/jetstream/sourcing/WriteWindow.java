package io.penstock.jetstream.sourcing;

import io.penstock.jetstream.account.PublishWindow;
import java.util.LinkedHashSet;
import java.util.Set;

/** Bounds what all sources of a stream have on its way into the log, and lets them take turns. Owned by the loop. */
final class WriteWindow {
    /** Half of a stream's publish window, so that its own publishers are not paused for its sources. */
    private static final int MAX_BYTES = (int) (PublishWindow.STREAM_BYTES / 2);

    private final Set<Runnable> waiting = new LinkedHashSet<>();
    private long bytes;

    /** Whether a record may go now. Otherwise {@code retry} runs once, when there is room. */
    boolean admits(Runnable retry) {
        if (bytes >= MAX_BYTES) {
            waiting.add(retry);
        }
        return bytes < MAX_BYTES;
    }

    void take(int size) {
        bytes += size;
    }

    void give(int size) {
        bytes -= size;
        while (bytes < MAX_BYTES && !waiting.isEmpty()) {
            Runnable first = waiting.iterator().next();
            waiting.remove(first);
            first.run();
        }
    }
}
