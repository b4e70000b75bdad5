package io.penstock.storage.file;

import io.penstock.storage.CorruptRecordException;
import io.penstock.storage.block.Block;
import java.util.List;
import java.util.stream.LongStream;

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
                if (file.isDamaged(i)) {
                    found.add(file.sequenceAt(i));
                    count++;
                }
            }
        }
        store.requireDirectory();
        return found.build().toArray();
    }
}
