package io.penstock.jetstream.stream;

import io.penstock.broker.internal.RequestId;
import io.penstock.jetstream.state.RecordType;
import io.penstock.jetstream.stream.resend.NumberedRequests;
import io.penstock.protocol.binary.ByteWriter;

/** What precedes the body of a publish's record: its type, its stream, and its number if it has one. */
final class PublishHead {
    private PublishHead() {}

    static ByteWriter write(ByteWriter out, RecordType type, StreamWriter stream, NumberedRequests.Request numbered) {
        if (numbered == null) {
            return out.u8(type.code()).varint(stream.id());
        }
        RequestId id = numbered.id();
        out.u8(RecordType.NUMBERED.code()).varint(stream.id());
        return out.int64(id.sender())
                .varint(id.number())
                .varint(id.number() - id.oldestOpen())
                .u8(type.code());
    }

    static int length(StreamWriter stream, NumberedRequests.Request numbered) {
        int plain = 1 + ByteWriter.varintBytes(stream.id());
        if (numbered == null) {
            return plain;
        }
        RequestId id = numbered.id();
        return plain
                + Long.BYTES
                + ByteWriter.varintBytes(id.number())
                + ByteWriter.varintBytes(id.number() - id.oldestOpen())
                + 1;
    }
}
