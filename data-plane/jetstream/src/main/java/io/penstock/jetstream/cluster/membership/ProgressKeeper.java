package io.penstock.jetstream.cluster.membership;

import io.penstock.consensus.GroupLoop;
import io.penstock.jetstream.cluster.meta.TwinFile;
import io.penstock.jetstream.cluster.rpc.PeerRequest;
import io.penstock.jetstream.loop.OnLoop;
import io.penstock.storage.StorageException;
import java.io.IOException;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.function.LongSupplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Keeps {@link StoreProgress} on disk. Owned by the control loop. */
public final class ProgressKeeper {
    private static final Logger LOG = LoggerFactory.getLogger(ProgressKeeper.class);

    private final TwinFile file;
    private final String incarnation;
    private final LongSupplier writes;
    private final GroupLoop loop;
    private final Executor writer;
    private final StoreProgress progress;
    private long writesAtSave;
    private boolean changed = true;

    /** The last save; its value is null if it failed. */
    private CompletableFuture<PeerRequest.Progress> saved = CompletableFuture.completedFuture(null);

    /**
     * @param start a random number for this start
     * @param writes a number that changes when the store does
     * @throws StorageException when the file cannot be read
     */
    public ProgressKeeper(
            TwinFile file, String incarnation, long start, LongSupplier writes, GroupLoop loop, Executor writer) {
        this.file = file;
        this.incarnation = incarnation;
        this.writes = writes;
        this.loop = loop;
        this.writer = writer;
        try {
            progress = StoreProgress.decode(file.read());
        } catch (IOException e) {
            throw new StorageException("cannot read the store's progress: " + e.getMessage(), e);
        }
        progress.start(start | 1);
    }

    /** Says how this store is behind what a peer has seen; null if it is not. */
    String behind(String peer, PeerRequest.SeenReply seen) {
        return progress.isBehind(seen.start(), seen.counter())
                ? "is an older copy: node '%s' has seen step %d of it, which this copy does not have"
                        .formatted(peer, seen.counter())
                : null;
    }

    StoreProgress.Seen seen(String peerIncarnation) {
        return progress.seen(peerIncarnation);
    }

    long successor(String peer, String peerIncarnation) {
        return progress.successor(peer, peerIncarnation);
    }

    /** Notes a start of a store that ran in this one's place. A peer that was away may report it again much later. */
    boolean isNewSuccessor(long start) {
        String key = "successor-" + start;
        boolean unknown = progress.seen(key).start() == 0;
        progress.saw(key, "", start, 0);
        changed = true;
        return unknown;
    }

    void saw(String peer, PeerRequest.Progress told) {
        progress.saw(told.incarnation(), peer, told.start(), told.counter());
        changed = true;
    }

    /** Gives up a node's incarnations: {@code known}, which may be null, and all that were seen, but not {@code running}. */
    void giveUp(String node, String known, String running) {
        if (known != null && progress.seen(known).node().isEmpty()) {
            progress.saw(known, node, 0, 0);
        }
        progress.giveUp((name, each) -> name.equals(node) && !each.equals(running));
        changed = true;
    }

    /** Writes what has changed. Completes on the loop with the progress that is durable, or with null. */
    CompletableFuture<PeerRequest.Progress> save() {
        assert OnLoop.check(loop);
        long now = writes.getAsLong();
        if (!saved.isDone() || (!changed && now == writesAtSave)) {
            return saved;
        }
        if (now != writesAtSave) {
            progress.advance();
        }
        writesAtSave = now;
        changed = false;
        var durable = new PeerRequest.Progress(incarnation, progress.start(), progress.counter());
        byte[] bytes = progress.encode();
        CompletableFuture<PeerRequest.Progress> done = new CompletableFuture<>();
        saved = done;
        writer.execute(() -> {
            boolean written = write(bytes);
            loop.execute(() -> {
                changed |= !written;
                done.complete(written ? durable : null);
            });
        });
        return done;
    }

    /** Writes what the peers have told since the last save, on this thread. */
    public void close() {
        if (changed && saved.isDone()) {
            write(progress.encode());
        }
    }

    private boolean write(byte[] bytes) {
        try {
            file.write(bytes);
            return true;
        } catch (IOException e) {
            // Writes of streams report a full or missing disk.
            LOG.debug("cannot save the store's progress: {}", e.getMessage());
            return false;
        }
    }
}
