package io.penstock.storage.store;

import io.penstock.storage.DamagedCopyException;
import io.penstock.storage.disk.DiskFile;
import io.penstock.storage.file.StoreContext;
import io.penstock.storage.segment.Manifest;
import io.penstock.storage.segment.Manifest.BlockEntry;
import io.penstock.storage.segment.Outline;
import io.penstock.storage.segment.SegmentFiles;
import io.penstock.storage.segment.SegmentOutput;
import io.penstock.storage.store.StoreTransfer.Purpose;
import io.penstock.storage.subject.RunFiles;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.NoSuchFileException;
import java.util.BitSet;
import java.util.List;
import java.util.function.LongConsumer;

/**
 * Brings a {@link StagedStream} up to another replica's checkpoint. Replicas cut and number their segments differently,
 * so it works by sequence: it marks what the source has deleted, and fetches and verifies the ranges that are missing.
 * For one thread, not the loop.
 *
 * <p>It begins with hard links to the replica's own segments, and fetches everything on a file system without them.
 * Both sides are states of one log, so equal counts in a range mean equal messages. Kept segments are not read, so a
 * difference that no digest has shown survives if counts, bytes and the newest message's time agree. The source holds
 * no files for a copy: if retention drops a segment, the copy repeats with the next checkpoint.
 *
 * <p>If the stream has erased messages, kept segments with new deletions are rewritten, since a bitmap does not tell an
 * erase from a delete. Segments that the source has dropped are unlinked without being overwritten. A hollow segment is
 * kept only as far as the source's are hollow, because the source's checkpoint must know the objects.
 */
final class StreamFetch {
    /** Checkpoints of the source that one attempt tries to reach. */
    private static final int MAX_PASSES = 20;

    private static final int PIECE_BYTES = 256 << 10;

    /** Damage that came with a copy, in a file of this name below the root. */
    record Damage(String file, SegmentCheck.Flaw flaw) {}

    /**
     * What the streams of one attempt share.
     *
     * @param round see {@link CopyThrottle#acquire}
     * @param damage collects what was taken although it is damaged, because no replica has it intact
     */
    record Attempt(CheckpointClient client, Purpose purpose, CopyThrottle throttle, int round, List<Damage> damage) {}

    private final StoreContext context;
    private final Attempt attempt;
    private final String name;
    private final StagedStream staged;

    private final LongConsumer progress;

    /** This replica's last checkpoint; null when it has none or differs from the source. */
    private Manifest own;

    private RemoteStream remote;
    private int round;

    /** @param progress receives the bytes of messages that the copy has so far */
    StreamFetch(
            StoreContext context,
            Attempt attempt,
            String name,
            StagedStream staged,
            Manifest own,
            LongConsumer progress) {
        this.context = context;
        this.attempt = attempt;
        this.name = name;
        this.staged = staged;
        this.own = own;
        this.progress = progress;
    }

    /** Returns true once the copy is whole and durable, and false when the source has deleted the stream. */
    boolean run() throws IOException {
        boolean begun = staged.resume(attempt.purpose)
                && (own != null || staged.blocks().stream().noneMatch(staged::isLink));
        for (int pass = 0; pass < MAX_PASSES; pass++) {
            Manifest manifest = attempt.client.manifest(name);
            if (manifest == null) {
                staged.delete();
                return false;
            }
            remote = new RemoteStream(context, attempt.client, name, manifest);
            round = attempt.round + pass;
            if (!begun) {
                linkOwnSegments();
                begun = true;
            }
            try {
                if (reachCheckpoint(pass)) {
                    staged.finish(manifest);
                    return true;
                }
            } catch (NoSuchFileException e) {
                // The source has compacted or deleted the file. Its next checkpoint does not name it.
            } finally {
                staged.save();
            }
        }
        throw new IOException("the files of " + name + " keep changing at the source");
    }

