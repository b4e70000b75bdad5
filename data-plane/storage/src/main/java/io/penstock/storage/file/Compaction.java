package io.penstock.storage.file;

import io.penstock.storage.StorageException;
import io.penstock.storage.block.Block;
import io.penstock.storage.codec.LongList;
import io.penstock.storage.disk.DiskFile;
import io.penstock.storage.segment.BlockIndex;
import io.penstock.storage.segment.Outline;
import io.penstock.storage.segment.PackedOutput;
import io.penstock.storage.segment.RecordFormat;
import io.penstock.storage.segment.SegmentFiles;
import io.penstock.storage.segment.SegmentOutput;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;

/**
 * Copies the live records of neighbouring sparse segments into a new one, or only their outlines into a hollow one.
 * Chosen and settled on the loop; the copy is
 * made by the thread that writes the checkpoint. What is deleted meanwhile is marked when it is settled.
 */
final class Compaction {
    /** Segments looked at in one checkpoint that become one. */
    private static final int MOST_SOURCES = 16;

    /** Room that is left to others when a copy is made to save room. */
    private static final long SPARE_BYTES = 256L << 20;

    /**
     * @param deleted the bitmap when the copy was chosen
     * @param inMemory the block's index when it has no file yet, otherwise null
     */
    private record Source(FileBlock block, int count, int held, long[] deleted, BlockIndex inMemory) {
        boolean live(int ordinal) {
            return deleted == null || (deleted[ordinal >>> 6] & (1L << ordinal)) == 0;
        }

        /** The time of a record, which may be damaged: then a time of its segment. */
        long time(byte[] bytes, int at) {
            long time = RecordFormat.timestamp(bytes, at);
            return time < block.firstTimestamp || time > block.lastTimestamp ? block.lastTimestamp : time;
        }
    }

    private final FileStreamStore store;
    private final List<Source> sources;
    private final FileBlock target;
    private boolean copied;

    /** The disk refused the copy. */
    private boolean refused;

    /** The source whose index file could not be read, or null. */
    private FileBlock unreadable;

    private Compaction(FileStreamStore store, List<Source> sources, FileBlock target) {
        this.store = store;
        this.sources = sources;
        this.target = target;
    }

    /**
     * Runs of neighbours that are worth it: sparse ones, and small ones beside each other. One run a checkpoint, but
     * where the size of its index cuts a run short the next follows, up to a segment's bytes in all.
     */
    static List<Compaction> choose(FileStreamStore store) {
        int segmentBytes = store.context.options.segmentBytes();
        List<Compaction> chosen = new ArrayList<>();
        Neighbours run = new Neighbours();
        long bytesLeft = segmentBytes;
        for (Block block : store.blocks) {
            FileBlock file = (FileBlock) block;
            boolean small = file.length < segmentBytes / 4 && file.indexBytes() < FileBlock.MOST_INDEX_BYTES / 4;
            boolean candidate = file.sealed
                    && file.indexed
                    && !store.archived.covers(file)
                    && (isSparse(file) || small)
                    && !store.obsolete.isGivenUp(file.path)
                    && store.context.disk.exists(file.path);
            boolean fits = candidate && run.takes(file, bytesLeft);
            if (fits && !run.indexTakes(file)) {
                if (run.isWorthIt()) {
                    chosen.add(of(store, run.blocks));
                    bytesLeft -= run.liveBytes;
                }
                run = new Neighbours();
            }
            if (fits) {
                run.add(file);
            } else if (run.isWorthIt()) {
                break;
            } else if (!run.blocks.isEmpty()) {
                run = new Neighbours();
            }
        }
        if (run.isWorthIt()) {
            chosen.add(of(store, run.blocks));
        }
        return chosen;
    }

    private static boolean isSparse(FileBlock block) {
        return liveFileBytes(block) * 2 < block.length;
    }

    /** Segments side by side that would become one. */
    private static final class Neighbours {
        private final List<FileBlock> blocks = new ArrayList<>();
        private long liveBytes;
        private long indexBytes;

        boolean takes(FileBlock block, long mostBytes) {
            return liveBytes + liveFileBytes(block) <= mostBytes
                    && blocks.size() < MOST_SOURCES
                    && (blocks.isEmpty() || block.last - blocks.getFirst().base < Block.MAX_SPAN);
        }

        boolean indexTakes(FileBlock block) {
            return blocks.isEmpty() || indexBytes + liveIndexBytes(block) <= FileBlock.MOST_INDEX_BYTES;
        }

        private static long liveIndexBytes(FileBlock block) {
            return (long) block.indexBytes() * block.live / Math.max(1, block.count);
        }

