package io.penstock.jetstream.mqtt.wire;

import io.penstock.broker.mqtt.port.Acknowledgement;
import io.penstock.broker.mqtt.port.Failure;
import io.penstock.broker.mqtt.port.MqttMessage;
import io.penstock.broker.mqtt.port.TopicSubscription;
import io.penstock.broker.mqtt.port.UserName;
import io.penstock.broker.mqtt.port.Will;
import io.penstock.protocol.binary.ByteReader;
import io.penstock.protocol.binary.ByteWriter;
import java.util.ArrayList;
import java.util.List;
import java.util.function.BiConsumer;
import java.util.function.Function;

/** Encodes the values that several messages share. */
public final class Fields {
    /** The positions in these lists are the codes on the wire, so new values go at the end. */
    static final List<Failure> FAILURES = List.of(
            Failure.UNAVAILABLE,
            Failure.LIMIT,
            Failure.REJECTED,
            Failure.TAKEN_OVER,
            Failure.REMOVED,
            Failure.FOREIGN_SESSION);

    static final List<Acknowledgement> ACKS =
            List.of(Acknowledgement.PUBACK, Acknowledgement.PUBREC, Acknowledgement.PUBCOMP, Acknowledgement.DISCARD);

    private Fields() {}

    static ByteWriter write(ByteWriter out, MqttMessage message) {
        return out.latin(message.subject()).block(message.headers()).block(message.payload());
    }

    /** Sessions store their wills in this form too. */
    public static ByteWriter write(ByteWriter out, Will will) {
        out.bool(will != null);
        return will == null
                ? out
                : write(out, will.message())
                        .u8(will.qos())
                        .bool(will.retain())
                        .varint(will.delaySeconds())
                        .varint(will.expirySeconds() + 1);
    }

    static ByteWriter write(ByteWriter out, TopicSubscription value) {
        return out.text(value.filter())
                .u8(value.qos())
                .bool(value.noLocal())
                .bool(value.retainAsPublished())
                .varint(value.identifier());
    }

    static ByteWriter write(ByteWriter out, UserName name) {
        return writeList(out.text(name.current()), name.former(), ByteWriter::text);
    }

    /** A node of 0.6.0 ends its request before the name. */
    static UserName userName(ByteReader in) {
        return in.hasMore() ? new UserName(in.text(), list(in, ByteReader::text)) : UserName.UNKNOWN;
    }

    static <T> ByteWriter writeList(ByteWriter out, List<T> values, BiConsumer<ByteWriter, T> writer) {
        out.varint(values.size());
        values.forEach(value -> writer.accept(out, value));
        return out;
    }

    static ByteWriter writeOptional(ByteWriter out, String text) {
        return text == null ? out.bool(false) : out.bool(true).text(text);
    }

    static MqttMessage message(ByteReader in) {
        return new MqttMessage(in.latin(), in.block(), in.block());
    }

    public static Will will(ByteReader in) {
        return in.bool() ? new Will(message(in), in.u8(), in.bool(), in.varint(), in.varint() - 1) : null;
    }

    static TopicSubscription subscription(ByteReader in) {
        return new TopicSubscription(in.text(), in.u8(), in.bool(), in.bool(), (int) in.varint());
    }

    static <T> List<T> list(ByteReader in, Function<ByteReader, T> reader) {
        List<T> values = new ArrayList<>();
        for (long left = in.varint(); left > 0; left--) {
            values.add(reader.apply(in));
        }
        return values;
    }

    static String optional(ByteReader in) {
        return in.bool() ? in.text() : null;
    }
}
