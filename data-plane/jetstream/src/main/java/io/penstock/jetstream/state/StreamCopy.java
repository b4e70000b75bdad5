package io.penstock.jetstream.state;

import io.penstock.jetstream.state.header.MessageBytes;
import io.penstock.protocol.SubjectFilter;
import io.penstock.protocol.binary.ByteReader;
import io.penstock.protocol.binary.ByteWriter;
import io.penstock.storage.StoredMessage;
import io.penstock.storage.StreamState;
import io.penstock.storage.StreamStore;

/**
 * How a stream gets from one group to another, as bodies of records: first its messages piece by piece, while the stream
 * is at work and changes; then, with the stream fenced, the rest:
 *
 * <pre>
 *   first sequence | last sequence | last time | ranges | (from, length)* missing between first and last
 *   | configuration, consumers, message ids and ends of life | whether limits may be exceeded, absent for no
 *   | the {@link FeatureState}, absent while it is empty and last | the schemas, absent if never set and last
 *   | the MQTT sessions, absent in other streams than a queue
 * </pre>
 */
public final class StreamCopy {

    public static final int MAX_REST_BYTES = 64 << 20;

    private StreamCopy() {}

    /** Whether a move must wait, because the rest would not fit into one record. A fenced stream does not wait. */
    public static boolean mustWait(StreamMachine stream) {
        return stream.phase() != Phase.FENCED && stream.encodedBytes() > MAX_REST_BYTES;
    }

    /** Adds a message to the body of an {@link RecordType#IMPORT} record. */
    public static void addMessage(ByteWriter out, StoredMessage message) {
        out.varint(message.sequence()).varint(message.timestampNanos()).latin(message.subject());
        out.block(message.headers()).block(message.payload());
    }

    /** What is to be known beside the messages. */
    public static byte[] rest(StreamMachine stream) {
        StreamState state = stream.store().state();
        ByteWriter out = new ByteWriter(4096);
        out.varint(state.firstSequence()).varint(state.lastSequence()).varint(state.lastTimestampNanos());
        ByteWriter ranges = new ByteWriter(1024);
        long count = 0;
        for (long from = firstMissing(stream.store(), 0); from > 0; count++) {
            long held = stream.store().nextSequence(SubjectFilter.ALL, from);
            long end = held == 0 ? state.lastSequence() + 1 : held;
            ranges.varint(from).varint(end - from);
            from = firstMissing(stream.store(), end);
        }
        out.varint(count).raw(ranges).block(stream.encodeWhole());
        return hasFeatures(stream) ? withFeatures(out.bool(false), stream) : out.toBytes();
    }

    private static boolean hasFeatures(StreamMachine stream) {
        return !stream.features().isEmpty()
                || stream.schemas().exists()
                || stream.messages().hasMqtt();
    }

    static byte[] withFeatures(ByteWriter out, StreamMachine stream) {
        if (hasFeatures(stream)) {
            stream.features().freeze().accept(out);
        }
        if (stream.schemas().exists() || stream.messages().hasMqtt()) {
            stream.schemas().freeze().accept(out);
        }
        if (stream.messages().hasMqtt()) {
            stream.mqtt().freeze().accept(out);
        }
        return out.toBytes();
    }

    /** The first deleted sequence from this one on, or 0. A mirror's gaps can be too long to visit. */
    private static long firstMissing(StreamStore store, long from) {
        long[] found = {0};
        store.deleted(from, Long.MAX_VALUE, sequence -> {
            found[0] = sequence;
            return false;
        });
        return found[0];
    }

    static void takeMessages(StreamMachine stream, ByteReader in) {
        StreamStore store = stream.store();
        MessageBytes message = new MessageBytes();
        while (in.hasMore()) {
            long sequence = in.varint();
            long time = in.varint();
            String subject = in.latin();
            message.read(in);
            // A piece that two leaders of the group put into the log counts once.
            if (sequence > store.state().lastSequence()) {
                stream.messages().append(sequence, time, subject, message);
            }
        }
    }

    static void takeRest(StreamMachine stream, ByteReader in) {
        StreamStore store = stream.store();
        long first = in.varint();
        long last = in.varint();
        long lastTime = in.varint();
        // The source does not say which messages it has erased since they were copied, so the archive assumes all.
        if (first > 1 && store.purge(SubjectFilter.ALL, first, 0) > 0) {
            stream.archive().erased(first - 1);
        }
        for (long left = in.varint(); left > 0; left--) {
            long from = in.varint();
            long end = from + in.varint();
            for (long s = store.nextSequence(SubjectFilter.ALL, from);
                    s > 0 && s < end;
                    s = store.nextSequence(SubjectFilter.ALL, s + 1)) {
                store.remove(s, s <= stream.archive().lastSequence());
                stream.archive().erased(s);
            }
        }
        if (last > store.state().lastSequence()) {
            store.skip(last, lastTime);
        }
        byte[] whole = in.block();
        boolean mayExceedLimits = in.hasMore() && in.bool();
        if (in.hasMore()) {
            stream.features().decode(in);
        }
        if (in.hasMore()) {
            stream.schemas().decode(in);
        }
        if (in.hasMore()) {
            stream.mqtt().decode(in);
        }
        stream.adopt(new ByteReader(whole));
        if (mayExceedLimits) {
            stream.retention().enforceAll();
        }
    }
}
