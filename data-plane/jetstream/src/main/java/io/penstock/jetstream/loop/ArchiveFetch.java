package io.penstock.jetstream.loop;

import io.penstock.consensus.GroupLoop;
import io.penstock.storage.NotCachedException;
import io.penstock.storage.ReadFailedException;
import io.penstock.storage.RemoteRead;
import io.penstock.storage.StreamStore;
import java.io.IOException;
import java.util.function.Consumer;

/**
 * Fetches archived messages for one reader, one at a time. The reader catches {@link NotCachedException}, calls
 * {@link #start} and repeats its step. Owned by the loop.
 *
 * <p>A step must not advance before its load succeeds. Up to 64 requests of an account on one loop may wait for the
 * archive without delaying its other requests. Further ones apply back-pressure to the account's queue, or are refused
 * at once if the last fetch failed. A hanging store can therefore delay that queue once, by 3.5 s.
 */
public final class ArchiveFetch {
    /** Below the 5 s after which clients and other nodes give up a request. */
    private static final long MAX_WAIT_NANOS = 3_500_000_000L;

    /** How long a fetched message stays pinned for a reader that does not load it. */
    private static final long MAX_PIN_NANOS = 100_000_000L;

    private static final long FULL_CACHE_PAUSE_NANOS = 10_000_000L;
    private static final long FAILURE_PAUSE_NANOS = 1_000_000_000L;

    private final LoopContext context;
    private final GroupLoop loop;
    private final String account;
    private final boolean timesOut;

    /** Null unless a fetch is under way or its message is pinned. */
    private Attempt attempt;

    /** The message that was missed last, and the time of its first miss. */
    private long sequence;

    private long missedAt;
    private boolean failed;

    private ArchiveFetch(LoopContext context, String account, boolean timesOut) {
        this.context = context;
        this.loop = context.loop();
        this.account = account;
        this.timesOut = timesOut;
    }

    /** For a request, which fails when one message takes too long. */
    public static ArchiveFetch withDeadline(LoopContext context, String account) {
        return new ArchiveFetch(context, account, true);
    }

    /** For a reader that waits until it calls {@link #release}. */
    public static ArchiveFetch withoutDeadline(LoopContext context, String account) {
        return new ArchiveFetch(context, account, false);
    }

    /**
     * {@link StreamStore#prefetch} for the node's disk readers.
     *
     * @throws NotCachedException if the message must come from the archive
     */
    public static Runnable diskRead(StreamStore store, long sequence) {
        Runnable read = store.prefetch(sequence);
        if (read instanceof RemoteRead) {
            throw new NotCachedException(sequence);
        }
        return read;
    }

    /**
     * Fetches the missed message, after a pause if it was also the previous miss.
     *
     * @param done gets the failure or null, in a later turn
     */
    public void start(StreamStore store, NotCachedException miss, Consumer<ReadFailedException> done) {
        release();
        boolean repeated = miss.sequence() == sequence;
        if (!repeated) {
            sequence = miss.sequence();
            missedAt = loop.steady();
        }
        Attempt next = new Attempt(store.prefetch(sequence), done);
        attempt = next;
        if (timesOut) {
            next.expiry = loop.schedule(Math.max(0, missedAt + MAX_WAIT_NANOS - loop.steady()), next::timedOut);
        }
        if (repeated || failed) {
            next.pause = loop.schedule(failed ? FAILURE_PAUSE_NANOS : FULL_CACHE_PAUSE_NANOS, next::submit);
        } else {
            next.submit();
        }
    }

    public boolean waiting() {
        return attempt != null && !attempt.ended;
    }

    /** Whether the message has been awaited for longer than a request would wait. */
    public boolean overdue() {
        return waiting() && loop.steady() - missedAt >= MAX_WAIT_NANOS;
    }

    /** Unpins the fetched message, or abandons the fetch without calling back. */
    public void release() {
        if (attempt == null) {
            return;
        }
        attempt.cancelTimers();
        if (attempt.ended) {
            attempt.unpin();
        } else {
            context.remoteLanes().cancel(account, attempt);
        }
        attempt = null;
    }

    private final class Attempt implements Runnable {
        /** Null if another reader has fetched the message since the miss. */
        private final Runnable read;

        private final Consumer<ReadFailedException> done;
        private GroupLoop.Timer pause;
        private GroupLoop.Timer expiry;
        private boolean ended;

        Attempt(Runnable read, Consumer<ReadFailedException> done) {
            this.read = read;
            this.done = done;
        }

        private void submit() {
            context.remoteLanes().submit(account, this);
        }

        /** Runs off the loop. */
        @Override
        public void run() {
            try {
                if (read != null) {
                    read.run();
                }
            } finally {
                loop.execute(this::end);
            }
        }

        private void end() {
            if (attempt != this) {
                unpin();
                return;
            }
            ended = true;
            cancelTimers();
            expiry = loop.schedule(MAX_PIN_NANOS, ArchiveFetch.this::release);
            ReadFailedException failure = read instanceof RemoteRead remote ? remote.failure() : null;
            failed = failure != null;
            done.accept(failure);
        }

        private void timedOut() {
            release();
            done.accept(ReadFailedException.ofArchive("archived message " + sequence, new IOException("timed out")));
        }

        private void unpin() {
            if (read instanceof RemoteRead remote) {
                remote.release();
            }
        }

        private void cancelTimers() {
            if (pause != null) {
                pause.cancel();
            }
            if (expiry != null) {
                expiry.cancel();
            }
        }
    }
}
