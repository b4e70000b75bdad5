package io.penstock.storage.segment;

import io.penstock.protocol.binary.ByteReader;
import io.penstock.protocol.binary.ByteWriter;
import io.penstock.storage.subject.Subject;
import java.nio.charset.StandardCharsets;
import java.util.IdentityHashMap;

/**
 * Where the records of a block are, and their subjects: the file beside a sealed segment, and a part of the manifest
 * for the segment still written to.
 *
 * <pre>
 * int "PIDX", int version, long incarnation, long segment, int records, int subjects,
 * subjects x (int length, bytes),
 * records x (int position * 2 + 1 if there are headers, int number of the subject from 1, 0 when it is unknown),
 * int 1 and records x int distance from the first sequence, or int 0 when the sequences have no gap,
 * int CRC32C
 * </pre>
 *
 * @param names the subjects
 * @param subjectOf for each record the place of its subject in names, -1 when it is unknown
 * @param deltas null when the sequences have no gap
 */
public record BlockIndex(int count, String[] names, int[] subjectOf, int[] positions, int[] deltas) {
    private static final int MAGIC = 0x58444950;
    private static final int VERSION = 1;

    /** Encodes the first records of a block's arrays, which the loop may go on adding to. */
    public static byte[] encode(
            long incarnation, long segment, int count, Subject[] subjects, int[] positions, int[] deltas) {
        IdentityHashMap<Subject, Integer> numbers = new IdentityHashMap<>();
        ByteWriter names = new ByteWriter(1024);
        ByteWriter records = new ByteWriter(1024);
        for (int i = 0; i < count; i++) {
            Subject subject = subjects[i];
            int number = 0;
            if (subject != null) {
                Integer known = numbers.get(subject);
                if (known == null) {
                    known = numbers.size() + 1;
                    numbers.put(subject, known);
                    names.block32(subject.name.getBytes(StandardCharsets.ISO_8859_1));
                }
                number = known;
            }
            records.int32(positions[i]).int32(number);
        }
        ByteWriter all = new ByteWriter(1024);
        all.int32(MAGIC).int32(VERSION).int64(incarnation).int64(segment);
        all.int32(count).int32(numbers.size());
        all.raw(names).raw(records);
        all.int32(deltas == null ? 0 : 1);
        for (int i = 0; deltas != null && i < count; i++) {
            all.int32(deltas[i]);
        }
        return all.toBytesWithChecksum();
    }

    /** Decodes; null when it is damaged or of another block. */
    public static BlockIndex decode(byte[] bytes, long incarnation, long segment, int count) {
        if (bytes.length < 36 || !ByteReader.checksumMatches(bytes)) {
            return null;
        }
        ByteReader in = new ByteReader(bytes);
        if (in.int32() != MAGIC
                || in.int32() != VERSION
                || in.int64() != incarnation
                || in.int64() != segment
                || in.int32() != count) {
            return null;
        }
        String[] names = new String[in.int32()];
        for (int i = 0; i < names.length; i++) {
            names[i] = new String(in.block32(), StandardCharsets.ISO_8859_1);
        }
        int[] positions = new int[count];
        int[] subjectOf = new int[count];
        for (int i = 0; i < count; i++) {
            positions[i] = in.int32();
            subjectOf[i] = in.int32() - 1;
        }
        int[] deltas = null;
        if (in.int32() == 1) {
            deltas = new int[count];
            for (int i = 0; i < count; i++) {
                deltas[i] = in.int32();
            }
        }
        return new BlockIndex(count, names, subjectOf, positions, deltas);
    }
}
