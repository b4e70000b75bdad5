package io.penstock.storage.file;

import io.penstock.storage.StreamStore;
import io.penstock.storage.disk.DiskFile;
import io.penstock.storage.segment.BlockIndex;
import io.penstock.storage.segment.Manifest;
import io.penstock.storage.segment.SegmentIndex;
import io.penstock.storage.subject.FrozenSubjects;
import java.io.IOException;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.locks.LockSupport;
import java.util.function.Supplier;

/**
 * A frozen state of a file store on its way to the disk. Filled on the loop, written by one other thread, settled on the
 * loop.
 */
final class FileCheckpoint implements StreamStore.Checkpoint {
    /** How far it has got. */
    private enum Progress {
        /** Not written yet, or being written. */
        PENDING,
        /** Durable. */
        DONE,
        /** Given up; the next one does it again. */
        FAILED
    }

    /**
     * @param index the block's index while its file is not durable, otherwise null
     * @param snapshot that index when it has no file yet, otherwise null
     */
    private record Frozen(FileBlock block, Manifest.BlockEntry entry, SegmentIndex index, BlockIndex snapshot) {}

    /** An index file that this checkpoint made durable, for the index that the block had. */
    private record Indexed(FileBlock block, SegmentIndex before, SegmentIndex after) {}

    /** A segment to force, and the range that was appended to it since the last checkpoint. */
    private record Unforced(FileBlock block, int from, int bytes) {}

    /** Forcing fewer new bytes of a segment at once does not delay the journal much. */
    private static final int MIN_WRITE_BACK_BYTES = 1 << 20;

    /** With more new bytes than this the checkpoints are falling behind, and forcing whole files is faster. */
    private static final long MAX_WRITE_BACK_BYTES = 72 << 20;

    /** A paced checkpoint leaves the disk to the journal for this long after each step. */
    private static final long PAUSE_NANOS = 15_000_000;

    private final FileStreamStore store;
    private final StoreContext context;
    private final List<Frozen> frozen = new ArrayList<>();
    private final List<Unforced> forcing = new ArrayList<>();
    private List<Compaction> compactions = List.of();
    private List<Compaction> packings = List.of();
    private List<Path> gone = List.of();

    /** The manifest without attachment and segments. */
    private Manifest head;

    private Supplier<byte[]> attachment;
    private FrozenSubjects subjects;

    /** Index files written by this checkpoint. Handed over with progress. */
    private final List<Indexed> indexed = new ArrayList<>();

    private volatile Progress progress = Progress.PENDING;

    FileCheckpoint(FileStreamStore store) {
        this.store = store;
        this.context = store.context;
    }

    /** Loop: takes a block as it is now. */
    void freeze(FileBlock block) {
        if (block.unforced && !store.obsolete.isGivenUp(block.path)) {
            block.unforced = false;
            forcing.add(new Unforced(block, block.checkpointed, block.length - block.checkpointed));
        }
        block.checkpointed = block.length;
        if (block.sealed && block.tail != null) {
            block.tail = null;
        }
        Manifest.BlockEntry entry = new Manifest.BlockEntry(
                block.id,
                block.base,
                block.last,
                block.count,
                block.length,
                block.live,
                block.liveBytes,
                block.firstTimestamp,
                block.lastTimestamp,
                block.sealed,
                block.packedBytes,
                block.erasing,
                block instanceof HollowBlock,
                block.shareDeleted(),
                new byte[0]);
        SegmentIndex index = block.indexed ? null : block.index();
        frozen.add(new Frozen(block, entry, index, index instanceof BlockIndex inMemory ? inMemory.snapshot() : null));
    }

    void compactions(List<Compaction> chosen) {
        compactions = chosen;
    }

    /** Loop: copies to be made once the state is durable; it does not depend on them. */
    void packings(List<Compaction> chosen) {
        packings = chosen;
    }

    /** Whether it left copies or index files behind that the next checkpoint puts in use, so that what they replace can go. */
    boolean needsSettling() {
        return progress == Progress.DONE
                && (indexed.stream().anyMatch(each -> each.after != each.before)
                        || packings.stream().anyMatch(Compaction::copied)
                        || compactions.stream().anyMatch(Compaction::copied));
    }

