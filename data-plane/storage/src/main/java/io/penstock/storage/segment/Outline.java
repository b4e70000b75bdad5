package io.penstock.storage.segment;

import io.penstock.protocol.binary.ByteReader;
import io.penstock.protocol.binary.ByteWriter;
import io.penstock.storage.codec.Bytes;
import io.penstock.storage.disk.Disk;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.BitSet;
import java.util.List;
import java.util.function.Consumer;
import java.util.zip.Deflater;
import java.util.zip.DeflaterOutputStream;
import java.util.zip.InflaterInputStream;

/**
 * All that a replica knows of archived records without their objects: sequence, size, subject, time, and whether each is
 * a delete marker. It takes the place of the segment file, and the index file is rebuilt from it. For one thread.
 *
 * <pre>
 * int "POUT", int version, long incarnation, long segment, int records,
 * three times (int length, deflated bytes):
 *   the bitmap of delete markers
 *   records x varint time since the previous record
 *   records x (varint distance from the previous sequence, varint length * 2 + 1 if there are headers,
 *     varint subject: 0 unknown, 1 followed by a new name, otherwise 2 + the number of an earlier name),
 * int CRC32C
 * </pre>
 */
public final class Outline {
    private static final int MAGIC = 0x54554f50;
    private static final int VERSION = 1;
    private static final int HEADER = 28;

    private static final int MARKERS = 0;
    private static final int TIMES = 1;
    private static final int RECORDS = 2;

    private static final int UNKNOWN_NAME = 0;
    private static final int NEW_NAME = 1;
    private static final int FIRST_NUMBER = 2;

    private final long base;
    private final BlockIndex index;
    private final long[] times;
    private final BitSet markers;

    /** Bytes that the records would take in a segment file. */
    private int length;

    /** An empty outline, to which exactly {@code records} are added. */
    public Outline(long base, int records) {
        this(base, new BlockIndex(), RecordFormat.FILE_HEADER, new long[records], new BitSet());
    }

    public Outline(long base, BlockIndex index, int length, long[] times, BitSet markers) {
        this.base = base;
        this.index = index;
        this.length = length;
        this.times = times;
        this.markers = markers;
    }

    /** For records whose times are lost. Each gets the last one's, so that none expires early. */
    public static Outline withoutTimes(long base, BlockIndex index, int length, long lastTimestamp) {
        long[] times = new long[index.count()];
        Arrays.fill(times, lastTimestamp);
        return new Outline(base, index, length, times, new BitSet());
    }

    public BlockIndex index() {
        return index;
    }

    public long time(int ordinal) {
        return times[ordinal];
    }

    /** Appends a record of another outline. */
    public void add(Outline source, int ordinal) {
        times[index.count()] = source.times[ordinal];
        if (source.markers.get(ordinal)) {
            markers.set(index.count());
        }
        add(
                (int) (source.base + source.index.delta(ordinal) - base),
                source.shape(ordinal),
                source.index.subject(ordinal));
    }

    private void add(int delta, int shape, String subject) {
        index.add(delta, length << 1 | (shape & 1), subject);
        length += shape >>> 1;
    }

    /** A record's length * 2, + 1 if it has headers. */
    private int shape(int ordinal) {
        int end = ordinal + 1 < index.count() ? index.position(ordinal + 1) : length;
        return (end - index.position(ordinal)) << 1 | (index.location(ordinal) & 1);
    }

    /** Writes both copies and the index durably; returns the entry of a hollow segment in which every record is live. */
    public Manifest.BlockEntry write(Disk disk, Path directory, long incarnation, long id, long liveBytes)
            throws IOException {
        byte[] encoded = encode(incarnation, id);
        for (String name : SegmentFiles.outlineNames(id)) {
            disk.writeForced(directory.resolve(name), encoded);
        }
        disk.writeForced(directory.resolve(SegmentFiles.indexName(id)), index.encode(incarnation, id));
        int count = index.count();
        return new Manifest.BlockEntry(
                id,
                base,
                base + index.delta(count - 1),
                count,
                length,
                count,
                liveBytes,
                times[0],
                times[count - 1],
                true,
                2 * encoded.length + index.encodedBytes(),
                false,
                true,
                null,
                new byte[0]);
    }

