package io.penstock.jetstream.state.resend;

import io.penstock.jetstream.state.feature.OptionalState;
import io.penstock.protocol.binary.ByteReader;
import io.penstock.protocol.binary.ByteWriter;
import io.penstock.protocol.jetstream.ApiError;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.Consumer;
import org.agrona.collections.Long2ObjectHashMap;

/**
 * The outcomes of the publishes that their senders may still resend. A sender is an event loop of a node. Each of its publishes
 * names its oldest open one, and the outcomes before that are dropped.
 */
public final class RecentPublishes implements OptionalState {
    /** Beyond this, the sender that was silent longest is forgotten. */
    static final int MAX_SENDERS = 1_024;

    /** Bounds one sender's outcomes. A publish whose outcome was dropped for this gets no second answer. */
    static final long MAX_SENDER_BYTES = 4 << 20;

    private static final long SILENT_NANOS = 120_000_000_000L;
    private static final int SENDER_BYTES = 160;
    private static final int RUN_BYTES = 64;

    /** What is known of a publish. */
    public sealed interface Seen {}

    /** A publish without a recorded outcome. */
    public enum Unrecorded implements Seen {
        NEW,
        /** It was not stored, but a later publish of its sender was applied. Storing it would break their order. */
        OVERTAKEN,
        /** Its outcome was dropped. */
        FORGOTTEN
    }

    /**
     * @param total a counter's new total, or null
     * @param error null unless the publish was refused
     */
    public record Outcome(long sequence, boolean duplicate, String total, ApiError error) implements Seen {
        private boolean isPlain() {
            return !duplicate && total == null && error == null;
        }

        private long bytes() {
            return RUN_BYTES + (total == null ? 0L : total.length()) + (error == null ? 0 : 2 * RUN_BYTES);
        }
    }

    /** Consecutive publishes that got consecutive sequences, or one publish with any outcome. */
    private static final class Run {
        final long first;
        final Outcome outcome;
        long last;

        Run(long first, long last, Outcome outcome) {
            this.first = first;
            this.last = last;
            this.outcome = outcome;
        }
    }

    private static final class Sender {
        /** By their first number; never empty between records. */
        final TreeMap<Long, Run> runs = new TreeMap<>();

        Run newest;
        long forgottenBelow;
        long time;
        long bytes = SENDER_BYTES;
    }

    /** Null while empty. */
    private Long2ObjectHashMap<Sender> senders;

    private long bytes;

    public Seen find(long senderId, long number) {
        Sender sender = senders == null ? null : senders.get(senderId);
        if (sender == null || number > sender.newest.last) {
            return Unrecorded.NEW;
        }
        if (number < sender.forgottenBelow) {
            return Unrecorded.FORGOTTEN;
        }
        Map.Entry<Long, Run> entry = sender.runs.floorEntry(number);
        if (entry == null || number > entry.getValue().last) {
            return Unrecorded.OVERTAKEN;
        }
        Run run = entry.getValue();
        return number == run.first
                ? run.outcome
                : new Outcome(run.outcome.sequence + number - run.first, false, null, null);
    }

    /** Records the outcome of a publish that was {@link Unrecorded#NEW}. */
    public void note(long senderId, long number, long oldestOpen, long now, Outcome outcome) {
        Sender sender = sender(senderId);
        if (sender.newest == null) {
            // A node has restarted. Its former senders keep their last number, in case the log's time has only jumped.
            sortedIds().stream()
                    .map(senders::get)
                    .filter(other -> now - other.time > SILENT_NANOS)
                    .forEach(other -> dropBefore(other, Long.MAX_VALUE));
        }
        sender.time = now;
        sender.forgottenBelow = Math.max(sender.forgottenBelow, oldestOpen);
        Run run = sender.newest;
        if (run != null
                && number == run.last + 1
                && outcome.isPlain()
                && run.outcome.isPlain()
                && outcome.sequence - run.outcome.sequence == number - run.first) {
            run.last = number;
        } else {
            add(sender, new Run(number, number, outcome));
        }
        dropBefore(sender, oldestOpen);
    }

