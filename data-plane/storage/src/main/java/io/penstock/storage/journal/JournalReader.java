package io.penstock.storage.journal;

import io.penstock.storage.CorruptRecordException;
import io.penstock.storage.StorageException;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.zip.CRC32C;

/** Reads a group's entries one after the other through a window of the segment. For one thread. */
public final class JournalReader {
    static final int WINDOW_BYTES = 256 << 10;

    private final Journal journal;
    private final GroupState state;
    private final CRC32C crc = new CRC32C();
    private final ByteBuffer window;
    private Segment windowSegment;
    private long windowStart;
    private int windowLength;

    JournalReader(Journal journal, GroupState state, int windowBytes) {
        this.window = Frame.buffer(windowBytes);
        this.journal = journal;
        this.state = state;
    }

    /**
     * The entry at {@code index}, or null outside [first, last].
     *
     * @throws CorruptRecordException when its bytes are damaged
     */
    public JournalEntry read(long index) {
        for (int attempt = 0; ; attempt++) {
            long location = state.location(index);
            if (location == GroupState.NONE) {
                return null;
            }
            Segment segment = journal.segment(location >>> 32);
            try {
                if (segment != null) {
                    return read(segment, (int) location, index);
                }
            } catch (IOException | CorruptRecordException e) {
                // The window may be from before the entry was written, or the segment may have been let go and used
                // again while we read: then the entry is not there any more.
                windowSegment = null;
                if (attempt > 0 && (state.location(index) == location || attempt > 10)) {
                    throw e instanceof CorruptRecordException corrupt
                            ? corrupt
                            : new StorageException(
                                    "cannot read " + segment.path + ": " + e.getMessage(), (IOException) e);
                }
            }
            if (segment == null && attempt > 10) {
                throw new StorageException("entry " + index + " is in a segment that is gone: " + (location >>> 32));
            }
        }
    }

    private JournalEntry read(Segment segment, int offset, long index) throws IOException {
        int at = fill(segment, offset, Frame.HEADER);
        if (!Frame.plausible(window, at, segment.number)) {
            throw new CorruptRecordException(segment.path.toString(), offset, "no frame of entry " + index);
        }
        int length = Frame.length(window, at);
        if (Frame.HEADER + length <= window.capacity()) {
            at = fill(segment, offset, Frame.HEADER + length);
        } else if ((long) offset + Frame.HEADER + length > segment.file.size()) {
            throw new CorruptRecordException(segment.path.toString(), offset, "the file ends within the frame");
        }
        boolean expected = Frame.index(window, at) == index && Frame.group(window, at) == state.group();
        int checksum = Frame.beginChecksum(window, at, crc);
        JournalEntry entry = new JournalEntry(
                index,
                Frame.term(window, at),
                Frame.type(window, at),
                Frame.timestamp(window, at),
                new byte[length],
                length);
        readPayload(segment, (long) offset + Frame.HEADER, entry.payload());
        crc.update(entry.payload());
        if ((int) crc.getValue() != checksum) {
            throw new CorruptRecordException(
                    segment.path.toString(), offset, "checksum does not match, entry " + index);
        }
        if (!expected) {
            throw new CorruptRecordException(segment.path.toString(), offset, "another entry than " + index);
        }
        return entry;
    }

    /** A payload that is larger than the window passes through it in pieces, so the window never grows. */
    private void readPayload(Segment segment, long offset, byte[] payload) throws IOException {
        for (int done = 0; done < payload.length; ) {
            long next = offset + done;
            long inWindow = windowStart + windowLength - next;
            int piece = (int) Math.min(payload.length - done, inWindow > 0 ? inWindow : window.capacity());
            window.get(fill(segment, next, piece), payload, done, piece);
            done += piece;
        }
    }

    /** Makes the window hold the bytes from {@code offset} on; answers where they start in it. */
    private int fill(Segment segment, long offset, int length) throws IOException {
        if (segment == windowSegment && offset >= windowStart && offset + length <= windowStart + windowLength) {
            return (int) (offset - windowStart);
        }
        windowSegment = null;
        window.clear();
        windowLength = segment.file.readUpTo(window, offset);
        if (windowLength < length) {
            throw new CorruptRecordException(segment.path.toString(), offset, "the file ends within the frame");
        }
        windowSegment = segment;
        windowStart = offset;
        return 0;
    }
}
