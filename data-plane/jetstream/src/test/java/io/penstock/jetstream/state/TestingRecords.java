package io.penstock.jetstream.state;

import io.penstock.jetstream.state.consumer.ConsumerOps;
import io.penstock.jetstream.state.consumer.ConsumerState;
import io.penstock.jetstream.state.header.Headers;
import io.penstock.protocol.binary.ByteReader;
import io.penstock.protocol.binary.ByteWriter;
import io.penstock.protocol.jetstream.JetStreamJson;
import io.penstock.protocol.jetstream.JsException;
import io.penstock.protocol.jetstream.StreamConfig;
import io.penstock.storage.StreamStore;
import io.penstock.storage.store.MemoryStreamStore;
import java.nio.charset.StandardCharsets;
import java.util.function.Consumer;

/** Records of one stream, as a leader writes them, without their stream id. */
final class TestingRecords {
    static final long START = 1_800_000_000_000_000_000L;
    static final long SECOND = 1_000_000_000L;

    record Entry(RecordType type, byte[] body) {
        Entry deferred() {
            ByteWriter out = new ByteWriter(16).u8(type.code()).raw(body, 0, body.length);
            return new Entry(RecordType.DEFERRED, out.toBytes());
        }
    }

    static final Entry CLEANUP = new Entry(RecordType.CLEANUP, new byte[0]);

    private TestingRecords() {}

    private static ByteWriter out() {
        return new ByteWriter(64);
    }

    private static byte[] json(String fields) {
        return ("{" + fields.replace('\'', '"') + "}").getBytes(StandardCharsets.UTF_8);
    }

    /** @param fields JSON with single quotes */
    static byte[] config(String fields) {
        return json("'name':'S','max_msg_size':-1,'num_replicas':1,'storage':'file','allow_rollup_hdrs':true,"
                + "'allow_msg_ttl':true," + fields);
    }

    static StreamMachine stream(String fields, boolean replicated) {
        StreamStore store = new MemoryStreamStore();
        StreamConfig config = JetStreamJson.readOwn(config(fields), StreamConfig.class);
        return new StreamMachine(1, "A", START, config, store, store, replicated);
    }

    static ApplyResult apply(StreamMachine stream, long now, Entry record) {
        try {
            ApplyResult result =
                    new RecordApplier(true, (_, _) -> {}).apply(record.type, stream, now, new ByteReader(record.body));
            StreamInvariants.check(stream);
            return result;
        } catch (JsException e) {
            return new ApplyResult.Refused(e.error());
        }
    }

    static Entry update(String fields) {
        return new Entry(RecordType.STREAM_UPDATE, out().block(config(fields)).toBytes());
    }

    /** @param lines header lines, each with its line end */
    static Entry publish(String subject, String lines) {
        byte[] headers = lines.isEmpty() ? Headers.NONE : Headers.of(lines);
        return new Entry(
                RecordType.PUBLISH_V2,
                out().latin(subject).block(headers).u8('x').toBytes());
    }

    static Entry purge(String filter, long below) {
        return new Entry(
                RecordType.PURGE,
                out().varint(1).latin(filter).varint(below).varint(0).toBytes());
    }

    static Entry remove(long sequence) {
        return new Entry(
                RecordType.MESSAGE_DELETE, out().varint(sequence).bool(false).toBytes());
    }

    static Entry consumer(String name, String fields) {
        byte[] config = json("'name':'" + name + "','durable_name':'" + name + "','ack_wait':30000000000,"
                + "'metadata':{'_nats.req.level':'0'}," + fields);
        return new Entry(
                RecordType.CONSUMER_PUT,
                out().text(name).text("").varint(0).block(config).toBytes());
    }

    static Entry deleteConsumer(String name) {
        return new Entry(RecordType.CONSUMER_DELETE, out().text(name).toBytes());
    }

    static Entry reset(int consumer, long sequence) {
        return new Entry(
                RecordType.CONSUMER_RESET,
                out().varint(consumer).varint(sequence).toBytes());
    }

    static Entry progress(ConsumerState consumer, Consumer<ConsumerOps> write) {
        ConsumerOps ops = new ConsumerOps();
        write.accept(ops);
        byte[] bytes = ops.take();
        ByteWriter out = out().varint(consumer.id()).varint(consumer.epoch());
        return new Entry(
                RecordType.CONSUMER_OPS, out.raw(bytes, 0, bytes.length).toBytes());
    }
}
