package io.penstock.jetstream.state;

import com.fasterxml.jackson.databind.JsonNode;
import io.penstock.protocol.binary.ByteReader;
import io.penstock.protocol.binary.ByteWriter;
import io.penstock.protocol.jetstream.JetStreamJson;

/** The audit event of a change, which travels in the change's record. It is no part of any stream's state. */
@SuppressWarnings("ArrayRecordComponent")
public record AuditEvent(String account, Kind kind, byte[] json) {
    /** Each kind has its own bounds, so that a program that declares its streams in a loop does not hide a deletion. */
    public enum Kind {
        OTHER(0),
        OTHER_REMOVAL(1),
        STREAM_DELETION(2);

        private final int code;

        Kind(int code) {
            this.code = code;
        }

        private static Kind of(int code) {
            return code == OTHER.code ? OTHER : code == OTHER_REMOVAL.code ? OTHER_REMOVAL : STREAM_DELETION;
        }
    }

    /** The same in each repeat. It is parsed at every call. */
    public String id() {
        return JetStreamJson.readOwn(json, JsonNode.class).path("id").asText();
    }

    /** Wraps a whole record in one of type {@link RecordType#AUDITED}. */
    public byte[] wrap(byte[] record) {
        ByteWriter out = new ByteWriter(record.length + json.length + 80)
                .u8(RecordType.AUDITED.code())
                .u8(record[0]);
        return write(out).raw(record, 1, record.length - 1).toBytes();
    }

    public ByteWriter write(ByteWriter out) {
        return out.text(account).u8(kind.code).block(json);
    }

    public static AuditEvent read(ByteReader in) {
        return new AuditEvent(in.text(), Kind.of(in.u8()), in.block());
    }

    /** Whether a record with this result has made its change. */
    public static boolean isDue(ApplyResult result) {
        return result instanceof ApplyResult.Status status
                ? status == ApplyResult.Status.DONE
                : !(result instanceof ApplyResult.Refused);
    }
}
