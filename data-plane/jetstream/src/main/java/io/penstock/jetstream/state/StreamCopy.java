package io.penstock.jetstream.state;

import io.penstock.jetstream.state.feature.StateKind;
import io.penstock.jetstream.state.feature.StateKind.Transfer;
import io.penstock.jetstream.state.header.MessageBytes;
import io.penstock.jetstream.state.part.StatePart;
import io.penstock.protocol.SubjectFilter;
import io.penstock.protocol.binary.ByteReader;
import io.penstock.protocol.binary.ByteWriter;
import io.penstock.protocol.jetstream.JsError;
import io.penstock.storage.StoredMessage;
import io.penstock.storage.StreamState;
import io.penstock.storage.StreamStore;
import java.util.Comparator;
import java.util.List;
import java.util.function.Consumer;
import java.util.function.Predicate;
import java.util.function.Supplier;
import java.util.stream.Stream;

/**
 * How a stream gets from one group to another, as bodies of records: first its messages piece by piece, while the stream
 * is at work and changes; then, with the stream fenced, the rest:
 *
 * <pre>
 *   first sequence | last sequence | last time | ranges | (from, length)* missing between first and last
 *   | configuration, consumers, message ids and ends of life | whether limits may be exceeded, absent for no
 *   | the {@link StateKind}s that move, oldest format first, up to the last format that the stream needs
 * </pre>
 */
public final class StreamCopy {

    /** A rest up to this size needs no check of the memory that it takes. */
    public static final int MAX_REST_BYTES = 64 << 20;

    private static final List<StateKind> MOVED = Stream.of(StateKind.values())
            .filter(StreamCopy::moves)
            .sorted(Comparator.comparingInt(StateKind::format))
            .toList();

    private StreamCopy() {}

    static boolean moves(StateKind kind) {
        return kind.survives(Transfer.MOVE);
    }

    /** Whether a move must wait, because the rest is too large. A fenced stream does not wait. */
    public static boolean mustWait(StreamMachine stream, int maxBytes) {
        return stream.phase() != Phase.FENCED && stream.encodedBytes() > maxBytes;
    }

    /** Adds a message to the body of an {@link RecordType#IMPORT} record. */
    public static void addMessage(ByteWriter out, StoredMessage message) {
        out.varint(message.sequence()).varint(message.timestampNanos()).latin(message.subject());
        out.block(message.headers()).block(message.payload());
    }

    /** Identifies the state of a fenced stream within its group. The key changes when that state does. */
    public static String stateKey(StreamMachine stream) {
        return stream.id() + " " + stream.placement().fencedBy() + " " + stream.version() + " "
                + stream.lost().count();
    }

    /** Freezes the state beside the messages, to be encoded by any thread. */
    public static Supplier<byte[]> rest(StreamMachine stream) {
        return rest(stream, StreamCopy::moves);
    }

    /** As {@link #rest}, without the kinds of state that a node of the last release cannot read. */
    public static Supplier<byte[]> restForLastRelease(StreamMachine stream) {
        return rest(stream, kind -> moves(kind) && kind.format() <= StateKind.EPOCHS.format());
    }

    private static Supplier<byte[]> rest(StreamMachine stream, Predicate<StateKind> kinds) {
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
        return withState(out.varint(count).raw(ranges), stream, false, kinds);
    }

    static Supplier<byte[]> withState(
            ByteWriter head, StreamMachine stream, boolean mayExceedLimits, Predicate<StateKind> kinds) {
        Consumer<ByteWriter> whole = stream.freezeWhole();
        FeatureState features = stream.features();
        int format = features.format(kinds);
        List<Consumer<ByteWriter>> tail = MOVED.stream()
                .filter(kind -> kind.format() <= format)
                .map(kind -> features.of(kind).freeze())
                .toList();
        long tailBytes = features.encodedBytes(StreamCopy::moves);
        return () -> {
            ByteWriter block = new ByteWriter(4096);
            whole.accept(block);
            ByteWriter out = new ByteWriter(Math.toIntExact(tailBytes + head.length() + block.length() + 4096));
            out.raw(head).varint(block.length()).raw(block);
            if (mayExceedLimits || format > 0) {
                out.bool(mayExceedLimits);
            }
            tail.forEach(field -> field.accept(out));
            return out.toBytes();
        };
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

    public static boolean accepts(StreamMachine stream, StatePart part) {
        return stream.features().parts.accepts(part);
    }

    static void takePart(StreamMachine stream, StatePart part) {
        if (!accepts(stream, part)) {
            throw JsError.STREAM_GENERAL_ERROR.raise("a part of the stream's state is out of order");
        }
        stream.features().parts.add(part);
        stream.messages().touched();
        if (part.isLast()) {
            takeRest(stream, new ByteReader(stream.features().parts.take()));
        }
    }

    static void takeRest(StreamMachine stream, ByteReader in) {
        // An earlier leader may have begun to send parts.
        var _ = stream.features().parts.take();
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
        int length = in.length();
        ByteReader whole = new ByteReader(in.array(), in.position(), in.position() + length);
        in.skip(length);
        boolean mayExceedLimits = in.hasMore() && in.bool();
        for (StateKind kind : MOVED) {
            if (in.hasMore()) {
                stream.features().of(kind).decode(in);
            }
        }
        stream.adopt(whole);
        if (mayExceedLimits) {
            stream.retention().enforceAll();
        }
    }
}
