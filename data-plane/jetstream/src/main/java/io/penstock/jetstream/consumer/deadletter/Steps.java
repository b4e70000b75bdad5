package io.penstock.jetstream.consumer.deadletter;

import io.penstock.consensus.GroupLoop;
import io.penstock.jetstream.consumer.context.ConsumerContext;
import io.penstock.jetstream.consumer.context.ProgressWriter;
import io.penstock.jetstream.loop.ArchiveFetch;
import io.penstock.storage.NotCachedException;
import java.util.function.Consumer;

/**
 * Runs a consumer's background work step by step. A step acts on other streams only for what the log has, and may be
 * repeated by this leader or the next. Owned by the loop.
 */
final class Steps {
    private static final long FIRST_RETRY_NANOS = 100_000_000L;
    private static final long LAST_RETRY_NANOS = 1_000_000_000L;

    private final ConsumerContext context;
    private final ProgressWriter progress;
    private final Runnable step;
    private final LetterCalls calls;
    private final ArchiveFetch archive;

    /** Counts the stops; what was begun before one does not go on. */
    private long run;

    private boolean busy;
    private GroupLoop.Timer timer;
    private long retryNanos = FIRST_RETRY_NANOS;
    private String error;

    /** @param step ends with exactly one call of this object's methods */
    Steps(ConsumerContext context, ProgressWriter progress, Runnable step) {
        this.context = context;
        this.progress = progress;
        this.step = step;
        this.calls = new LetterCalls(context.account());
        this.archive = context.archiveFetch();
    }

    boolean busy() {
        return busy;
    }

    /** Why the last step failed; null when it did not. */
    String error() {
        return error;
    }

    /** Takes the next step once the log has the progress of now. */
    void next() {
        busy = true;
        Runnable later = unlessStopped(step);
        progress.afterLogged(() -> context.loop().execute(later));
    }

    /** The same after a step that got something done. */
    void succeeded() {
        error = null;
        retryNanos = FIRST_RETRY_NANOS;
        next();
    }

    /** Repeats a step that changed nothing. */
    void retry(String cause) {
        error = cause;
        after(retryNanos);
        retryNanos = Math.min(2 * retryNanos, LAST_RETRY_NANOS);
    }

    void after(long nanos) {
        timer = context.loop().schedule(nanos, step);
    }

    /** Repeats the step when the pool has read a message from the disk. */
    void read(Runnable prefetch) {
        context.shared().coldReads().read(context.account().name(), prefetch, unlessStopped(step));
    }

    /** Repeats the step when an archived message has been fetched. */
    void fetch(NotCachedException miss) {
        archive.start(context.store(), miss, failure -> {
            if (failure == null) {
                step.run();
            } else {
                retry(failure.description());
            }
        });
    }

    void ask(String stream, LetterRequest request, Consumer<LetterReply> done) {
        calls.ask(stream, request, done);
    }

    /** There is nothing to do for now. */
    void rest() {
        busy = false;
        error = null;
    }

    void stop() {
        run++;
        busy = false;
        calls.close();
        archive.release();
        if (timer != null) {
            timer.cancel();
            timer = null;
        }
    }

    private Runnable unlessStopped(Runnable action) {
        long begun = run;
        return () -> {
            if (begun == run) {
                action.run();
            }
        };
    }
}
