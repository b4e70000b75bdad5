package io.penstock.storage.file;

import io.penstock.storage.block.Block;
import java.util.ArrayList;
import java.util.List;

/**
 * Chooses the archived segments that a checkpoint replaces with hollow ones. Neighbours are merged, also small and sparse
 * hollow ones, so that a long or slow stream has few files. Runs on the loop.
 */
final class Hollowing {
    /** Segments that one checkpoint reads: as many as the journal can hold between two. */
    private static final int MAX_SOURCES = 64;

    /** Hollow segments that one checkpoint rewrites to remove erased subjects. The rest of its work frees disk space. */
    private static final int MAX_ERASING = 8;

    /** A hollow segment stands for at most this many full ones. */
    private static final int MAX_MERGED = 16;

    /** A segment that keeps failing is tried at every 64th checkpoint. */
    private static final int MAX_BACKOFF_BITS = 6;

    private final FileStreamStore store;
    private final long mostBytes;
    private final List<Compaction> chosen = new ArrayList<>();
    private final List<FileBlock> run = new ArrayList<>();
    private long runBytes;
    private long runIndexBytes;
    private int sources;
    private int erasing;
    private boolean more;

    private Hollowing(FileStreamStore store) {
        this.store = store;
        this.mostBytes = Math.min(FileBlock.MAX_LENGTH / 2, (long) MAX_MERGED * store.context.options.segmentBytes());
    }

    static Packing choose(FileStreamStore store, long generation) {
        Hollowing choice = new Hollowing(store);
        for (Block block : store.blocks) {
            if (!store.archived.covers(block)) {
                break;
            }
            choice.visit((FileBlock) block, generation);
        }
        choice.endRun();
        return new Packing(choice.chosen, choice.more);
    }

    private void visit(FileBlock block, long generation) {
        boolean failed = block.packFailures > 0;
        boolean waits = generation % (1 << Math.min(MAX_BACKOFF_BITS, block.packFailures)) != 0;
        if (block.live == 0) {
            // An open segment that a start found damaged can be sealed and empty.
            endRun();
            return;
        }
        // Whatever becomes of this attempt, a later checkpoint has to look at a full segment again.
        more |= !(block instanceof HollowBlock);
        if (waits
                || !(isDue(block) || isSmall(block))
                || (block instanceof HollowBlock && block.erasing && ++erasing > MAX_ERASING)) {
            endRun();
            return;
        }
        long bytes = block.liveBytes + 2L * block.live;
        long indexBytes = (long) block.indexBytes() * block.live / block.count;
        if (failed
                || run.size() == MAX_SOURCES
                || runBytes + bytes > mostBytes
                || runIndexBytes + indexBytes > FileBlock.MOST_INDEX_BYTES
                || (!run.isEmpty() && block.last - run.getFirst().base >= Block.MAX_SPAN)) {
            endRun();
        }
        run.add(block);
        runBytes += bytes;
        runIndexBytes += indexBytes;
        if (failed) {
            endRun();
        }
    }

    private static boolean isDue(FileBlock block) {
        return !(block instanceof HollowBlock hollow)
                || hollow.damaged
                || block.erasing
                || 2 * block.live < block.count;
    }

    private boolean isSmall(FileBlock block) {
        return block.length < mostBytes / 2 && block.indexBytes() < FileBlock.MOST_INDEX_BYTES / 2;
    }

    private void endRun() {
        if (run.size() > 1 || (run.size() == 1 && isDue(run.getFirst()))) {
            more = true;
            if (sources < MAX_SOURCES) {
                sources += run.size();
                chosen.add(Compaction.hollow(store, run));
            }
        }
        run.clear();
        runBytes = 0;
        runIndexBytes = 0;
    }
}