    private byte[] encode(long incarnation, long id) throws IOException {
        ByteWriter steps = new ByteWriter(1024);
        ByteWriter records = new ByteWriter(1024);
        int[] codes = new int[index.subjects()];
        int nextCode = FIRST_NUMBER;
        for (int i = 0; i < index.count(); i++) {
            steps.varint(times[i] - (i == 0 ? 0 : times[i - 1]));
            records.varint((long) index.delta(i) - (i == 0 ? 0 : index.delta(i - 1)))
                    .varint(shape(i));
            int number = index.subjectNumber(i);
            if (number < 0) {
                records.varint(UNKNOWN_NAME);
            } else if (codes[number] == 0) {
                codes[number] = nextCode++;
                records.varint(NEW_NAME).latin(index.name(number));
            } else {
                records.varint(codes[number]);
            }
        }
        return header(incarnation, id, index.count())
                .block32(deflate(markers.toByteArray()))
                .block32(deflate(steps.toBytes()))
                .block32(deflate(records.toBytes()))
                .toBytesWithChecksum();
    }

    private static ByteWriter header(long incarnation, long id, int count) {
        return new ByteWriter(HEADER)
                .int32(MAGIC)
                .int32(VERSION)
                .int64(incarnation)
                .int64(id)
                .int32(count);
    }

    private static byte[] deflate(byte[] plain) throws IOException {
        ByteArrayOutputStream bytes = new ByteArrayOutputStream();
        try (Deflater deflater = new Deflater(Deflater.BEST_SPEED);
                OutputStream out = new DeflaterOutputStream(bytes, deflater)) {
            out.write(plain);
        }
        return bytes.toByteArray();
    }

    /** Whether the bytes, which may be null, are the undamaged outline of this segment. */
    public static boolean isOutlineOf(byte[] bytes, long incarnation, long id, int count) {
        return bytes != null
                && bytes.length > HEADER
                && Arrays.equals(
                        bytes, 0, HEADER, header(incarnation, id, count).array(), 0, HEADER)
                && ByteReader.checksumMatches(bytes);
    }

    /** The first intact copy, or null. {@code damaged} receives the copies before it. */
    public static byte[] read(Disk disk, Path directory, long incarnation, long id, int count, Consumer<Path> damaged)
            throws IOException {
        for (String name : SegmentFiles.outlineNames(id)) {
            byte[] bytes = SegmentFiles.readOrNull(disk, directory.resolve(name));
            if (isOutlineOf(bytes, incarnation, id, count)) {
                return bytes;
            }
            damaged.accept(directory.resolve(name));
        }
        return null;
    }

    /** Decodes verified bytes. */
    public static Outline decode(byte[] encoded, long base) throws IOException {
        Outline outline = new Outline(
                base, new BlockIndex(), RecordFormat.FILE_HEADER, times(encoded), BitSet.valueOf(markers(encoded)));
        ByteReader in = new ByteReader(section(encoded, RECORDS));
        List<String> names = new ArrayList<>();
        for (int delta = 0; in.hasMore(); ) {
            delta += (int) in.varint();
            int shape = (int) in.varint();
            int code = (int) in.varint();
            if (code == NEW_NAME) {
                code = FIRST_NUMBER + names.size();
                names.add(in.latin());
            }
            outline.add(delta, shape, code == UNKNOWN_NAME ? null : names.get(code - FIRST_NUMBER));
        }
        return outline;
    }

    /** Decodes only the times. */
    public static long[] times(byte[] encoded) throws IOException {
        ByteReader in = new ByteReader(section(encoded, TIMES));
        long[] times = new long[Bytes.getInt(encoded, HEADER - Integer.BYTES)];
        for (int i = 0; i < times.length; i++) {
            times[i] = in.varint() + (i == 0 ? 0 : times[i - 1]);
        }
        return times;
    }

    /** Decodes only the markers, in the form of {@link BitSet#toByteArray}. */
    public static byte[] markers(byte[] encoded) throws IOException {
        return section(encoded, MARKERS);
    }

    private static byte[] section(byte[] encoded, int number) throws IOException {
        int at = HEADER;
        for (int i = 0; i < number; i++) {
            at += Integer.BYTES + Bytes.getInt(encoded, at);
        }
        try (InputStream in = new InflaterInputStream(
                new ByteArrayInputStream(encoded, at + Integer.BYTES, Bytes.getInt(encoded, at)))) {
            return in.readAllBytes();
        }
    }
}
