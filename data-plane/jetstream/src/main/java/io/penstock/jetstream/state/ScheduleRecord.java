package io.penstock.jetstream.state;

import io.penstock.jetstream.state.header.MessageBytes;
import io.penstock.jetstream.state.schedule.ScheduleIndex;
import io.penstock.protocol.binary.ByteReader;
import io.penstock.protocol.binary.ByteWriter;
import io.penstock.protocol.jetstream.StreamConfig;
import io.penstock.protocol.schedule.Timing;
import io.penstock.storage.StoredMessage;
import java.util.ArrayList;
import java.util.List;

/**
 * What the leader decided about due schedules, as the log holds it:
 *
 * <pre>
 *   (sequence | due | next | whether it fires | if so: subject | target | headers | payload)*
 * </pre>
 *
 * An item counts only while its schedule is still due at the time that it names, and it changes that time. So a firing
 * that two leaders propose is stored once. The leader works out {@code next} and the message, so applying needs no time
 * zone and reads no message.
 */
public final class ScheduleRecord {
    /** A firing that the stream refuses is due again after this time. It is a rule of applying. */
    private static final long REFUSED_PAUSE_NANOS = 60 * Timing.SECOND;

    /**
     * What became of a record.
     *
     * @param fired each firing that was stored or refused
     */
    public record Result(List<PublishResult> fired) implements ApplyResult {}

    private final ByteWriter out = new ByteWriter(1024);

    /** Begins a whole record. */
    public ScheduleRecord(long stream) {
        out.u8(RecordType.SCHEDULED.code()).varint(stream);
    }

    /** Sets when a schedule is due, or drops it with {@link ScheduleIndex#ABSENT}. */
    public void plan(long sequence, long due, long next) {
        out.varint(sequence).varint(due).varint(next).bool(false);
    }

    public void fire(StoredMessage schedule, long due, long next, String target, byte[] headers, byte[] payload) {
        out.varint(schedule.sequence()).varint(due).varint(next).bool(true);
        out.latin(schedule.subject()).latin(target).block(headers).block(payload);
    }

    /** Whether a stream takes a firing of this size. */
    public static boolean fits(StreamConfig stream, byte[] headers, byte[] payload) {
        return PublishChecks.sealedOrTooLarge(stream, headers.length, payload.length) == null;
    }

    public int length() {
        return out.length();
    }

    public byte[] toBytes() {
        return out.toBytes();
    }

    static Result apply(StreamMachine stream, long now, ByteReader in) {
        ScheduleIndex index = stream.features().schedules();
        List<PublishResult> fired = new ArrayList<>();
        MessageBytes message = new MessageBytes();
        stream.messages().touched();
        while (in.hasMore()) {
            long sequence = in.varint();
            boolean current = index.dueOf(sequence) == in.varint();
            long next = in.varint();
            String subject = in.bool() ? in.latin() : null;
            String target = subject == null ? null : in.latin();
            if (subject != null) {
                message.read(in);
            }
            if (!current) {
                continue;
            }
            if (next == ScheduleIndex.ABSENT
                    || (subject != null && stream.messages().lastOn(subject) != sequence)) {
                stream.messages().unscheduling(sequence);
                index.remove(sequence);
                continue;
            }
            index.put(sequence, next);
            if (subject != null) {
                PublishResult result = new PublishResult();
                stream.intake().derive(0, now, now, target, message, result);
                fired.add(result);
                if (result.error != null && stream.messages().keepsSchedules()) {
                    index.put(sequence, Math.min(next, now + REFUSED_PAUSE_NANOS));
                }
            }
        }
        return new Result(fired);
    }
}
