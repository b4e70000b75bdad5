package io.penstock.storage.file;

import io.penstock.storage.ReadFailedException;
import io.penstock.storage.block.Block;
import io.penstock.storage.disk.DiskFile;
import io.penstock.storage.segment.BlockIndex;
import io.penstock.storage.segment.Manifest;
import io.penstock.storage.segment.PagedIndex;
import io.penstock.storage.segment.SegmentFiles;
import io.penstock.storage.segment.SegmentIndex;
import java.io.EOFException;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Set;

/** Brings blocks back from a manifest and their index files. */
final class BlockLoader {
    /** A start checks the lengths of this many of the newest segments. Reads and the scrub check the others. */
    private static final int MAX_LENGTH_CHECKS = 64;

    private BlockLoader() {}

    /** Adds a manifest's blocks to a store, without reading their index files. {@code files} lists its directory. */
    static void restoreAll(FileStreamStore store, List<Manifest.BlockEntry> entries, Set<String> files)
            throws IOException {
        int left = entries.size();
        for (Manifest.BlockEntry entry : entries) {
            FileBlock block = restore(store, entry);
            if (block instanceof HollowBlock hollow) {
                entry.dataNames().stream()
                        .filter(name -> !files.contains(name))
                        .forEach(name -> hollow.reportDamage(store.directory.resolve(name)));
            } else if (!files.contains(entry.segmentName())) {
                store.context.events.damaged(
                        block.path.toString(), 0, "the file is missing; " + block.live + " messages");
                block.sealed = true;
            } else if (!block.sealed) {
                reopen(store.context, block);
            } else if (left <= MAX_LENGTH_CHECKS) {
                checkLength(store.context, block);
            }
            left--;
            block.index(null);
            store.restored(block);
            if (entry.index().length > 0) {
                useEmbeddedIndex(store, block, entry.index());
            } else if (!files.contains(SegmentFiles.indexName(block.id))) {
                reloadIndex(store, block);
            }
        }
    }

    private static FileBlock restore(FileStreamStore store, Manifest.BlockEntry entry) {
        FileBlock block = entry.hollow()
                ? new HollowBlock(store, entry.id(), entry.base())
                : new FileBlock(store, entry.id(), entry.base(), entry.isPacked());
        fill(block, entry);
        return block;
    }

    static void fill(FileBlock block, Manifest.BlockEntry entry) {
        block.last = entry.last();
        block.count = entry.count();
        block.length = entry.length();
        block.flushed = entry.length();
        block.checkpointed = entry.length();
        block.packedBytes = entry.packed();
        block.erasing = entry.erasing();
        block.live = entry.live();
        block.liveBytes = entry.liveBytes();
        block.firstTimestamp = entry.firstTimestamp();
        block.lastTimestamp = entry.lastTimestamp();
        block.sealed = entry.sealed();
        block.indexed = entry.sealed();
        block.deleted = entry.deleted();
    }

    private static void checkLength(StoreContext context, FileBlock block) throws IOException {
        try (DiskFile file = context.disk.openRead(block.path)) {
            long size = file.size();
            if (size < block.fileBytes()) {
                context.events.damaged(
                        block.path.toString(), size, "the file ends early; it should have " + block.fileBytes());
            }
        }
    }

    private static void reopen(StoreContext context, FileBlock block) throws IOException {
        DiskFile file;
        try {
            file = context.handles.get(block.path, false);
        } catch (EOFException e) {
            context.events.damaged(block.path.toString(), 0, e.getMessage());
            block.sealed = true;
            return;
        }
        long size = file.size();
        if (size < block.length) {
            context.events.damaged(block.path.toString(), size, "the file ends early; it should have " + block.length);
            block.sealed = true;
            return;
        }
        if (size > block.length) {
            // What is behind came after the checkpoint: the log has it and will bring it again.
            file.truncate(block.length);
        }
        block.tail = new TailBuffer(context.options.tailBytes(), block.length);
    }

    /** Gives a block its index at the first use. */
    static void loadIndex(FileStreamStore store, FileBlock block) {
        PagedIndex index = block.prefetchedIndex;
        try {
            index = index != null ? index : block.readIndex();
        } catch (IOException e) {
            throw store.readFailures.failed(block, ReadFailures.INDEX, e);
        }
        if (index == null || index.hasUnknownSubjects()) {
            reloadIndex(store, block);
        } else {
            block.index(index);
            loaded(store, block, index);
        }
    }

    /** Verifies the index file of a sealed block and rebuilds it when it is damaged; answers a copy in memory. */
    static BlockIndex reloadIndex(FileStreamStore store, FileBlock block) {
        try {
            byte[] encoded = SegmentFiles.readOrNull(store.context.disk, block.indexPath);
            BlockIndex index = BlockIndex.decode(encoded, store.incarnation, block.id, block.count);
            if (index == null) {
                store.requireDirectory();
                index = rebuildIndex(store, block);
            } else {
                block.index(block.paged(encoded));
            }
            loaded(store, block, index);
            return index;
        } catch (IOException e) {
            throw store.readFailures.failed(block, ReadFailures.INDEX, e);
        }
    }

    /** Rebuilds those of a store's index files that are among {@code damaged}, and marks such outlines. */
    static void repairIndexes(FileStreamStore store, Set<Path> damaged) {
        for (Block each : store.blocks) {
            if (each instanceof HollowBlock hollow && hollow.files().stream().anyMatch(damaged::contains)) {
                hollow.damaged = true;
            }
            if (each instanceof FileBlock block && block.sealed && damaged.contains(block.indexPath)) {
                try {
                    reloadIndex(store, block);
                } catch (ReadFailedException e) {
                    // The store reports the failed read and repeats it; the checkpoint does not depend on it.
                }
            }
        }
    }

    private static void useEmbeddedIndex(FileStreamStore store, FileBlock block, byte[] bytes) throws IOException {
        BlockIndex index = BlockIndex.decode(bytes, store.incarnation, block.id, block.count);
        if (index == null) {
            index = rebuildIndex(store, block);
        } else {
            block.index(index);
            block.indexed = false;
        }
        loaded(store, block, index);
    }

    private static void loaded(FileStreamStore store, FileBlock block, SegmentIndex index) {
        if (holdsUnknownSubject(block, index)) {
            store.invalidateSubjects();
        }
        store.blocks.recount(block);
        if (block instanceof HollowBlock hollow) {
            store.archived.indexLoaded(hollow, store.blocks);
        }
        store.readFailures.succeeded(block, ReadFailures.INDEX);
    }

    /** Rebuilds a block's index from its records. The next checkpoint makes it durable. */
    private static BlockIndex rebuildIndex(FileStreamStore store, FileBlock block) throws IOException {
        store.touch();
        store.context.events.damaged(
                block.indexPath.toString(), 0, "the index cannot be read; made anew from the records");
        BlockIndex index =
                block instanceof HollowBlock hollow ? hollow.readOutline().index() : BlockScan.scan(store, block);
        block.index(index);
        block.indexed = false;
        if (block.sealed) {
            block.writeIndex();
        }
        return index;
    }

    /** Whether a message is held whose subject is unknown, so that a stored subject index may disagree with the block. */
    private static boolean holdsUnknownSubject(FileBlock block, SegmentIndex index) {
        if (!index.hasUnknownSubjects()) {
            return false;
        }
        for (int i = block.nextLive(0); i < block.count; i = block.nextLive(i + 1)) {
            if (index.subjectNumber(i) < 0) {
                return true;
            }
        }
        return false;
    }
}
