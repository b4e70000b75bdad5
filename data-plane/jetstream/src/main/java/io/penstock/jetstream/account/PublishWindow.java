package io.penstock.jetstream.account;

import io.penstock.broker.internal.ReadPause;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.atomic.AtomicLong;

/**
 * Slows publishers to the rate at which their messages are stored. While the window is full, each publisher is paused
 * after its next message; all resume when a quarter is free. Any thread.
 */
public final class PublishWindow {

    /** For one stream: enough to keep the log busy, and stored within a few syncs of the disk. */
    public static final long STREAM_BYTES = 4 << 20;

    /** For all streams of an account on a node. */
    static final long ACCOUNT_BYTES = 12 << 20;

    private final long size;
    private final long resumeAt;
    private final AtomicLong used = new AtomicLong();
    private final Queue<ReadPause> paused = new ConcurrentLinkedQueue<>();

    public PublishWindow(long size) {
        this.size = size;
        this.resumeAt = size - size / 4;
    }

    /** Takes room, or gives it back when {@code bytes} is negative; answers how much is in use then. */
    public long add(long bytes) {
        long now = used.addAndGet(bytes);
        if (bytes < 0 && now <= resumeAt) {
            resumeAll();
        }
        return now;
    }

    public boolean isFull() {
        return used.get() >= size;
    }

    /** Ends the pause when there is room again. */
    public void resumeLater(ReadPause pause) {
        if (pause != ReadPause.NONE) {
            paused.add(pause);
            // The window may have drained before the pause was in the queue.
            if (used.get() <= resumeAt) {
                resumeAll();
            }
        }
    }

    private void resumeAll() {
        for (ReadPause pause = paused.poll(); pause != null; pause = paused.poll()) {
            pause.resume();
        }
    }
}
