package io.penstock.storage.subject;

import io.penstock.protocol.binary.ByteReader;
import io.penstock.protocol.binary.ByteWriter;
import java.util.ArrayList;
import java.util.List;

/**
 * The runs that together are the subject index of one checkpoint. The manifest does not mention this file, so a release
 * that does not know it reads and copies the stream all the same.
 *
 * <pre>
 * int "PRUN", int version, 5 x long {@link Stamp}, long subjects, int runs,
 * runs x (long number, long entries, int pages, long offset, int length and int slot of the root), int CRC32C
 * </pre>
 *
 * @param runs newest first
 */
public record RunList(RunList.Stamp stamp, long subjects, List<Run.Shape> runs) {
    /** Identifies the checkpoint: a list counts only for the manifest that says the same. */
    public record Stamp(long incarnation, long generation, long appliedIndex, long lastSequence, long messages) {}

    private static final int MAGIC = 0x4e555250;
    private static final int VERSION = 1;

    byte[] encode() {
        ByteWriter out = new ByteWriter(256).int32(MAGIC).int32(VERSION);
        out.int64(stamp.incarnation).int64(stamp.generation).int64(stamp.appliedIndex);
        out.int64(stamp.lastSequence).int64(stamp.messages).int64(subjects).int32(runs.size());
        for (Run.Shape run : runs) {
            run.root().encode(out.int64(run.number()).int64(run.entries()).int32(run.pages()));
        }
        return out.toBytesWithChecksum();
    }

    /** Decodes bytes whose checksum matches; null when they are of another version. */
    static RunList decode(byte[] bytes) {
        ByteReader in = new ByteReader(bytes);
        if (in.int32() != MAGIC || in.int32() != VERSION) {
            return null;
        }
        Stamp stamp = new Stamp(in.int64(), in.int64(), in.int64(), in.int64(), in.int64());
        long subjects = in.int64();
        List<Run.Shape> runs = new ArrayList<>();
        for (int left = in.int32(); left > 0; left--) {
            runs.add(new Run.Shape(in.int64(), in.int64(), in.int32(), RunPage.Location.decode(in)));
        }
        return new RunList(stamp, subjects, runs);
    }
}
