package io.penstock.storage.store;

import io.penstock.storage.file.FileStreamStore;
import io.penstock.storage.file.LocalSegments;
import io.penstock.storage.file.LocalSegments.Segment;
import io.penstock.storage.file.StoreContext;
import io.penstock.storage.segment.Manifest;
import java.io.IOException;
import java.io.InterruptedIOException;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.OptionalLong;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Supplier;
import java.util.stream.Stream;

/**
 * One attempt to make room for a copy, by giving up this replica's segments whose messages take less room at the source.
 * It writes nothing, so it works on a disk with no free byte. For one thread, not the loop.
 *
 * <p>A segment whose messages the source has all deleted or archived goes at once. A sparse one, which the source has
 * compacted, still has live messages that the copy must fetch again. It goes only if the caller allows that, the source
 * has verified its own segments, and the copy then fits.
 */
final class CopyRoom {
    private static final long LOOP_SECONDS = 10;

    /** A stream's segments that take less room at the source. */
    private record Sparse(FileStreamStore store, RemoteStream remote, List<Segment> segments) {}

    private final StoreContext context;
    private final StoreTransfer.Source source;
    private final CheckpointClient client;
    private final Set<Path> thinned;
    private final AtomicLong freeings;
    private final List<Sparse> sparse = new ArrayList<>();

    /** By how much the copy will fill the disk if the sparse segments go. */
    private long growth;

    /**
     * @param thinned receives the directories of the streams that give up a segment
     * @param freeings rises before and after files are freed
     */
    CopyRoom(
            StoreContext context,
            StoreTransfer.Source source,
            CheckpointClient client,
            Set<Path> thinned,
            AtomicLong freeings) {
        this.context = context;
        this.source = source;
        this.client = client;
        this.thinned = thinned;
        this.freeings = freeings;
    }

    <T> T onLoop(Supplier<T> step) throws IOException {
        try {
            return CompletableFuture.supplyAsync(step, source.loop()).get(LOOP_SECONDS, TimeUnit.SECONDS);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new InterruptedIOException("the copy was cancelled");
        } catch (ExecutionException | TimeoutException e) {
            throw new IOException("the group's loop made no room for a copy", e);
        }
    }

    /** Frees all segments of a stream that was deleted. */
    void freeAll(FileStreamStore store) throws IOException {
        free(store, all(onLoop(new LocalSegments(store)::list)));
    }

    /**
     * Frees what the source has deleted of a stream, here and in an earlier attempt's files.
     *
     * @param store null when the stream is not open here
     * @param own this replica's checkpoint, or null
     */
    void freeDeleted(CheckpointSummary stream, FileStreamStore store, Manifest own, StagedStream staged)
            throws IOException {
        boolean resumed = staged.resume(StoreTransfer.Purpose.CATCH_UP);
        if (resumed && own != null && !own.blocks().stream().allMatch(staged::isLink)) {
            // A late checkpoint has segments that the copy can link instead of holding their messages twice.
            staged.delete();
            resumed = false;
        }
        boolean behind = store != null && stream.appliedIndex() > store.checkpointIndex();
        growth += store == null ? stream.bytes() : 0;
        Manifest later = behind || resumed ? client.manifest(stream.name()) : null;
        if (later == null) {
            return;
        }
        RemoteStream remote = new RemoteStream(context, client, stream.name(), later);
        try {
            if (behind) {
                freeDeleted(store, remote);
            }
            for (Manifest.BlockEntry block : resumed ? staged.blocks() : List.<Manifest.BlockEntry>of()) {
                boolean fetched = !staged.isLink(block);
                long there = remote.fileBytes(block.base(), block.last());
                if (there == 0 || (fetched && isSparse(block.fileBytes(), there))) {
                    staged.drop(block);
                } else if (fetched) {
                    growth -= there;
                }
            }
        } catch (NoSuchFileException e) {
            // The source has compacted or deleted the file. The next attempt reads its next checkpoint.
            growth += stream.bytes();
        }
    }

    private void freeDeleted(FileStreamStore store, RemoteStream remote) throws IOException {
        LocalSegments segments = new LocalSegments(store);
        LocalSegments.Listing own = onLoop(segments::list);
        long last = remote.manifest().lastSequence();
        if (last < own.lastSequence() || !sharesHistory(segments, own.held(), remote)) {
            growth += remote.fileBytes(1, last);
            return;
        }
        long hollowEnd = remote.hollowEnd();
        List<Segment> deleted = new ArrayList<>();
        List<Segment> compacted = new ArrayList<>();
        for (Segment segment : all(own)) {
            long there = segment.last() <= hollowEnd ? 0 : remote.fileBytes(segment.base(), segment.last());
            if (there == 0) {
                deleted.add(segment);
            } else if (isSparse(segment.bytes(), there)) {
                growth += there;
                if (context.disk.exists(segment.file())) {
                    compacted.add(segment);
                    growth -= segment.bytes();
                }
            }
        }
        free(store, deleted);
        if (!compacted.isEmpty()) {
            sparse.add(new Sparse(store, remote, compacted));
        }
        growth += remote.fileBytes(own.lastSequence() + 1, last);
    }

    /** Frees the sparse segments of all streams if the copy then fits. Other replicas must hold their messages. */
    void freeSparse(Path root) throws IOException {
        if (growth <= StagedStream.room(context, root)) {
            for (Sparse stream : sparse) {
                free(stream.store, soundAtSource(stream));
            }
        }
    }

    /** The others stay, because a copy takes from them what is damaged at the source. */
    private static List<Segment> soundAtSource(Sparse stream) throws IOException {
        List<Segment> sound = new ArrayList<>();
        for (Segment segment : stream.segments) {
            if (stream.remote.isSound(segment.base(), segment.last())) {
                sound.add(segment);
            }
        }
        return sound;
    }

    private static boolean isSparse(long bytesHere, long bytesThere) {
        return 4 * bytesThere <= 3 * bytesHere;
    }

    private static List<Segment> all(LocalSegments.Listing listing) {
        return Stream.concat(listing.held().stream(), listing.dropped().stream())
                .toList();
    }

    /** Compares the time of the newest message that both sides can read. A replica that has diverged keeps all its files. */
    private boolean sharesHistory(LocalSegments segments, List<Segment> held, RemoteStream remote) throws IOException {
        for (Segment segment : held.reversed()) {
            long live = remote.countLive(segment.base(), segment.last());
            if (live > segment.live()) {
                return false;
            }
            if (live > 0) {
                long sequence = remote.lastLive(segment.last());
                OptionalLong ours = onLoop(() -> segments.time(segment, sequence));
                long theirs = ours.isEmpty() ? -1 : remote.time(sequence);
                if (theirs != -1) {
                    return ours.getAsLong() == theirs;
                }
            }
        }
        return true;
    }

    private void free(FileStreamStore store, List<Segment> unwanted) throws IOException {
        if (unwanted.isEmpty()) {
            return;
        }
        LocalSegments segments = new LocalSegments(store);
        // Each attempt lists the segments that earlier ones have freed, and those must not hold up a repair.
        int step = unwanted.stream().map(Segment::file).anyMatch(context.disk::exists) ? 1 : 0;
        freeings.addAndGet(step);
        try {
            Set<Path> files = onLoop(() -> {
                thinned.add(store.directory);
                return segments.giveUp(unwanted);
            });
            for (Path file : files) {
                segments.delete(file);
            }
        } finally {
            freeings.addAndGet(step);
        }
    }
}
