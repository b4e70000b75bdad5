package io.penstock.storage.store;

import io.penstock.storage.StorageListener;
import io.penstock.storage.disk.DiskFile;
import io.penstock.storage.file.StoreContext;
import io.penstock.storage.segment.BlockIndex;
import io.penstock.storage.segment.Manifest;
import io.penstock.storage.segment.Outline;
import io.penstock.storage.segment.RecordFormat;
import io.penstock.storage.segment.SegmentFiles;
import java.io.EOFException;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.zip.CRC32C;

/**
 * A segment, read whole and held against its manifest and index: every message that is not deleted has to lie at its
 * place, with its sequence and its checksum. Tells nobody of what it finds. For one thread, not the loop.
 */
final class SegmentCheck {
    /** The first thing that is wrong with a segment. */
    record Flaw(long offset, String detail) {}

    private final Manifest.BlockEntry block;
    private final byte[] header;
    private final byte[] bytes;
    private final CRC32C crc = new CRC32C();

    /** Ordinals of the messages that cannot be read. */
    private final List<Integer> lost = new ArrayList<>();

    /** Null when it cannot be read: then all records count, and it is not known which message a damaged one is. */
    private BlockIndex index;

    private Flaw flaw;

    private SegmentCheck(long incarnation, Manifest.BlockEntry block, byte[] bytes) {
        this.block = block;
        this.header = RecordFormat.fileHeader(incarnation, block.id());
        this.bytes = bytes;
    }

    /** Verifies a segment that is in memory. */
    static SegmentCheck of(long incarnation, Manifest.BlockEntry block, BlockIndex index, byte[] bytes) {
        SegmentCheck check = new SegmentCheck(incarnation, block, bytes);
        check.index = index;
        check.lookUp();
        return check;
    }

    static SegmentCheck of(StoreContext context, Path directory, long incarnation, Manifest.BlockEntry block)
            throws IOException {
        SegmentCheck check = new SegmentCheck(incarnation, block, new byte[block.length()]);
        check.read(context, directory.resolve(block.segmentName()));
        check.index = index(context, directory, incarnation, block);
        if (check.index == null) {
            check.walk();
        } else {
            check.lookUp();
        }
        return check;
    }

    private void read(StoreContext context, Path path) throws IOException {
        try (DiskFile file = SegmentFiles.openRead(context.disk, path, new Flaws())) {
            int length = file.readUpTo(ByteBuffer.wrap(bytes), 0);
            if (length < bytes.length) {
                note(length, "the file ends early; it should have " + bytes.length);
            }
        } catch (NoSuchFileException e) {
            note(0, "the file is missing");
        } catch (EOFException e) {
            note(0, "the file cannot be read: " + e.getMessage());
        }
        if (RecordFormat.isOtherFileHeader(bytes, header)) {
            note(0, "the file is another segment");
            // Its records carry their checksums, and perhaps the right sequences.
            Arrays.fill(bytes, (byte) 0);
        }
    }

    /** The copies of a hollow segment's outline that are missing or damaged. */
    static List<Path> damagedOutlines(StoreContext context, Path directory, long incarnation, Manifest.BlockEntry block)
            throws IOException {
        List<Path> damaged = new ArrayList<>();
        for (String name : block.dataNames()) {
            byte[] encoded = SegmentFiles.readOrNull(context.disk, directory.resolve(name));
            if (!Outline.isOutlineOf(encoded, incarnation, block.id(), block.count())) {
                damaged.add(directory.resolve(name));
            }
        }
        return damaged;
    }

    /** Reads a segment's index; null when it is missing or damaged. */
    static BlockIndex index(StoreContext context, Path directory, long incarnation, Manifest.BlockEntry block)
            throws IOException {
        try {
            byte[] encoded = block.index().length > 0
                    ? block.index()
                    : context.disk.readAll(directory.resolve(SegmentFiles.indexName(block.id())));
            return BlockIndex.decode(encoded, incarnation, block.id(), block.count());
        } catch (NoSuchFileException | EOFException e) {
            return null;
        }
    }

    private void lookUp() {
        for (int ordinal = 0; ordinal < block.count(); ordinal++) {
            if (block.isLive(ordinal) && !holds(ordinal)) {
                lost.add(ordinal);
                note(position(ordinal), "checksum does not match, message " + sequence(ordinal));
            }
        }
    }

    private void walk() {
        int at = RecordFormat.FILE_HEADER;
        while (at < bytes.length) {
            int length = bytes.length - at < RecordFormat.HEADER ? 0 : RecordFormat.length(bytes, at);
            if (length > bytes.length - at || !RecordFormat.sound(bytes, at, length, crc)) {
                note(at, "checksum does not match");
                return;
            }
            at += length;
        }
    }

    private void note(long offset, String detail) {
        if (flaw == null) {
            flaw = new Flaw(offset, detail);
        }
    }

    private boolean holds(int ordinal) {
        int at = position(ordinal);
        return RecordFormat.sound(bytes, at, length(ordinal), crc)
                && RecordFormat.sequence(bytes, at) == sequence(ordinal);
    }

    private int position(int ordinal) {
        return index.position(ordinal);
    }

    private int length(int ordinal) {
        return (ordinal + 1 < block.count() ? position(ordinal + 1) : bytes.length) - position(ordinal);
    }

    private long sequence(int ordinal) {
        return block.base() + index.delta(ordinal);
    }

    /** The ordinal of a sequence, negative when the segment has no such record. */
    private int ordinal(long sequence) {
        if (sequence < block.base() || sequence > block.last()) {
            return -1;
        }
        int delta = (int) (sequence - block.base());
        int ordinal = index.ceiling(delta);
        return ordinal < block.count() && index.delta(ordinal) == delta ? ordinal : -1;
    }

    /** Null when the file is sound. */
    Flaw flaw() {
        return flaw;
    }

    /** Whether {@link #bytes} has every message, whatever is wrong with the file. */
    boolean complete() {
        return index != null && lost.isEmpty();
    }

    /** Takes the messages that cannot be read here from a segment of another replica, as far as that has them. */
    void takeFrom(SegmentCheck other) {
        if (other.index != null) {
            lost.removeIf(ordinal -> take(ordinal, other));
        }
    }

    private boolean take(int ordinal, SegmentCheck other) {
        int its = other.ordinal(sequence(ordinal));
        if (its < 0 || !other.block.isLive(its) || other.length(its) != length(ordinal) || !other.holds(its)) {
            return false;
        }
        System.arraycopy(other.bytes, other.position(its), bytes, position(ordinal), length(ordinal));
        return true;
    }

    /** The segment as a plain file. */
    byte[] bytes() {
        System.arraycopy(header, 0, bytes, 0, header.length);
        return bytes;
    }

    /** Hears what is wrong with the frame of a compressed file. */
    private final class Flaws implements StorageListener {
        @Override
        public void damaged(String file, long offset, String detail) {
            note(offset, detail);
        }

        @Override
        public void writeFailed(String file, Exception cause) {
            // Nothing is written.
        }

        @Override
        public void unknown(String file, String detail) {
            // No directory is read.
        }
    }
}