    private void dropBefore(Sender sender, long oldestOpen) {
        while (sender.runs.size() > 1
                && (sender.runs.firstEntry().getValue().last < oldestOpen || sender.bytes > MAX_SENDER_BYTES)) {
            Run dropped = sender.runs.pollFirstEntry().getValue();
            sender.forgottenBelow = Math.max(sender.forgottenBelow, dropped.last + 1);
            sender.bytes -= dropped.outcome.bytes();
            bytes -= dropped.outcome.bytes();
        }
    }

    private Sender sender(long id) {
        if (senders == null) {
            senders = new Long2ObjectHashMap<>();
        }
        Sender sender = senders.get(id);
        if (sender == null) {
            if (senders.size() == MAX_SENDERS) {
                bytes -= senders.remove(
                                Collections.min(sortedIds(), Comparator.comparingLong(each -> senders.get(each).time)))
                        .bytes;
            }
            sender = new Sender();
            senders.put(id, sender);
            bytes += sender.bytes;
        }
        return sender;
    }

    private void add(Sender sender, Run run) {
        sender.runs.put(run.first, run);
        sender.newest = run;
        sender.bytes += run.outcome.bytes();
        bytes += run.outcome.bytes();
    }

    private List<Long> sortedIds() {
        return isEmpty() ? List.of() : senders.keySet().stream().sorted().toList();
    }

    public boolean isEmpty() {
        return senders == null;
    }

    @Override
    public boolean checkInvariants() {
        assert senders.size() <= MAX_SENDERS : senders.size() + " senders are kept";
        assert bytes >= (long) senders.size() * (SENDER_BYTES + RUN_BYTES) : "a sender has no outcome";
        return true;
    }

    @Override
    public long digest(long start) {
        long sum = start;
        for (long id : sortedIds()) {
            sum = (sum * 31 + id) * 31 + senders.get(id).newest.last;
        }
        return sum;
    }

    @Override
    public long memoryBytes() {
        return bytes;
    }

    @Override
    public Consumer<ByteWriter> freeze() {
        List<Long> ids = sortedIds();
        ByteWriter frozen = new ByteWriter(128).varint(ids.size());
        for (long id : ids) {
            Sender sender = senders.get(id);
            frozen.int64(id).varint(sender.time).varint(sender.forgottenBelow).varint(sender.runs.size());
            sender.runs.values().forEach(run -> write(frozen, run));
        }
        return out -> out.raw(frozen);
    }

    private static void write(ByteWriter out, Run run) {
        Outcome outcome = run.outcome;
        out.varint(run.first).varint(run.last).varint(outcome.sequence).bool(outcome.duplicate);
        out.text(outcome.total == null ? "" : outcome.total).bool(outcome.error != null);
        if (outcome.error != null) {
            out.varint(outcome.error.code()).varint(outcome.error.errCode()).text(outcome.error.description());
        }
    }

    @Override
    public void decode(ByteReader in) {
        senders = null;
        bytes = 0;
        for (long left = in.varint(); left > 0; left--) {
            Sender sender = sender(in.int64());
            sender.time = in.varint();
            sender.forgottenBelow = in.varint();
            for (long runs = in.varint(); runs > 0; runs--) {
                add(sender, new Run(in.varint(), in.varint(), readOutcome(in)));
            }
        }
    }

    private static Outcome readOutcome(ByteReader in) {
        long sequence = in.varint();
        boolean duplicate = in.bool();
        String total = in.text();
        ApiError error = in.bool() ? new ApiError((int) in.varint(), (int) in.varint(), in.text()) : null;
        return new Outcome(sequence, duplicate, total.isEmpty() ? null : total, error);
    }
}
