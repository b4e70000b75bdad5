package io.penstock.jetstream.state;

import io.penstock.protocol.binary.ByteReader;
import io.penstock.protocol.binary.ByteWriter;
import java.util.ArrayList;
import java.util.List;

/**
 * Consecutive messages of a fast batch as the log holds them: the body of a {@link RecordType#PUBLISH_FAST}. Each message
 * is checked and stored like a single publish. They share a record so that a refusal can stop those behind it.
 *
 * <pre>
 *   whether to stop at a refusal | how many | (subject | length of headers | headers | length of payload | payload)*
 * </pre>
 */
public final class FastBatchRecord {
    /** What became of each message, in order; shorter than the record when a refusal stopped it. */
    public record Results(List<PublishResult> messages) implements ApplyResult {}

    private FastBatchRecord() {}

    /** Begins a whole record, type and stream included; the messages follow by {@link BatchRecord#add}. */
    public static ByteWriter begin(long stream, boolean stopAtRefusal, int count, int capacity) {
        return new ByteWriter(capacity + 32)
                .u8(RecordType.PUBLISH_FAST.code())
                .varint(stream)
                .bool(stopAtRefusal)
                .varint(count);
    }

    /** Applies a whole record, for a stream that has no log. */
    public static Results apply(StreamMachine stream, long now, byte[] record) {
        ByteReader in = new ByteReader(record);
        in.u8();
        in.varint();
        return apply(stream, now, in);
    }

    static Results apply(StreamMachine stream, long now, ByteReader in) {
        boolean stopAtRefusal = in.bool();
        int count = in.length();
        List<PublishResult> results = new ArrayList<>(count);
        for (int i = 0; i < count; i++) {
            String subject = in.latin();
            int headersLength = in.length();
            int headersOffset = in.position();
            in.skip(headersLength);
            int payloadLength = in.length();
            int payloadOffset = in.position();
            in.skip(payloadLength);
            PublishResult result = new PublishResult();
            stream.publish(
                    now, subject, in.array(), headersOffset, headersLength, payloadOffset, payloadLength, result);
            results.add(result);
            if (result.error != null && stopAtRefusal) {
                break;
            }
        }
        return new Results(results);
    }
}
