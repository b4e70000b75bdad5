package io.penstock.jetstream.mqtt.wire;

import io.penstock.broker.mqtt.port.Failure;
import io.penstock.broker.mqtt.port.Queued;
import io.penstock.broker.mqtt.port.TopicSubscription;
import io.penstock.protocol.binary.ByteReader;
import io.penstock.protocol.binary.ByteWriter;
import java.util.List;

/** The leader's answer to a {@link Request}. */
public sealed interface Reply {
    /** @param changedFrom after a change of subscriptions, the first sequence to which it applies if known; else 0 */
    record Done(long changedFrom) implements Reply {}

    record Failed(Failure failure, String reason) implements Reply {}

    record Attached(boolean present, long queueId, List<TopicSubscription> subscriptions) implements Reply {}

    record Published(Queued queued) implements Reply {}

    record Released(boolean wasOpen) implements Reply {}

    default byte[] encode() {
        ByteWriter out = new ByteWriter(16);
        switch (this) {
            case Done r -> out.u8(1).varint(r.changedFrom);
            case Failed r -> out.u8(2).u8(Fields.FAILURES.indexOf(r.failure)).text(r.reason);
            case Attached r ->
                Fields.writeList(out.u8(3).bool(r.present).int64(r.queueId), r.subscriptions, Fields::write)
                        // 0.6.0 reads whether filters may need escapes.
                        .bool(true);
            case Published r ->
                Fields.writeOptional(out.u8(4).bool(r.queued.repeated()), r.queued.messageId())
                        .bool(r.queued.hasStream())
                        .varint(r.queued.sequence());
            case Released r -> out.u8(5).bool(r.wasOpen);
        }
        return out.toBytes();
    }

    static Reply decode(ByteReader in) {
        int type = in.u8();
        return switch (type) {
            case 1 -> new Done(in.varint());
            case 2 -> new Failed(Fields.FAILURES.get(in.u8()), in.text());
            case 3 -> new Attached(in.bool(), in.int64(), Fields.list(in, Fields::subscription));
            case 4 -> new Published(new Queued(in.bool(), Fields.optional(in), in.bool(), in.varint()));
            case 5 -> new Released(in.bool());
            default -> throw new IllegalArgumentException("unknown MQTT reply " + type);
        };
    }
}
