package io.penstock.storage.journal;

import io.penstock.storage.disk.DiskFile;
import java.io.IOException;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.Future;

/**
 * Forces a segment in the background while appends go on without forces. The force that seals the segment then finds
 * little to write, where it would otherwise hold every append up for a whole segment. Owned by whoever writes the journal.
 */
final class WriteBack {
    private CompletableFuture<Void> running = CompletableFuture.completedFuture(null);

    /** Starts a force and returns true, unless one is under way or has failed. */
    boolean start(DiskFile file) {
        if (running.state() != Future.State.SUCCESS) {
            return false;
        }
        CompletableFuture<Void> done = new CompletableFuture<>();
        Thread.ofPlatform().name("journal-write-back").daemon().start(() -> {
            try {
                file.force();
                done.complete(null);
            } catch (IOException | RuntimeException | Error e) {
                done.completeExceptionally(e);
            }
        });
        running = done;
        return true;
    }

    /**
     * Waits for the force under way.
     *
     * @throws IOException when one has ever failed: the operating system reports that only once, so a later force proves
     *     nothing
     */
    void await() throws IOException {
        try {
            running.join();
        } catch (CompletionException e) {
            throw new IOException(e.getCause().getMessage(), e.getCause());
        }
    }

    boolean failed() {
        return running.isCompletedExceptionally();
    }
}
