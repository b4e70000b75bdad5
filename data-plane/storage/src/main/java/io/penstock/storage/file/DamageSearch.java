package io.penstock.storage.file;

import io.penstock.storage.CorruptRecordException;
import io.penstock.storage.block.Block;
import io.penstock.storage.disk.DiskFile;
import io.penstock.storage.segment.RecordFormat;
import java.io.EOFException;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.NoSuchFileException;
import java.util.Arrays;
import java.util.List;
import java.util.stream.LongStream;
import java.util.zip.CRC32C;

/** Reads a store's records on its loop to find the damaged ones. */
final class DamageSearch {
    private DamageSearch() {}

    /** Verifies all local records and reports damage; returns how many are damaged. */
    static long count(FileStreamStore store) {
        long damaged = 0;
        for (Block block : List.copyOf(store.blocks)) {
            if (block instanceof HollowBlock) {
                continue;
            }
            FileBlock file = (FileBlock) block;
            file.flush();
            for (int i = file.nextLive(0); i < file.count; i = file.nextLive(i + 1)) {
                if (!file.isInTail(i)) {
                    try {
                        file.verify(i);
                    } catch (CorruptRecordException e) {
                        damaged++;
                    }
                }
            }
        }
        return damaged;
    }

    /** The first damaged sequences of a segment. An archived segment has none, since its messages are not lost. */
    static long[] in(FileStreamStore store, String segment, int most) {
        LongStream.Builder found = LongStream.builder();
        for (Block block : store.blocks) {
            FileBlock file = (FileBlock) block;
            if (store.archived.covers(file) || !file.path.toString().equals(segment)) {
                continue;
            }
            // A window may have been read before the damage, or during a passing fault.
            store.context.windows.invalidate(file);
            int count = 0;
            for (int i = file.nextLive(0); i < file.count && count < most; i = file.nextLive(i + 1)) {
                if (file.isInTail(i)) {
                    restoreFromMemory(file, i);
                } else if (file.isDamaged(i)) {
                    found.add(file.sequenceAt(i));
                    count++;
                }
            }
        }
        store.requireDirectory();
        return found.build().toArray();
    }

    /**
     * Rewrites a record that is intact in memory and differs in its file. Such a message is not lost, but uploads, backups
     * and copies read only the file.
     */
    static void restoreFromMemory(FileBlock block, int ordinal) {
        int position = block.position(ordinal);
        int size = (ordinal + 1 < block.count ? block.position(ordinal + 1) : block.length) - position;
        if (block.packed || position + size > block.flushed || !block.isInMemory(ordinal)) {
            return;
        }
        StoreContext context = block.context;
        try {
            boolean inTail = block.isInTail(ordinal);
            int at = inTail ? block.tail.offset(position) : context.windows.read(block, position, size);
            byte[] memory = inTail ? block.tail.bytesAt(position) : context.windows.bytes();
            byte[] stored = new byte[size];
            DiskFile file = context.handles.get(block.path, false);
            int read = file.readUpTo(ByteBuffer.wrap(stored), position);
            if (!Arrays.equals(stored, 0, read, memory, at, at + size)
                    && RecordFormat.sound(memory, at, size, new CRC32C())) {
                file.writeFully(ByteBuffer.wrap(memory, at, size), position);
                block.unforced = true;
                block.store.touch();
                if (inTail) {
                    context.windows.invalidate(block);
                }
            }
        } catch (EOFException | NoSuchFileException e) {
            // The whole file is lost, so the record has no place.
        } catch (IOException e) {
            context.events.writeFailed(block.path.toString(), e);
        }
    }
}
