package io.penstock.jetstream.state.resend;

import io.penstock.jetstream.state.feature.OptionalState;
import io.penstock.protocol.Subjects;
import io.penstock.protocol.binary.ByteReader;
import io.penstock.protocol.binary.ByteWriter;
import io.penstock.protocol.jetstream.Republish;
import io.penstock.protocol.jetstream.RetentionPolicy;
import io.penstock.protocol.jetstream.StreamConfig;
import io.penstock.storage.StoredMessage;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.Consumer;

/**
 * How far a stream's messages are republished, so that the next leader continues there. It holds unconfirmed messages
 * itself, because the stream may remove them first. Those that it has no room for are read from the store.
 *
 * <p>A record's body is {@code 0 | producer} to begin, or {@code 1 | told | confirmed | released} for progress.
 */
public final class Outbox implements OptionalState {
    /** Above this, the oldest messages are left to the store. If the stream {@link #replaces} messages, writes wait. */
    public static final int MAX_HELD_BYTES = 4 << 20;

    private static final int ENTRY_BYTES = 192;

    /** More than the messages that a power loss can take. */
    private static final long EPOCH_STEP = 1L << 32;

    /** @param previousOnSubject the sequence of the message before it on its subject, or 0 */
    public record Entry(StoredMessage message, long previousOnSubject) {
        public long sequence() {
            return message.sequence();
        }

        public int bytes() {
            return ENTRY_BYTES + message.subject().length() + message.headers().length + message.payload().length;
        }
    }

    /** How long a message is held. */
    public enum Keep {
        /** Until newer ones need its room. */
        WHILE_NEW,
        /** Until it is confirmed. The leader bounds these, by admitting no more. */
        UNTIL_CONFIRMED,
        /** The same, but not at all if the outbox is full. This is for messages that need no admission. */
        IF_ROOM
    }

    private final TreeMap<Long, Entry> held = new TreeMap<>();
    private long heldBytes;
    private long producer;
    private long last;
    private long told;
    private long confirmed;
    private long released;

    /** Counts the starts after which sequences may be used again. Those up to {@link #epochAfter} have the one before. */
    private long epoch;

    private long epochAfter;

    /** @param producer a positive random number */
    public static byte[] begin(long producer) {
        return new ByteWriter(16).bool(false).int64(producer).toBytes();
    }

    public static byte[] progress(long told, long confirmed, long released) {
        return new ByteWriter(32)
                .bool(true)
                .varint(told)
                .varint(confirmed)
                .varint(released)
                .toBytes();
    }

    public void apply(ByteReader in, long lastSequence) {
        if (in.bool()) {
            told = Math.clamp(in.varint(), told, last);
            confirmed = Math.clamp(in.varint(), confirmed, told);
            release(Math.clamp(in.varint(), confirmed, told));
        } else if (!exists()) {
            producer = in.int64();
            last = lastSequence;
            told = last;
            confirmed = last;
            released = last;
        } else if (confirmed >= epochAfter) {
            // An unconfirmed message keeps its number, so only two epochs can be open.
            epoch++;
            epochAfter = last;
        }
    }

    /** Begins in a restored stream. Messages that are not held come from the store. */
    public void restore(long newProducer, long confirmedUpTo, long toldUpTo, long lastSequence, List<Entry> entries) {
        clear();
        producer = newProducer;
        confirmed = confirmedUpTo;
        last = lastSequence;
        told = toldUpTo;
        released = last;
        entries.forEach(this::hold);
    }

    /** The pattern of the stored subjects that are republished, in wire bytes. */
    public static String source(Republish config) {
        return config.src().isEmpty() ? ">" : Subjects.fromUtf8(config.src());
    }

    /** Whether a stream removes messages in ordinary use, long before it reaches a limit of size or age. */
    public static boolean replaces(StreamConfig config) {
        return config.retention() != RetentionPolicy.LIMITS
                || config.maxMsgsPerSubject() > 0
                || config.allowRollupHdrs();
    }

