package io.penstock.storage.file;

import io.penstock.storage.disk.DiskFile;
import io.penstock.storage.segment.BlockIndex;
import io.penstock.storage.segment.Manifest;
import io.penstock.storage.segment.SegmentIndex;
import java.io.EOFException;
import java.io.IOException;

/** Brings blocks back from a manifest and their index files. */
final class BlockLoader {
    private BlockLoader() {}

    /** A block as the manifest has it, without its index; the open segment's file is cut to its length. */
    static FileBlock restore(FileStreamStore store, Manifest.BlockEntry entry) throws IOException {
        StoreContext context = store.context;
        FileBlock block = new FileBlock(store, context, store.directory, entry.id(), entry.base(), entry.isPacked());
        block.last = entry.last();
        block.count = entry.count();
        block.length = entry.length();
        block.flushed = entry.length();
        block.packedBytes = entry.packed();
        block.erasing = entry.erasing();
        block.live = entry.live();
        block.liveBytes = entry.liveBytes();
        block.firstTimestamp = entry.firstTimestamp();
        block.lastTimestamp = entry.lastTimestamp();
        block.sealed = entry.sealed();
        block.indexed = entry.sealed();
        block.deleted = entry.deleted();
        if (!context.disk.exists(block.path)) {
            context.events.damaged(block.path.toString(), 0, "the file is missing; " + block.live + " messages");
            block.sealed = true;
        } else if (!block.sealed) {
            reopen(context, block);
        } else {
            checkLength(context, block);
        }
        return block;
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

    /** Gives a block the index in its file, which is verified whole; false when that is missing or damaged. */
    static boolean useIndexFile(FileStreamStore store, FileBlock block, byte[] bytes) {
        boolean sound = BlockIndex.isIndexOf(bytes, store.incarnation, block.id, block.count);
        if (sound) {
            block.index(block.paged(bytes));
        }
        return sound;
    }

    /** Gives a block the index that the manifest holds; false when that is damaged. */
    static boolean useEmbeddedIndex(FileStreamStore store, FileBlock block, byte[] bytes) {
        BlockIndex index = BlockIndex.decode(bytes, store.incarnation, block.id, block.count);
        if (index != null) {
            block.index(index);
            block.indexed = false;
        }
        return index != null;
    }

    /** Makes a block's index anew from its records. A checkpoint has to follow. */
    static BlockIndex rebuildIndex(FileStreamStore store, FileBlock block) throws IOException {
        store.context.events.damaged(
                block.indexPath.toString(), 0, "the index cannot be read; made anew from the records");
        BlockIndex index = BlockScan.scan(store, block);
        block.index(index);
        block.indexed = false;
        if (block.sealed) {
            block.writeIndex();
        }
        return index;
    }

    /** Whether a message is held whose subject is unknown, so that a stored subject index may disagree with the block. */
    static boolean holdsUnknownSubject(FileBlock block, SegmentIndex index) {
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
