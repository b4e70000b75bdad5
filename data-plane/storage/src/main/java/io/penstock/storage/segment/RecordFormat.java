package io.penstock.storage.segment;

import io.penstock.storage.MessageView;
import io.penstock.storage.StoredMessage;
import io.penstock.storage.codec.Bytes;
import io.penstock.storage.disk.DiskFile;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.zip.CRC32C;

/**
 * A message in a segment file. Little endian:
 *
 * <pre>
 *  0 int   length of the whole record
 *  4 int   CRC32C of the length and everything behind this field
 *  8 long  sequence
 * 16 long  timestamp, nanoseconds since the epoch
 * 24 short length of the subject
 * 26 byte  flags: 1 erased
 * 27 byte  zero
 * 28 int   length of the headers
 * 32       subject, headers, payload
 * </pre>
 *
 * <p>and the 32 bytes every segment file begins with:
 *
 * <pre>
 *  0 int   "PSEG"
 *  4 int   version, 1
 *  8 long  incarnation of the stream
 * 16 long  number of the segment
 * 24 int   zero
 * 28 int   CRC32C of the above
 * </pre>
 */
public final class RecordFormat {
    public static final int HEADER = 32;
    public static final int FILE_HEADER = 32;
    public static final int MAX_SUBJECT = 0xffff;
    private static final int MAGIC = 0x47455350;
    private static final int VERSION = 1;
    private static final int ERASED = 1;

    /** Bytes that hold the subject and headers of most records. */
    private static final int USUAL_HEAD = 1024;

    private RecordFormat() {}

    public static int length(int subjectLength, int headersLength, int payloadLength) {
        return Math.addExact(HEADER + subjectLength, Math.addExact(headersLength, payloadLength));
    }

    public static void write(
            byte[] target,
            int at,
            long sequence,
            long timestampNanos,
            String subject,
            byte[] source,
            int headersOffset,
            int headersLength,
            int payloadOffset,
            int payloadLength,
            CRC32C crc) {
        int payload = writeHead(
                target, at, sequence, timestampNanos, subject, source, headersOffset, headersLength, payloadLength);
        System.arraycopy(source, payloadOffset, target, payload, payloadLength);
        Bytes.putInt(target, at + 4, checksum(target, at, length(target, at), crc));
    }

    /** A record up to its payload, which the caller writes behind it straight from the source. */
    public static byte[] head(
            long sequence,
            long timestampNanos,
            String subject,
            byte[] source,
            int headersOffset,
            int headersLength,
            int payloadOffset,
            int payloadLength,
            CRC32C crc) {
        byte[] head = new byte[length(subject.length(), headersLength, 0)];
        writeHead(head, 0, sequence, timestampNanos, subject, source, headersOffset, headersLength, payloadLength);
        checksum(head, 0, head.length, crc);
        crc.update(source, payloadOffset, payloadLength);
        Bytes.putInt(head, 4, (int) crc.getValue());
        return head;
    }

    /** Writes all but checksum and payload; answers where the payload belongs. */
    private static int writeHead(
            byte[] target,
            int at,
            long sequence,
            long timestampNanos,
            String subject,
            byte[] source,
            int headersOffset,
            int headersLength,
            int payloadLength) {
        Bytes.putInt(target, at, length(subject.length(), headersLength, payloadLength));
        Bytes.putLong(target, at + 8, sequence);
        Bytes.putLong(target, at + 16, timestampNanos);
        Bytes.putShort(target, at + 24, subject.length());
        Bytes.putShort(target, at + 26, 0);
        Bytes.putInt(target, at + 28, headersLength);
        Bytes.putString(target, at + HEADER, subject);
        int headers = at + HEADER + subject.length();
        System.arraycopy(source, headersOffset, target, headers, headersLength);
        return headers + headersLength;
    }

    /** Reads a record with its payload going straight into the message's array; null when it is damaged or erased. */
    public static StoredMessage readLarge(DiskFile file, int position, int length, CRC32C crc) throws IOException {
        byte[] head = new byte[Math.min(length, USUAL_HEAD)];
        file.readFully(ByteBuffer.wrap(head), position);
        long wanted = HEADER + subjectLength(head, 0) + Integer.toUnsignedLong(headersLength(head, 0));
        if (length(head, 0) != length || wanted > length || erased(head, 0)) {
            return null;
        }
        int headLength = (int) wanted;
        if (headLength > head.length) {
            head = new byte[headLength];
            file.readFully(ByteBuffer.wrap(head), position);
        }
        byte[] payload = new byte[length - headLength];
        file.readFully(ByteBuffer.wrap(payload), (long) position + headLength);
        checksum(head, 0, headLength, crc);
        crc.update(payload);
        if ((int) crc.getValue() != Bytes.getInt(head, 4)) {
            return null;
        }
        byte[] headers = Bytes.copy(head, HEADER + subjectLength(head, 0), headLength);
        return new StoredMessage(sequence(head, 0), timestamp(head, 0), subject(head, 0), headers, payload);
    }