    private boolean reachCheckpoint(int pass) throws IOException {
        boolean erased = attempt.client.read(name + CheckpointServer.ERASED)[0] == 1;
        if (erased) {
            SegmentFiles.mark(context.disk, staged.directory().resolve(SegmentFiles.ERASED), context.events);
        }
        long hollowEnd = remote.hollowEnd();
        for (BlockEntry block : staged.blocks()) {
            // The source may not know the objects of a later hollow segment. Fetched records that it has archived
            // since are dropped, or a long copy of a busy stream would outgrow the disk.
            if (block.hollow() ? block.last() > hollowEnd : block.last() <= hollowEnd && !staged.isLink(block)) {
                staged.drop(block);
            } else {
                applyDeletes(block, erased);
            }
        }
        if (hasMessagesBeyondSource() || !sharesHistory()) {
            StoreFiles.markDiverged(context, staged.own());
            own = null;
            staged.reset(staged.takeNumber());
            return false;
        }
        long before = staged.liveBytes();
        boolean whole = true;
        for (BlockEntry block : remote.blocks()) {
            try {
                fetchMissing(block);
            } catch (NoSuchFileException e) {
                whole = false;
            }
        }
        if (!whole) {
            return false;
        }
        if (staged.liveBytes() != CheckpointSummary.liveBytes(remote.blocks())) {
            staged.reset(staged.takeNumber());
            return false;
        }
        // A run list lasts until the source's next checkpoint, so a long pass is followed by a shorter one.
        boolean longPass = staged.liveBytes() - before > 16L * context.options.segmentBytes();
        return fetchSubjectIndex() || !longPass || pass >= 2;
    }

    private void linkOwnSegments() throws IOException {
        staged.reset(own == null ? 1 : own.nextBlock());
        for (BlockEntry block : ownBlocks()) {
            if (block.live() > 0 && !block.erasing() && isTrusted(block)) {
                staged.link(block);
            }
        }
    }

    private List<BlockEntry> ownBlocks() {
        return own == null ? List.of() : own.blocks();
    }

    private boolean isTrusted(BlockEntry block) throws IOException {
        if (attempt.purpose == Purpose.CATCH_UP) {
            return true;
        }
        if (block.hollow()) {
            return attempt.purpose == Purpose.MEND
                    && SegmentCheck.damagedOutlines(context, staged.own(), own.incarnation(), block)
                            .isEmpty();
        }
        return block.sealed()
                && attempt.throttle.inSlot(() -> checkOwn(block).flaw() == null)
                && (attempt.purpose == Purpose.MEND
                        || remote.hasEqualFile(block, staged.own().resolve(block.segmentName())));
    }

    private SegmentCheck checkOwn(BlockEntry block) throws IOException {
        return SegmentCheck.of(context, staged.own(), own.incarnation(), block);
    }

    /** Both sides are states of one log, so a range with as many live messages on both has the same ones. */
    private void applyDeletes(BlockEntry block, boolean erased) throws IOException {
        long live = block.last() > remote.manifest().lastSequence() ? 0 : remote.countLive(block.base(), block.last());
        if (live == block.live()) {
            return;
        }
        SegmentLayout layout = live == 0 || live > block.live() ? null : staged.layout(block);
        BitSet deleted = new BitSet();
        for (int ordinal = 0; layout != null && ordinal < block.count(); ordinal++) {
            deleted.set(ordinal, block.isLive(ordinal) && !remote.isLive(layout.sequence(ordinal)));
        }
        if (block.live() - deleted.cardinality() == live) {
            staged.put(layout.without(deleted, erased));
        } else {
            staged.drop(block);
        }
    }

    /** A later state of the same log cannot have a lower last sequence. */
    private boolean hasMessagesBeyondSource() {
        Manifest source = remote.manifest();
        return own != null && own.appliedIndex() <= source.appliedIndex() && own.lastSequence() > source.lastSequence();
    }

    /** Compares the time of the newest message that was kept with the source's. It differs if the logs had diverged. */
    private boolean sharesHistory() throws IOException {
        for (BlockEntry block : staged.blocks().reversed()) {
            SegmentLayout here = staged.isLink(block) ? staged.layout(block) : null;
            if (here == null) {
                continue;
            }
            int ordinal = SegmentLayout.deleted(block).previousClearBit(block.count() - 1);
            long sequence = here.sequence(ordinal);
            if (!remote.isLive(sequence)) {
                return false;
            }
            long ours = staged.time(here, ordinal);
            long theirs = remote.time(sequence);
            if (ours != -1 && theirs != -1) {
                return ours == theirs;
            }
        }
        return true;
    }

