package io.penstock.storage.archive;

import io.penstock.storage.ArchivedObject;
import io.penstock.storage.codec.Bytes;
import java.io.IOException;
import java.io.InputStream;
import java.util.List;

/**
 * Where an object's frames are. Together they cover its range without gaps. Immutable, and stored uncompressed:
 *
 * <pre>
 * int version, int frames
 * frames x   long first sequence, long offset, int plain bytes, int records
 * </pre>
 */
final class FrameTable {
    private static final int VERSION = 1;
    private static final int HEADER = 8;
    private static final int ROW = 24;

    record Row(long first, long offset, int plainBytes, int records) {}

    final ArchivedObject object;
    private final byte[] bytes;

    private FrameTable(ArchivedObject object, byte[] bytes) {
        this.object = object;
        this.bytes = bytes;
    }

    static byte[] encode(List<Row> rows) {
        byte[] bytes = new byte[at(rows.size())];
        Bytes.putInt(bytes, 0, VERSION);
        Bytes.putInt(bytes, 4, rows.size());
        for (int i = 0; i < rows.size(); i++) {
            Row row = rows.get(i);
            Bytes.putLong(bytes, at(i), row.first());
            Bytes.putLong(bytes, at(i) + 8, row.offset());
            Bytes.putInt(bytes, at(i) + 16, row.plainBytes());
            Bytes.putInt(bytes, at(i) + 20, row.records());
        }
        return bytes;
    }

    static FrameTable fetch(ObjectStore objects, ArchivedObject object) throws IOException {
        byte[] bytes = new byte[object.tableBytes()];
        long offset = object.size() - bytes.length;
        try (InputStream in = objects.get(object.name(), offset, bytes.length)) {
            new ObjectFormat(object.key(), offset).read(in, object.size(), bytes);
        }
        if (Bytes.getInt(bytes, 0) != VERSION) {
            throw new IOException("the object has format " + Bytes.getInt(bytes, 0) + ", of a later release");
        }
        return new FrameTable(object, bytes);
    }

    private static int at(int frame) {
        return HEADER + frame * ROW;
    }

    int frames() {
        return Bytes.getInt(bytes, 4);
    }

    /** The frame that covers the sequence, or the nearest one. */
    int frameOf(long sequence) {
        int low = 0;
        int high = frames() - 1;
        while (low < high) {
            int middle = (low + high + 1) >>> 1;
            if (first(middle) <= sequence) {
                low = middle;
            } else {
                high = middle - 1;
            }
        }
        return low;
    }

    long first(int frame) {
        return Bytes.getLong(bytes, at(frame));
    }

    long last(int frame) {
        return frame + 1 < frames() ? first(frame + 1) - 1 : object.last();
    }

    /** Also accepts {@link #frames}, for the end of the last frame. */
    long offset(int frame) {
        return frame < frames() ? Bytes.getLong(bytes, at(frame) + 8) : object.size() - object.tableBytes();
    }

    /** Frames that are over half full get buffers of one size, so that the cache can reuse them. */
    int bufferBytes(int frame) {
        int plain = Bytes.getInt(bytes, at(frame) + 16);
        return plain > ObjectFormat.FRAME_BYTES / 2 ? Math.max(plain, ObjectFormat.FRAME_BYTES) : plain;
    }

    private int records(int frame) {
        return Bytes.getInt(bytes, at(frame) + 20);
    }

    long heapBytes(int frame) {
        return bufferBytes(frame) + (long) Integer.BYTES * records(frame);
    }

    /** Requests the frames from {@code from} up to, but excluding, {@code to}. */
    InputStream open(ObjectStore objects, int from, int to) throws IOException {
        long length = offset(to) - offset(from);
        return length == 0 ? InputStream.nullInputStream() : objects.get(object.name(), offset(from), length);
    }

    /** Decodes the frame at which both {@code format} and {@code in} are positioned, into {@code spare} if not null. */
    Frame read(ObjectFormat format, InputStream in, int frame, byte[] spare) throws IOException {
        byte[] plain = spare != null ? spare : new byte[bufferBytes(frame)];
        format.read(in, offset(frame + 1), plain);
        return new Frame(plain, records(frame));
    }
}