    /** Loop: the rest of the state. */
    void begin(Manifest manifest, Supplier<byte[]> stateMachine, FrozenSubjects frozenSubjects, List<Path> goneFiles) {
        head = manifest;
        attachment = stateMachine;
        subjects = frozenSubjects;
        gone = goneFiles;
    }

    boolean unfinished() {
        return progress == Progress.FAILED;
    }

    @Override
    public void write() throws IOException {
        synchronized (store.writing) {
            writeUnlessGone();
        }
    }

    private void writeUnlessGone() throws IOException {
        if (store.deleted || progress == Progress.DONE) {
            return;
        }
        if (progress == Progress.FAILED) {
            throw new IOException(
                    "this checkpoint of " + store.directory + " has failed; the next one makes up for it");
        }
        try {
            writeAll();
            progress = Progress.DONE;
        } catch (IOException | RuntimeException e) {
            progress = Progress.FAILED;
            if (!store.deleted) {
                throw e;
            }
        } finally {
            // An idle store keeps this object until its next checkpoint.
            attachment = null;
            subjects = null;
            frozen.clear();
        }
    }

    private void writeAll() throws IOException {
        forceSegments();
        List<Manifest.BlockEntry> entries = new ArrayList<>();
        for (Frozen each : frozen) {
            entries.add(withIndex(each));
        }
        for (Compaction compaction : compactions) {
            compaction.run();
        }
        subjects.write();
        store.manifests.write(head.with(attachment.get(), entries));
        store.checkpointIndex = head.appliedIndex();
        store.home.checkpointed(store);
        store.obsolete.delete(context.disk, gone);
        pack();
    }

    private void forceSegments() throws IOException {
        boolean inSteps = forcing.stream().mapToLong(Unforced::bytes).sum() <= MAX_WRITE_BACK_BYTES;
        for (Unforced each : forcing) {
            if (inSteps && each.bytes >= MIN_WRITE_BACK_BYTES) {
                context.disk.writeBack(each.block.path, each.from, this::pause);
            }
            force(each.block.path);
        }
    }

    private void pause() {
        // Closing the store waits for its checkpoint.
        if (context.pacedCheckpoints && !store.deleted) {
            LockSupport.parkNanos(PAUSE_NANOS);
        }
    }

    private void pack() throws IOException {
        for (Compaction packing : packings) {
            if (store.deleted) {
                return;
            }
            packing.tryRun();
        }
        if (!packings.isEmpty()) {
            context.disk.forceDirectory(store.directory);
        }
    }

    private Manifest.BlockEntry withIndex(Frozen each) throws IOException {
        Manifest.BlockEntry entry = each.entry;
        if (each.index == null) {
            return entry;
        }
        if (each.snapshot == null) {
            try {
                force(each.block.indexPath);
            } catch (NoSuchFileException e) {
                // The next read of it reports that, and makes it anew.
                return entry;
            }
            indexed.add(new Indexed(each.block, each.index, each.index));
            return entry;
        }
        byte[] index = each.snapshot.encode(store.incarnation, entry.id());
        if (!entry.sealed()) {
            return entry.with(index);
        }
        context.disk.writeForced(each.block.indexPath, index);
        indexed.add(new Indexed(each.block, each.index, each.block.paged(index)));
        return entry;
    }

    /** With a file of its own: the loop may close its handle at any time. */
    private void force(Path path) throws IOException {
        try (DiskFile file = context.disk.openRead(path)) {
            file.force();
        }
    }

    /** Loop, once {@link #write} has ended or will never run: takes over what it did. */
    void settle() {
        if (progress == Progress.DONE) {
            for (Indexed each : indexed) {
                if (each.block.index() == each.before) {
                    each.block.indexed = true;
                    if (each.after != each.before) {
                        each.block.index(each.after);
                        store.blocks.recount(each.block);
                    }
                }
            }
            compactions.forEach(Compaction::settle);
            packings.forEach(Compaction::settle);
            return;
        }
        forcing.forEach(each -> each.block.unforced = true);
        store.obsolete.add(gone);
        for (Compaction compaction : compactions) {
            compaction.giveUp();
            store.obsolete.add(compaction.files());
        }
        for (Compaction packing : packings) {
            packing.giveUp();
            store.obsolete.add(packing.files());
        }
    }
}