        void add(FileBlock block) {
            blocks.add(block);
            liveBytes += liveFileBytes(block);
            indexBytes += liveIndexBytes(block);
        }

        boolean isWorthIt() {
            return blocks.size() > 1 || (blocks.size() == 1 && isSparse(blocks.getFirst()));
        }
    }

    /** Bytes of the file that live records take, near enough: their headers are what the accounting leaves out. */
    private static long liveFileBytes(FileBlock block) {
        return block.liveBytes + 2L * block.live;
    }

    /** A copy of these neighbours, compressed when the stream is. */
    static Compaction of(FileStreamStore store, List<FileBlock> run) {
        return into(store, run, new FileBlock(store, store.takeBlockNumber(), run.getFirst().base, store.compresses()));
    }

    /** A hollow copy of these archived neighbours. */
    static Compaction hollow(FileStreamStore store, List<FileBlock> run) {
        return into(store, run, new HollowBlock(store, store.takeBlockNumber(), run.getFirst().base));
    }

    private static Compaction into(FileStreamStore store, List<FileBlock> run, FileBlock target) {
        List<Source> sources = new ArrayList<>();
        for (FileBlock block : run) {
            block.erasedMeanwhile = new LongList();
            BlockIndex inMemory = block.loadedIndex() instanceof BlockIndex index ? index.snapshot() : null;
            sources.add(new Source(block, block.count, block.live, block.shareDeleted(), inMemory));
        }
        return new Compaction(store, sources, target);
    }

    /** The checkpoint's thread: makes the new segment and its index, durable. */
    void run() throws IOException {
        try (DiskFile file = store.context.disk.open(target.path)) {
            SegmentOutput out = output(file);
            byte[] header = RecordFormat.fileHeader(store.incarnation, target.id);
            out.write(header, header.length);
            target.length = header.length;
            for (Source source : sources) {
                BlockIndex index = source.inMemory != null ? source.inMemory : readIndex(source);
                if (index == null) {
                    unreadable = source.block;
                    return;
                }
                try (DiskFile in = store.context.openSegment(source.block.path)) {
                    copy(source, index, in, out);
                }
            }
            int bytes = out.finish();
            target.packedBytes = target.packed ? bytes : 0;
        }
        byte[] index = ((BlockIndex) target.index()).encode(store.incarnation, target.id);
        store.context.disk.writeForced(target.indexPath, index);
        target.index(target.paged(index));
        target.flushed = target.length;
        target.sealed = true;
        target.indexed = true;
        copied = true;
    }

    private void runHollow() throws IOException {
        Outline merged =
                new Outline(target.base, sources.stream().mapToInt(Source::held).sum());
        for (Source source : sources) {
            Outline outline = outlineOf(source);
            if (outline == null) {
                unreadable = source.block;
                return;
            }
            for (int i = 0; i < source.count; i++) {
                if (source.live(i)) {
                    merged.add(outline, i);
                }
            }
        }
        // The live bytes are set when the copy is settled.
        BlockLoader.fill(target, merged.write(store.context.disk, store.directory, store.incarnation, target.id, 0));
        copied = true;
    }

    /** Null when the segment's index is damaged. */
    private Outline outlineOf(Source source) throws IOException {
        if (source.block instanceof HollowBlock hollow) {
            return hollow.readOutline();
        }
        BlockIndex index = source.inMemory != null ? source.inMemory : readIndex(source);
        return index == null ? null : OutlineScan.of(source.block, index);
    }

    private BlockIndex readIndex(Source source) throws IOException {
        byte[] encoded = SegmentFiles.readOrNull(store.context.disk, source.block.indexPath);
        return BlockIndex.decode(encoded, store.incarnation, source.block.id, source.count);
    }

    private SegmentOutput output(DiskFile file) throws IOException {
        return target.packed
                ? new PackedOutput(file, store.incarnation, target.id, store.context.options.blockBytes())
                : SegmentOutput.plain(file);
    }

    /** Whether the copy is there. */
    boolean copied() {
        return copied;
    }

    /** The checkpoint's thread: makes the copy, unless the disk refuses; then all stays as it is. */
    void tryRun() {
        long needed = sources.stream().mapToLong(source -> source.block.length).sum();
        try {
            if (target instanceof HollowBlock) {
                // It frees far more than it takes, so it needs no spare room.
                runHollow();
            } else if (store.context.disk.usableSpace(store.directory) >= needed + SPARE_BYTES) {
                run();
            }
        } catch (IOException | RuntimeException e) {
            refused = true;
            store.context.events.writeFailed(target.path.toString(), e);
        }
    }

    List<FileBlock> blocks() {
        return sources.stream().map(Source::block).toList();
    }

