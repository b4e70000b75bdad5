package io.penstock.jetstream.state;

import io.penstock.jetstream.state.header.HeaderEdits;
import io.penstock.jetstream.state.header.Headers;
import io.penstock.jetstream.state.header.MessageBytes;
import io.penstock.jetstream.state.source.Source;
import io.penstock.jetstream.state.source.SourcePosition;
import io.penstock.jetstream.state.source.SourcePositions;
import io.penstock.jetstream.state.source.StreamRole;
import io.penstock.protocol.Subjects;
import io.penstock.protocol.binary.ByteReader;
import io.penstock.protocol.binary.ByteWriter;
import io.penstock.protocol.jetstream.ApiError;
import io.penstock.storage.StreamState;
import java.util.Arrays;
import java.util.List;
import java.util.function.IntUnaryOperator;

/**
 * Messages from the origin of a mirror or source, as the log holds them:
 *
 * <pre>
 *   SOURCED:      key | identity | after | through | (sequence | time | subject | headers | payload)*
 *   SOURCE_RESET: key | identity | sequence | time | (1, to keep the position so far)?
 * </pre>
 *
 * A record covers the origin's sequences behind {@code after} up to {@code through}. It is applied only if the position
 * has reached {@code after}, and messages up to the position are left out. So no order of lost, refused and repeated
 * records leaves a gap or a duplicate.
 */
public final class SourcedRecord {
    private static final List<String> NOT_MIRRORED = List.of("Nats-Expected-", "Nats-Batch-");
    private static final List<String> SOURCED = List.of(Source.HEADER + ":");
    private static final List<String> NOT_SOURCED = List.of("Nats-Expected-", "Nats-Batch-", Source.HEADER + ":");

    /**
     * What became of a record.
     *
     * @param taken how many messages advanced the position
     * @param bytes of their subjects, headers and payloads; 0 for a standby's cut, which is never taken in part
     * @param error why the next one was refused, or null
     */
    public record Result(int taken, long bytes, ApiError error) implements ApplyResult {}

    private final StreamMachine stream;
    private final Source source;
    private final String identity;
    private final MessageBytes message = new MessageBytes();
    private final ByteWriter rewritten = new ByteWriter(256);
    private final IntUnaryOperator random = this::random;
    private long sequence;

    private SourcedRecord(StreamMachine stream, Source source, String identity) {
        this.stream = stream;
        this.source = source;
        this.identity = identity;
    }

    /** A whole record with the messages between two offsets of an array. */
    public static byte[] of(
            long stream, String key, String identity, long after, long through, byte[] messages, int from, int to) {
        ByteWriter head = new ByteWriter(64)
                .u8(RecordType.SOURCED.code())
                .varint(stream)
                .text(key)
                .text(identity)
                .varint(after)
                .varint(through);
        byte[] record = Arrays.copyOf(head.array(), head.length() + to - from);
        System.arraycopy(messages, from, record, head.length(), to - from);
        return record;
    }

    /** A whole record that sets a position. A mirror keeps its sequences, whatever it says. */
    public static byte[] reset(long stream, String key, String identity, long sequence, long time) {
        return new ByteWriter(64)
                .u8(RecordType.SOURCE_RESET.code())
                .varint(stream)
                .text(key)
                .text(identity)
                .varint(sequence)
                .varint(time)
                .toBytes();
    }

    /** A {@link #reset} that also keeps the position so far. It needs {@code ClusterFeature.SAFE_DEFAULTS}. */
    public static byte[] leaving(byte[] reset) {
        byte[] record = Arrays.copyOf(reset, reset.length + 1);
        record[reset.length] = 1;
        return record;
    }

    /** The origin's sequence up to which a stream has copied. */
    public static long position(StreamMachine stream, String key) {
        return key.equals(Source.MIRROR_KEY)
                ? stream.store().state().lastSequence()
                : stream.features().positions().of(key).sequence();
    }

    static ApplyResult applyReset(StreamMachine stream, ByteReader in) {
        String key = in.text();
        if (key.equals(SourcePositions.KEPT)) {
            return noteKept(stream, in.text(), in.varint());
        }
        if (!stream.sources().containsKey(key) || stream.features().standby().takesCuts()) {
            return ApplyResult.Status.ABSENT;
        }
        SourcePositions positions = stream.features().positions();
        SourcePosition last = positions.of(key);
        String identity = in.text();
        if (StreamRole.of(stream.config()).isStandby() && !last.identity().equals(identity)) {
            positions.put(new SourcePosition(
                    SourcePositions.FORMER_ORIGIN, last.identity(), last.sequence(), last.time(), last.storedAt()));
        }
        positions.put(new SourcePosition(key, identity, in.varint(), in.varint(), last.storedAt()));
        if (in.hasMore() && in.u8() == 1) {
            positions.leave(last);
        }
        stream.messages().touched();
        return ApplyResult.Status.DONE;
    }

