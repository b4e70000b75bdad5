package io.penstock.storage.file;

import io.penstock.storage.disk.DiskFile;
import io.penstock.storage.segment.BlockIndex;
import io.penstock.storage.segment.RecordFormat;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.NoSuchFileException;
import java.util.Arrays;
import java.util.zip.CRC32C;

/**
 * Makes the index of a segment anew from its records.
 *
 * <p>Only when index and records are both damaged does this guess: as many records as the manifest counts and the file
 * does not show are put where sequences are missing beside the damage. Reading one of them reports the damage.
 */
final class BlockScan {
    private final FileBlock block;
    private final byte[] bytes;
    private final CRC32C crc = new CRC32C();
    private final BlockIndex index = new BlockIndex();
    private int missing;

    private BlockScan(FileBlock block, byte[] bytes) {
        this.block = block;
        this.bytes = bytes;
    }

    static BlockIndex scan(FileStreamStore store, FileBlock block) throws IOException {
        byte[] bytes = new byte[block.length];
        try (DiskFile file = store.context.openSegment(block.path)) {
            file.readUpTo(ByteBuffer.wrap(bytes), 0);
        } catch (NoSuchFileException e) {
            Arrays.fill(bytes, (byte) 0);
        }
        return new BlockScan(block, bytes).run();
    }

    private BlockIndex run() {
        missing = block.count - countSound();
        int at = RecordFormat.FILE_HEADER;
        while (at < bytes.length) {
            int next = nextSound(at);
            if (next > at) {
                fill(at, next < bytes.length ? RecordFormat.sequence(bytes, next) : block.last + 1);
            }
            if (next < bytes.length) {
                add(next);
                at = next + RecordFormat.length(bytes, next);
            } else {
                at = next;
            }
        }
        while (index.count() < block.count) {
            addUnknown(nextSequence(), bytes.length);
        }
        return index;
    }

    private int countSound() {
        int count = 0;
        int at = nextSound(RecordFormat.FILE_HEADER);
        while (at < bytes.length) {
            count++;
            at = nextSound(at + RecordFormat.length(bytes, at));
        }
        return count;
    }

    /** Where the first undamaged record at or behind {@code from} begins; the end when there is none. */
    private int nextSound(int from) {
        for (int at = from; at + RecordFormat.HEADER <= bytes.length; at++) {
            int length = RecordFormat.length(bytes, at);
            if (length >= RecordFormat.HEADER
                    && length <= bytes.length - at
                    && RecordFormat.sequence(bytes, at) >= block.base
                    && RecordFormat.sequence(bytes, at) <= block.last
                    && RecordFormat.sound(bytes, at, length, crc)) {
                return at;
            }
        }
        return bytes.length;
    }

    /** Puts records of unknown content at the damage, where sequences are missing before {@code below}. */
    private void fill(int at, long below) {
        long sequence = nextSequence();
        while (missing > 0 && sequence < below) {
            addUnknown(sequence++, at);
            missing--;
        }
    }

    private long nextSequence() {
        return block.base + (index.count() == 0 ? 0 : index.delta(index.count() - 1) + 1);
    }

    private void addUnknown(long sequence, int at) {
        index.add((int) (sequence - block.base), at << 1, null);
    }

    private void add(int at) {
        if (index.count() < block.count) {
            index.add(
                    (int) (RecordFormat.sequence(bytes, at) - block.base),
                    at << 1 | (RecordFormat.headersLength(bytes, at) > 0 ? 1 : 0),
                    RecordFormat.erased(bytes, at) ? null : RecordFormat.subject(bytes, at));
        }
    }
}
