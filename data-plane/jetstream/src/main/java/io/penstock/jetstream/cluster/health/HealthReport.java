package io.penstock.jetstream.cluster.health;

import io.penstock.protocol.binary.ByteReader;
import io.penstock.protocol.binary.ByteWriter;

/**
 * What a node tells the others of its health. A later release may append fields.
 *
 * @param avoided whether it is or lately was worse off than its peers, so that it should not lead
 * @param waitMillis the longest wait for its disk or a loop in about the last second
 * @param load bytes a second that it asks of its disk
 */
record HealthReport(Ailment ailment, boolean avoided, long waitMillis, long probeMillis, long load) {
    static final HealthReport WELL = new HealthReport(Ailment.NONE, false, 0, 0, 0);

    byte[] encode() {
        return new ByteWriter(48)
                .text(ailment.name())
                .varint(avoided ? 1 : 0)
                .varint(waitMillis)
                .varint(probeMillis)
                .varint(load)
                .toBytes();
    }

    static HealthReport decode(byte[] bytes) {
        ByteReader in = new ByteReader(bytes);
        return new HealthReport(Ailment.valueOf(in.text()), in.varint() != 0, in.varint(), in.varint(), in.varint());
    }
}
