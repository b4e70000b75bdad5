package io.penstock.storage.file;

import io.penstock.storage.disk.DiskFile;
import io.penstock.storage.segment.BlockIndex;
import io.penstock.storage.segment.Outline;
import io.penstock.storage.segment.RecordFormat;
import java.io.EOFException;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.NoSuchFileException;
import java.util.BitSet;
import java.util.zip.CRC32C;

/**
 * Makes the outline of an archived segment from its records. Damage does not stop it, since the archive has the
 * messages: a damaged record keeps its time if that fits between its neighbours', and otherwise gets the next one's.
 */
final class OutlineScan {
    private static final int WINDOW_BYTES = 256 << 10;

    private final FileBlock block;
    private final BlockIndex index;
    private final long[] times;
    private final BitSet markers = new BitSet();
    private final BitSet sound = new BitSet();

    private OutlineScan(FileBlock block, BlockIndex index) {
        this.block = block;
        this.index = index;
        this.times = new long[index.count()];
    }

    /** Any thread; the block is sealed. */
    static Outline of(FileBlock block, BlockIndex index) throws IOException {
        OutlineScan scan = new OutlineScan(block, index);
        try (DiskFile file = block.context.openSegment(block.path)) {
            scan.read(file);
        } catch (NoSuchFileException | EOFException e) {
            block.store.requireDirectory();
            block.context.events.damaged(block.path.toString(), 0, "the file is lost; its messages are archived");
        }
        scan.estimateTimes();
        return new Outline(block.base, index, block.length, scan.times, scan.markers);
    }

    private int position(int ordinal) {
        return ordinal < times.length ? index.position(ordinal) : block.length;
    }

    private void read(DiskFile file) throws IOException {
        CRC32C crc = new CRC32C();
        byte[] window = new byte[Math.min(WINDOW_BYTES, block.length)];
        int start = 0;
        int end = 0;
        for (int i = 0; i < times.length; i++) {
            int position = position(i);
            int size = position(i + 1) - position;
            if (position + size > end) {
                window = size > window.length ? new byte[size] : window;
                start = position;
                end = start
                        + file.readUpTo(
                                ByteBuffer.wrap(window, 0, Math.min(window.length, block.length - start)), start);
            }
            if (size < RecordFormat.HEADER || position + size > end) {
                continue;
            }
            int at = position - start;
            times[i] = RecordFormat.timestamp(window, at);
            if (RecordFormat.sound(window, at, size, crc)
                    && RecordFormat.sequence(window, at) == block.base + index.delta(i)) {
                sound.set(i);
                markers.set(i, RecordFormat.isDeleteMarker(window, at));
            }
        }
    }

    private void estimateTimes() {
        for (int i = sound.nextClearBit(0); i < times.length; i = sound.nextClearBit(i + 1)) {
            int next = sound.nextSetBit(i);
            long latest = next < 0 ? block.lastTimestamp : times[next];
            if (i == 0) {
                times[i] = block.firstTimestamp;
            } else if (times[i] < times[i - 1] || times[i] > latest) {
                times[i] = latest;
            }
        }
    }
}
