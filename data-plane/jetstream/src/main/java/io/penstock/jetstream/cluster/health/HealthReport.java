package io.penstock.jetstream.cluster.health;

import io.penstock.protocol.binary.ByteReader;
import io.penstock.protocol.binary.ByteWriter;
import java.util.Set;
import java.util.TreeSet;

/**
 * What a node tells the others of its health. A later release may append fields.
 *
 * @param avoided whether it is or lately was worse off than its peers, so that it should not lead
 * @param waitMillis the longest wait for its disk or a loop in about the last second
 * @param load bytes a second that it asks of its disk
 * @param stallMillis as in {@link Vitals}
 * @param hears the nodes whose links are up and not quiet
 * @param diskFull whether its disk is at its reserve; false from a node of 0.6
 */
record HealthReport(
        Ailment ailment,
        boolean avoided,
        long waitMillis,
        long probeMillis,
        long load,
        long stallMillis,
        Set<String> hears,
        boolean diskFull) {
    static final HealthReport WELL = new HealthReport(Ailment.NONE, false, 0, 0, 0, 0, Set.of());

    /** With room on the disk. */
    HealthReport(
            Ailment ailment,
            boolean avoided,
            long waitMillis,
            long probeMillis,
            long load,
            long stallMillis,
            Set<String> hears) {
        this(ailment, avoided, waitMillis, probeMillis, load, stallMillis, hears, false);
    }

    HealthReport withDiskFull(boolean full) {
        return new HealthReport(ailment, avoided, waitMillis, probeMillis, load, stallMillis, hears, full);
    }

    byte[] encode() {
        ByteWriter out = new ByteWriter(96)
                .text(ailment.name())
                .varint(avoided ? 1 : 0)
                .varint(waitMillis)
                .varint(probeMillis)
                .varint(load)
                // 0.6.0 reads the ailment twice.
                .text(ailment.name())
                .varint(stallMillis)
                .varint(hears.size());
        hears.forEach(out::text);
        return out.varint(diskFull ? 1 : 0).toBytes();
    }

    static HealthReport decode(byte[] bytes) {
        ByteReader in = new ByteReader(bytes);
        // Here 0.6.0 writes NONE for a cut link, and LOOP_HANGS for stalls.
        var _ = in.text();
        boolean avoided = in.varint() != 0;
        long waitMillis = in.varint();
        long probeMillis = in.varint();
        long load = in.varint();
        Ailment ailment = Ailment.valueOf(in.text());
        long stallMillis = in.varint();
        Set<String> hears = new TreeSet<>();
        for (long left = in.varint(); left > 0; left--) {
            hears.add(in.text());
        }
        boolean diskFull = in.hasMore() && in.varint() != 0;
        return new HealthReport(ailment, avoided, waitMillis, probeMillis, load, stallMillis, hears, diskFull);
    }
}