    private static ApplyResult noteKept(StreamMachine stream, String identity, long sequence) {
        if (sequence > position(stream, SourcePositions.KEPT)) {
            stream.features()
                    .positions()
                    .put(new SourcePosition(SourcePositions.KEPT, identity, sequence, 0, sequence));
            stream.messages().touched();
        }
        return ApplyResult.Status.DONE;
    }

    /** Answers {@link ApplyResult.Status#ABSENT} for a record that does not continue from the position. */
    static ApplyResult apply(StreamMachine stream, long now, ByteReader in) {
        String key = in.text();
        String identity = in.text();
        long after = in.varint();
        long through = in.varint();
        Source source = stream.sources().get(key);
        String known = stream.features().positions().of(key).identity();
        if (source == null
                || stream.features().standby().takesCuts()
                || after > position(stream, key)
                || !(known.isEmpty() || known.equals(identity))) {
            return ApplyResult.Status.ABSENT;
        }
        Result result = new SourcedRecord(stream, source, identity).copy(now, in);
        StreamState state = stream.store().state();
        if (result.error == null
                && source.isMirror()
                && through > state.lastSequence()
                && !stream.config().sealed()) {
            stream.store().skip(through, state.lastTimestampNanos());
            stream.messages().events().skipped(through);
        }
        return result;
    }

    private Result copy(long now, ByteReader in) {
        long position = position(stream, source.key());
        PublishResult result = new PublishResult();
        long lastTime = 0;
        int taken = 0;
        long bytes = 0;
        boolean failover = StreamRole.of(stream.config()).isStandby();
        while (in.hasMore()) {
            sequence = in.varint();
            long time = in.varint();
            String subject = in.latin();
            message.read(in);
            if (sequence <= position) {
                continue;
            }
            store(now, time, subject, result);
            if (result.error != null) {
                break;
            }
            if (failover) {
                followSource(time);
            }
            position = sequence;
            lastTime = time;
            taken++;
            bytes += subject.length() + message.headersLength + message.payloadLength;
        }
        if (taken > 0) {
            long storedAt = stream.store().state().lastSequence();
            stream.features().positions().put(new SourcePosition(source.key(), identity, position, lastTime, storedAt));
            stream.messages().touched();
        }
        return new Result(taken, bytes, result.error);
    }

    /** The origin's sources continue behind the last of their messages that the mirror has. */
    private void followSource(long time) {
        if (HeaderEdits.hasAny(message.array, message.headersOffset, message.headersLength, SOURCED)) {
            String header = Headers.value(message.copyHeaders(), Source.HEADER);
            SourcePosition position =
                    header == null ? null : SourcePosition.ofHeader(Subjects.toUtf8(header), time, sequence);
            if (position != null) {
                stream.features().positions().follow(position);
            }
        }
    }

    private void store(long now, long time, String subject, PublishResult result) {
        boolean mirror = source.isMirror();
        if (!mirror || HeaderEdits.hasAny(message.array, message.headersOffset, message.headersLength, NOT_MIRRORED)) {
            rewrite(subject);
        }
        stream.intake()
                .derive(mirror ? sequence : 0, mirror ? time : now, now, source.map(subject, random), message, result);
    }

    private void rewrite(String subject) {
        rewritten.clear();
        int kept = HeaderEdits.copyWithout(
                rewritten,
                message.array,
                message.headersOffset,
                message.headersLength,
                source.isMirror() ? NOT_MIRRORED : NOT_SOURCED);
        if (!source.isMirror()) {
            source.writeHeader(rewritten, sequence, subject, identity);
        }
        int headers = HeaderEdits.endLine(rewritten).length();
        rewritten.raw(message.array, message.payloadOffset, message.payloadLength);
        message.of(rewritten.array(), 0, source.isMirror() && kept == 0 ? 0 : headers, headers, message.payloadLength);
    }

    private int random(int bound) {
        return MessageIntake.draw(sequence, bound);
    }
}