    /** Fetches the parts of a source segment that no staged segment covers. */
    private void fetchMissing(BlockEntry block) throws IOException {
        for (long next = block.base(); next <= block.last(); ) {
            BlockEntry present = staged.blockFrom(next);
            long end = present == null ? block.last() : Math.min(block.last(), present.base() - 1);
            if (end >= next && remote.countLive(next, end) > 0) {
                SegmentLayout layout = remote.layout(block);
                boolean whole = next == block.base() && end == block.last();
                int from = remote.ceiling(block, next);
                int to = remote.ceiling(block, end + 1);
                if (block.hollow()) {
                    long base = next;
                    attempt.throttle.acquire((block.fileBytes() - layout.index().encodedBytes()) / 2, round);
                    attempt.throttle.inSlot(() -> stageHollow(layout, base, from, to));
                } else {
                    attempt.throttle.acquire(layout.position(to) - layout.position(from), round);
                    attempt.throttle.inSlot(() -> fetch(layout, whole, from, to));
                }
                progress.accept(staged.liveBytes());
            }
            next = (present == null ? end : present.last()) + 1;
        }
    }

    /** Stages the live records between two ordinals of a hollow segment. */
    private BlockEntry stageHollow(SegmentLayout source, long base, int from, int to) throws IOException {
        BlockEntry block = source.entry();
        Outline outline = remote.outline(block);
        Outline part = new Outline(
                base, to - from - SegmentLayout.deleted(block).get(from, to).cardinality());
        long bytes = 0;
        for (int i = from; i < to; i++) {
            if (block.isLive(i)) {
                part.add(outline, i);
                bytes += source.countedBytes(i);
            }
        }
        return staged.write(part, bytes);
    }

    private BlockEntry fetch(SegmentLayout source, boolean whole, int from, int to) throws IOException {
        BlockEntry block = source.entry();
        byte[] bytes = remote.read(block, source.position(from), source.position(to));
        long id = staged.takeNumber();
        SegmentLayout part = whole
                ? new SegmentLayout(SegmentLayout.sealed(block, id, 0), source.index())
                : source.slice(id, from, to, bytes);
        SegmentCheck check = SegmentCheck.of(remote.manifest().incarnation(), part.entry(), part.index(), bytes);
        if (check.flaw() != null) {
            repair(block, part.entry(), check);
        }
        return staged.write(part, check.bytes(), block.isPacked() && check.complete());
    }

    /** Fills in damaged messages from this replica, and refuses the rest unless no replica has them. */
    private void repair(BlockEntry source, BlockEntry part, SegmentCheck check) throws IOException {
        int verdict = remote.verdict(source);
        if (verdict == CheckpointServer.SOUND) {
            throw new IOException(remote.fileOf(source) + " did not arrive as it is at its source: "
                    + check.flaw().detail());
        }
        for (BlockEntry here : attempt.purpose == Purpose.REPLACE ? List.<BlockEntry>of() : ownBlocks()) {
            if (!check.complete() && !here.hollow() && here.base() <= part.last() && here.last() >= part.base()) {
                check.takeFrom(checkOwn(here));
            }
        }
        if (check.complete()) {
            return;
        }
        if (verdict != CheckpointServer.UNMENDABLE || attempt.purpose == Purpose.MEND) {
            throw new DamagedCopyException(remote.fileOf(source), check.flaw().detail());
        }
        attempt.damage.add(new Damage(name + "/" + part.segmentName(), check.flaw()));
    }

    /** Copies the checkpoint's subject runs; false when it has none or they are gone, so that they have to be built. */
    private boolean fetchSubjectIndex() throws IOException {
        for (String file : context.disk.list(staged.directory())) {
            if (RunFiles.isOne(file)) {
                context.disk.delete(staged.directory().resolve(file));
            }
        }
        try {
            String listName = RunFiles.listName(remote.manifest().generation());
            byte[] list = attempt.client.read(name + "/" + listName);
            List<String> runs = RunFiles.runNames(list);
            for (String run : runs) {
                fetchRun(run);
            }
            if (!runs.isEmpty()) {
                context.disk.writeForced(staged.directory().resolve(listName), list);
            }
            return !runs.isEmpty();
        } catch (NoSuchFileException e) {
            return false;
        }
    }

    private void fetchRun(String run) throws IOException {
        try (InputStream in = attempt.client.open(name + "/" + run);
                DiskFile file = context.disk.open(staged.directory().resolve(run))) {
            SegmentOutput out = SegmentOutput.plain(file);
            byte[] piece = new byte[PIECE_BYTES];
            for (int read; (read = in.readNBytes(piece, 0, piece.length)) > 0; ) {
                attempt.throttle.acquire(read, round);
                out.write(piece, read);
            }
            out.finish();
        }
    }
}