    /** Copies runs of live records as they are; a damaged one stays damaged and is reported when it is read. */
    private void copy(Source source, BlockIndex index, DiskFile in, SegmentOutput out) throws IOException {
        byte[] buffer = new byte[256 << 10];
        int ordinal = 0;
        while (ordinal < source.count) {
            if (!source.live(ordinal)) {
                ordinal++;
                continue;
            }
            int start = index.position(ordinal);
            int end = start;
            int lastStart = start;
            int firstOfPiece = target.count;
            while (ordinal < source.count && source.live(ordinal) && end - start < buffer.length) {
                int size = (ordinal + 1 < source.count ? index.position(ordinal + 1) : source.block.length) - end;
                note(source.block, index, ordinal, target.length + end - start, size);
                lastStart = end;
                end += size;
                ordinal++;
            }
            if (buffer.length < end - start) {
                buffer = new byte[end - start];
            }
            ByteBuffer piece = ByteBuffer.wrap(buffer, 0, end - start);
            int read = in.readUpTo(piece, start);
            Arrays.fill(buffer, read, end - start, (byte) 0);
            out.write(buffer, end - start);
            if (firstOfPiece == 0) {
                target.firstTimestamp = source.time(buffer, 0);
            }
            target.lastTimestamp = source.time(buffer, lastStart - start);
            target.length += end - start;
        }
    }

    private void note(FileBlock source, BlockIndex index, int ordinal, int position, int size) {
        boolean headers = (index.location(ordinal) & 1) != 0;
        long sequence = source.base + index.delta(ordinal);
        target.note(sequence, position, headers, index.subject(ordinal));
        target.add(sequence, source.lastTimestamp, FileBlock.sizeOf(size, headers));
    }

    List<Path> files() {
        return target.files();
    }

    /** Whether the very blocks that were copied are still there, side by side. */
    private boolean inPlace(int at) {
        if (!copied || at < 0 || at + sources.size() > store.blocks.size()) {
            return false;
        }
        for (int i = 0; i < sources.size(); i++) {
            if (store.blocks.get(at + i) != sources.get(i).block) {
                return false;
            }
        }
        return true;
    }

    /** Loop: puts the new segment in the place of the old ones, unless they have gone meanwhile. */
    void settle() {
        List<FileBlock> old = blocks();
        int at = store.blocks.indexOf(old.getFirst());
        if (!inPlace(at)) {
            giveUp();
            store.obsolete.add(files());
            mendIndex();
            return;
        }
        try {
            if (target instanceof HollowBlock) {
                target.erasing = old.stream().anyMatch(block -> block.erasedMeanwhile.size() > 0);
            } else {
                sources.forEach(this::eraseSince);
            }
        } catch (StorageException e) {
            // The segments stay as they are, and are chosen again.
            store.context.events.writeFailed(target.path.toString(), e);
            giveUp();
            store.obsolete.add(files());
            return;
        }
        markDeletedSince();
        giveUp();
        store.replaceBlocks(old, target);
    }

    /** Loop: the blocks are not copied any more. */
    void giveUp() {
        for (Source source : sources) {
            source.block.erasedMeanwhile = null;
            source.block.packFailures += refused ? 1 : 0;
        }
    }

    /** What was erased while the copy was made is in it. */
    private void eraseSince(Source source) {
        LongList erased = source.block.erasedMeanwhile;
        for (int i = 0; i < erased.size(); i++) {
            target.erase(target.liveOrdinal(erased.get(i)));
        }
    }

    private void mendIndex() {
        if (unreadable != null && unreadable.inStore()) {
            try {
                unreadable.reloadIndex();
            } catch (StorageException e) {
                store.context.events.writeFailed(unreadable.indexPath.toString(), e);
            }
        }
    }

    /** Goes by the bitmaps alone: a record's ordinal in the copy is the number of records copied before it. */
    private void markDeletedSince() {
        int copiedBefore = 0;
        long liveBytes = 0;
        for (Source source : sources) {
            for (int word = 0; (word << 6) < source.count; word++) {
                long records = -1L >>> Math.max(0, ((word + 1) << 6) - source.count);
                long copiedBits = source.deleted == null ? records : records & ~source.deleted[word];
                long since = source.block.deleted == null ? 0 : copiedBits & source.block.deleted[word];
                for (; since != 0; since &= since - 1) {
                    target.markDeleted(copiedBefore + Long.bitCount(copiedBits & (Long.lowestOneBit(since) - 1)), 0);
                }
                copiedBefore += Long.bitCount(copiedBits);
            }
            liveBytes += source.block.liveBytes;
        }
        target.liveBytes = liveBytes;
    }
}
