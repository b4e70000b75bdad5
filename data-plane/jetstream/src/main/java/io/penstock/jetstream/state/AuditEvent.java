package io.penstock.jetstream.state;

import io.penstock.protocol.binary.ByteReader;
import io.penstock.protocol.binary.ByteWriter;

/**
 * The audit event of a change, which travels in the change's record. It is no part of any stream's state.
 *
 * @param removal whether the change removes messages or a consumer
 */
@SuppressWarnings("ArrayRecordComponent")
public record AuditEvent(String account, boolean removal, byte[] json) {
    /** Wraps a whole record in one of type {@link RecordType#AUDITED}. */
    public byte[] wrap(byte[] record) {
        return new ByteWriter(record.length + json.length + 80)
                .u8(RecordType.AUDITED.code())
                .u8(record[0])
                .text(account)
                .bool(removal)
                .block(json)
                .raw(record, 1, record.length - 1)
                .toBytes();
    }

    static AuditEvent read(ByteReader in) {
        return new AuditEvent(in.text(), in.bool(), in.block());
    }

    /** Whether a record with this result has made its change. */
    public static boolean isDue(ApplyResult result) {
        return result instanceof ApplyResult.Status status
                ? status == ApplyResult.Status.DONE
                : !(result instanceof ApplyResult.Refused);
    }
}