    /** Overwrites subject, headers and payload with zeros; sequence and time stay for the searches. */
    public static void erase(byte[] target, int at, CRC32C crc) {
        int length = length(target, at);
        target[at + 26] = ERASED;
        Arrays.fill(target, at + HEADER, at + length, (byte) 0);
        Bytes.putInt(target, at + 4, checksum(target, at, length, crc));
    }

    private static int checksum(byte[] bytes, int at, int length, CRC32C crc) {
        crc.reset();
        crc.update(bytes, at, 4);
        crc.update(bytes, at + 8, length - 8);
        return (int) crc.getValue();
    }

    /** Whether a whole, undamaged record of this length lies at {@code at}. */
    public static boolean sound(byte[] bytes, int at, int length, CRC32C crc) {
        return length >= HEADER
                && length(bytes, at) == length
                && Bytes.getInt(bytes, at + 4) == checksum(bytes, at, length, crc)
                && subjectLength(bytes, at) + headersLength(bytes, at) <= length - HEADER;
    }

    public static int length(byte[] bytes, int at) {
        return Bytes.getInt(bytes, at);
    }

    public static long sequence(byte[] bytes, int at) {
        return Bytes.getLong(bytes, at + 8);
    }

    public static long timestamp(byte[] bytes, int at) {
        return Bytes.getLong(bytes, at + 16);
    }

    static int subjectLength(byte[] bytes, int at) {
        return Bytes.getUnsignedShort(bytes, at + 24);
    }

    public static boolean erased(byte[] bytes, int at) {
        return bytes[at + 26] == ERASED;
    }

    public static int headersLength(byte[] bytes, int at) {
        return Bytes.getInt(bytes, at + 28);
    }

    public static String subject(byte[] bytes, int at) {
        return new String(bytes, at + HEADER, subjectLength(bytes, at), StandardCharsets.ISO_8859_1);
    }

    public static boolean isDeleteMarker(byte[] bytes, int at) {
        return StoredMessage.isDeleteMarker(bytes, at + HEADER + subjectLength(bytes, at), headersLength(bytes, at));
    }

    public static StoredMessage message(byte[] bytes, int at) {
        return message(bytes, at, subject(bytes, at));
    }

    public static StoredMessage message(byte[] bytes, int at, String subject) {
        int headers = at + HEADER + subjectLength(bytes, at);
        int payload = headers + headersLength(bytes, at);
        return new StoredMessage(
                sequence(bytes, at),
                timestamp(bytes, at),
                subject,
                Bytes.copy(bytes, headers, payload),
                Arrays.copyOfRange(bytes, payload, at + length(bytes, at)));
    }

    /** The message, with its payload left in the array. */
    public static MessageView view(byte[] bytes, int at) {
        int headers = at + HEADER + subjectLength(bytes, at);
        int payload = headers + headersLength(bytes, at);
        return new MessageView(
                sequence(bytes, at),
                timestamp(bytes, at),
                subject(bytes, at),
                Bytes.copy(bytes, headers, payload),
                ByteBuffer.wrap(bytes, payload, at + length(bytes, at) - payload));
    }

    /** Whether a file begins with an undamaged header that is not this one. */
    public static boolean isOtherFileHeader(byte[] file, byte[] header) {
        byte[] its = fileHeader(Bytes.getLong(file, 8), Bytes.getLong(file, 16));
        return Arrays.equals(file, 0, FILE_HEADER, its, 0, FILE_HEADER) && !Arrays.equals(its, header);
    }

    public static byte[] fileHeader(long incarnation, long segment) {
        byte[] header = new byte[FILE_HEADER];
        Bytes.putInt(header, 0, MAGIC);
        Bytes.putInt(header, 4, VERSION);
        Bytes.putLong(header, 8, incarnation);
        Bytes.putLong(header, 16, segment);
        CRC32C crc = new CRC32C();
        crc.update(header, 0, 28);
        Bytes.putInt(header, 28, (int) crc.getValue());
        return header;
    }
}
