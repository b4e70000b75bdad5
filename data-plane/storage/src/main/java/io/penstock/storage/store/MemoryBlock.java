package io.penstock.storage.store;

import io.penstock.storage.StoredMessage;
import io.penstock.storage.block.Block;
import io.penstock.storage.codec.Bytes;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;

/**
 * Messages of a memory stream, side by side in one array: time (8 bytes), lengths of subject and headers (4 each),
 * subject, headers, payload. The array is copied without the deleted messages when they take half of it.
 */
final class MemoryBlock extends Block {
    /** Also what a message counts for beside its content. */
    static final int RECORD_HEADER = 16;

    /** Small enough to copy within a turn, and for the collector to treat as an ordinary object. */
    private static final int MOST_BYTES = 256 << 10;

    private static final int MOST_RECORDS = 4096;
    private static final int OBJECT_BYTES = 160;
    private static final int FEWEST_DEAD_BYTES = 256;

    /** A block that is still appended to waits longer, or a work queue would copy it with every message. */
    private static final int FEWEST_DEAD_BYTES_WHILE_OPEN = 16 << 10;

    /** The records as they were at one moment, for any thread. */
    record Records(long base, int count, byte[] bytes, int[] offsets, int[] deltas, long[] deleted) {
        boolean isLive(int ordinal) {
            return deleted == null || (deleted[ordinal >>> 6] & (1L << ordinal)) == 0;
        }

        long sequence(int ordinal) {
            return base + (deltas == null ? ordinal : deltas[ordinal]);
        }

        StoredMessage message(int ordinal) {
            return read(sequence(ordinal), bytes, offsets[ordinal], offsets[ordinal + 1]);
        }
    }

    private byte[] bytes;

    /** Where each record begins, and where the last ends. */
    private int[] offsets = new int[4];

    /** Distance of each record's sequence from base; null while each is its ordinal. */
    private int[] deltas;

    private boolean open = true;

    MemoryBlock(long base, long timestampNanos, int capacity) {
        super(base);
        lastTimestamp = timestampNanos;
        bytes = new byte[capacity];
    }

    boolean isOpen() {
        return open;
    }

    boolean takes(long sequence, int size) {
        return open && count < MOST_RECORDS && size <= MOST_BYTES - offsets[count] && sequence - base < MAX_SPAN;
    }

    /** The capacity of the block behind this one: a stream that filled this one is likely to fill the next. */
    int nextCapacity(int size) {
        return size > MOST_BYTES / 2 ? size : Math.max(size, Math.min(MOST_BYTES, offsets[count]));
    }

    /** No more records come. */
    void close() {
        open = false;
        if (live > 0 && bytes.length - liveBytes > bytes.length / 8) {
            compact();
        }
    }

    void put(
            long sequence,
            long timestampNanos,
            String subject,
            byte[] source,
            int headersOffset,
            int headersLength,
            int payloadOffset,
            int payloadLength) {
        int at = offsets[count];
        int headers = at + RECORD_HEADER + subject.length();
        int end = headers + headersLength + payloadLength;
        if (end > bytes.length) {
            bytes = Arrays.copyOf(bytes, Math.max(end, Math.min(MOST_BYTES, 2 * bytes.length)));
        }
        Bytes.putLong(bytes, at, timestampNanos);
        Bytes.putInt(bytes, at + 8, subject.length());
        Bytes.putInt(bytes, at + 12, headersLength);
        Bytes.putString(bytes, at + RECORD_HEADER, subject);
        System.arraycopy(source, headersOffset, bytes, headers, headersLength);
        System.arraycopy(source, payloadOffset, bytes, headers + headersLength, payloadLength);
        if (count + 1 == offsets.length) {
            offsets = Arrays.copyOf(offsets, Math.min(MOST_RECORDS + 1, 2 * offsets.length));
        }
        offsets[count + 1] = end;
        if (deltas == null && sequence - base != count) {
            deltas = new int[count];
            Arrays.setAll(deltas, ordinal -> ordinal);
        }
        if (deltas != null) {
            if (count == deltas.length) {
                deltas = Arrays.copyOf(deltas, offsets.length);
            }
            deltas[count] = (int) (sequence - base);
        }
    }

    @Override
    protected void onDeleted() {
        long dead = offsets[count] - liveBytes;
        if (dead > liveBytes && dead > (open ? FEWEST_DEAD_BYTES_WHILE_OPEN : FEWEST_DEAD_BYTES)) {
            compact();
        }
    }

    /** Makes new arrays, so that frozen records stay as they are. */
    private void compact() {
        byte[] newBytes = new byte[(int) liveBytes];
        int[] newOffsets = new int[live + 1];
        int[] newDeltas = live == last - base + 1 ? null : new int[live];
        int kept = 0;
        for (int i = nextLive(0); i < count; i = nextLive(i + 1)) {
            int size = offsets[i + 1] - offsets[i];
            System.arraycopy(bytes, offsets[i], newBytes, newOffsets[kept], size);
            if (newDeltas != null) {
                newDeltas[kept] = deltaAt(i);
            }
            newOffsets[kept + 1] = newOffsets[kept] + size;
            kept++;
        }
        bytes = newBytes;
        offsets = newOffsets;
        deltas = newDeltas;
        deleted = null;
        count = kept;
        firstTimestamp = count == 0 ? lastTimestamp : timestampAt(0);
    }

    Records freeze() {
        return new Records(base, count, bytes, offsets, deltas, shareDeleted());
    }

    @Override
    public long sizeAt(int ordinal) {
        return (long) offsets[ordinal + 1] - offsets[ordinal];
    }

    @Override
    public long timestampAt(int ordinal) {
        return Bytes.getLong(bytes, offsets[ordinal]);
    }

    @Override
    public StoredMessage messageAt(int ordinal) {
        return read(sequenceAt(ordinal), bytes, offsets[ordinal], offsets[ordinal + 1]);
    }

    private static StoredMessage read(long sequence, byte[] bytes, int at, int end) {
        String subject = subject(bytes, at);
        int headers = at + RECORD_HEADER + subject.length();
        int payload = headers + Bytes.getInt(bytes, at + 12);
        return new StoredMessage(
                sequence,
                Bytes.getLong(bytes, at),
                subject,
                Bytes.copy(bytes, headers, payload),
                Bytes.copy(bytes, payload, end));
    }

    private static String subject(byte[] bytes, int at) {
        return new String(bytes, at + RECORD_HEADER, Bytes.getInt(bytes, at + 8), StandardCharsets.ISO_8859_1);
    }

    @Override
    public String subjectAt(int ordinal) {
        return subject(bytes, offsets[ordinal]);
    }

    @Override
    public boolean hasSubject(int ordinal, String name) {
        int at = offsets[ordinal];
        return Bytes.equalsString(bytes, at + RECORD_HEADER, Bytes.getInt(bytes, at + 8), name);
    }

    @Override
    protected int deltaAt(int ordinal) {
        return deltas == null ? ordinal : deltas[ordinal];
    }

    @Override
    protected int ceilingOf(int delta) {
        int at = Arrays.binarySearch(deltas, 0, count, delta);
        return at >= 0 ? at : -at - 1;
    }

    @Override
    public void erase(int ordinal) {
        Arrays.fill(bytes, offsets[ordinal] + RECORD_HEADER, offsets[ordinal + 1], (byte) 0);
    }

    @Override
    protected long ownBytes() {
        return OBJECT_BYTES
                + Heap.arrayBytes(bytes.length)
                + 4L * (offsets.length + (deltas == null ? 0 : deltas.length));
    }
}