    /** Returns false if the stream keeps no account of the message. */
    public boolean add(Entry entry, Keep keep) {
        if (!exists() || entry.sequence() <= last) {
            return false;
        }
        last = entry.sequence();
        if (keep == Keep.IF_ROOM && heldBytes >= MAX_HELD_BYTES) {
            released = last;
            return true;
        }
        hold(entry);
        while (keep == Keep.WHILE_NEW && heldBytes > MAX_HELD_BYTES && held.size() > 1) {
            release(held.firstKey());
        }
        return true;
    }

    private void hold(Entry entry) {
        held.put(entry.sequence(), entry);
        heldBytes += entry.bytes();
    }

    private void release(long upTo) {
        released = Math.max(released, upTo);
        while (!held.isEmpty() && held.firstKey() <= upTo) {
            heldBytes -= held.pollFirstEntry().getValue().bytes();
        }
    }

    /** Drops the copy of an erased message. */
    public void erased(long sequence) {
        Entry entry = held.remove(sequence);
        heldBytes -= entry == null ? 0 : entry.bytes();
    }

    public void clear() {
        held.clear();
        heldBytes = 0;
        producer = 0;
        last = 0;
        told = 0;
        confirmed = 0;
        released = 0;
        epoch = 0;
        epochAfter = 0;
    }

    public boolean exists() {
        return producer != 0;
    }

    /** Identifies the stream to those that store its messages. */
    public long producer() {
        return producer;
    }

    /** The producer's number for a message that is not confirmed. */
    public long numberOf(long sequence) {
        return sequence + EPOCH_STEP * (sequence > epochAfter ? epoch : epoch - 1);
    }

    /** The last sequence to republish. */
    public long last() {
        return last;
    }

    /** Subscribers were sent everything up to this sequence. */
    public long told() {
        return told;
    }

    /** The account's streams have answered for everything up to this sequence. */
    public long confirmed() {
        return confirmed;
    }

    /** Every message behind this sequence is held. Others may be only in the store. */
    public long released() {
        return released;
    }

    public long heldBytes() {
        return heldBytes;
    }

    /** The first held message behind a sequence, or null. */
    public Entry after(long sequence) {
        Map.Entry<Long, Entry> next = held.higherEntry(sequence);
        return next == null ? null : next.getValue();
    }

    @Override
    public boolean checkInvariants() {
        assert confirmed <= told && told <= last : confirmed + " confirmed, " + told + " told, " + last + " stored";
        assert held.isEmpty() || held.firstKey() > confirmed : "a confirmed message is held";
        return true;
    }

    @Override
    public long digest(long start) {
        long sum = ((start * 31 + producer) * 31 + last) * 31 + told;
        return ((sum * 31 + confirmed) * 31 + heldBytes) * 31 + epoch;
    }

    @Override
    public long memoryBytes() {
        return ENTRY_BYTES + heldBytes;
    }

    @Override
    public Consumer<ByteWriter> freeze() {
        ByteWriter head = new ByteWriter(64).int64(producer).varint(last).varint(told);
        head.varint(confirmed).varint(released).varint(epoch).varint(epochAfter);
        List<Entry> entries = List.copyOf(held.values());
        return out -> {
            out.raw(head).varint(entries.size());
            for (Entry entry : entries) {
                StoredMessage message = entry.message;
                out.varint(message.sequence()).varint(message.timestampNanos()).latin(message.subject());
                out.block(message.headers()).block(message.payload()).varint(entry.previousOnSubject);
            }
        };
    }

    @Override
    public void decode(ByteReader in) {
        clear();
        producer = in.int64();
        last = in.varint();
        told = in.varint();
        confirmed = in.varint();
        released = in.varint();
        epoch = in.varint();
        epochAfter = in.varint();
        for (long left = in.varint(); left > 0; left--) {
            StoredMessage message = new StoredMessage(in.varint(), in.varint(), in.latin(), in.block(), in.block());
            hold(new Entry(message, in.varint()));
        }
    }
}
