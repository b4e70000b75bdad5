package io.penstock.jetstream.state.consumer;

import io.penstock.jetstream.state.index.SortedPages;
import io.penstock.protocol.binary.ByteReader;
import io.penstock.protocol.binary.ByteWriter;
import java.util.Collection;
import java.util.Collections;
import java.util.List;

/** A consumer's waiting dead letters, its redrive and its redriven messages. Only consumers that had any have one. */
public final class DeadLetterState {
    private static final int FIXED_BYTES = 240;

    /** The bits of a dead letter's number above these count the calls of {@link #renewProducerLater}. */
    private static final int NUMBER_BITS = 44;

    private final SortedPages<Long, DeadLetter> waiting;
    private final SortedPages<Long, RedrivenMessage> redriven;

    /** The dead letters' producer id; 0 until the first is sent. A restored consumer gets another. */
    private long producer;

    private long lastNumber;
    private long lastKey = RedrivenMessage.FIRST_KEY;
    private long stored;
    private long removed;
    private long kept;
    private long waitingBytes;
    private long redrivenBytes;
    private Redrive redrive;
    private Redrive.Progress progress;

    DeadLetterState() {
        waiting = new SortedPages<>(DeadLetter::number);
        redriven = new SortedPages<>(RedrivenMessage::key);
    }

    DeadLetterState(DeadLetterState other) {
        waiting = other.waiting.copy();
        redriven = other.redriven.copy();
        producer = other.producer;
        lastNumber = other.lastNumber;
        lastKey = other.lastKey;
        stored = other.stored;
        removed = other.removed;
        kept = other.kept;
        waitingBytes = other.waitingBytes;
        redrivenBytes = other.redrivenBytes;
        redrive = other.redrive;
        progress = other.progress;
    }

    void producer(long chosen) {
        producer = chosen;
    }

    /** The dead letters that wait now keep their producer id, and later ones get a new one. */
    void renewProducerLater() {
        if (waiting.isEmpty()) {
            producer = 0;
        } else if (!isInherited(firstWaiting())) {
            lastNumber = ((lastNumber >>> NUMBER_BITS) + 1) << NUMBER_BITS;
        }
    }

    private boolean isInherited(DeadLetter letter) {
        return letter != null && (letter.number() >>> NUMBER_BITS) < (lastNumber >>> NUMBER_BITS);
    }

    /** Whether a waiting dead letter may be sent under the present producer id. */
    public boolean hasProducerFor(DeadLetter letter) {
        return producer != 0 && (isInherited(letter) || !isInherited(firstWaiting()));
    }

    void add(long sequence, DeadLetter.Reason reason, String detail) {
        add(new DeadLetter(++lastNumber, sequence, reason, detail));
    }

    private void add(DeadLetter letter) {
        waiting.put(letter);
        waitingBytes += letter.memoryBytes();
    }

    private void drop(DeadLetter letter) {
        waiting.removeKey(letter.number());
        waitingBytes -= letter.memoryBytes();
        if (isInherited(letter) && !isInherited(firstWaiting())) {
            producer = 0;
        }
    }

    void settle(DeadLetter letter, DeadLetter.Outcome outcome) {
        drop(letter);
        switch (outcome) {
            case STORED -> stored++;
            case REMOVED -> removed++;
            case KEPT -> kept++;
        }
    }

    void addRedriven(RedrivenMessage message) {
        redriven.put(message);
        redrivenBytes += message.memoryBytes();
        lastKey = Math.max(lastKey, message.key());
    }

    void removeRedriven(long key) {
        RedrivenMessage message = redriven.removeKey(key);
        redrivenBytes -= message == null ? 0 : message.memoryBytes();
    }

    /**
     * Fills the pending set of a consumer that was set back: with the redriven messages, to be delivered anew, and with the dead
     * letters that it will not come to again. The other dead letters are dropped.
     *
     * @param floor the sequence behind which the consumer goes on
     * @return how many of the entries were delivered more than once
     */
    int keepOverReset(PendingSet before, PendingSet pending, long floor) {
        int redelivered = 0;
        redriven.forEach(message -> pending.add(message.key(), 1, 0, 0, 0));
        for (DeadLetter letter : List.copyOf(waiting)) {
            PendingSet.Entry entry = before.get(letter.sequence());
            if (entry == null || (letter.sequence() > floor && redriven(letter.sequence()) == null)) {
                drop(letter);
            } else {
                pending.remove(letter.sequence());
                pending.add(letter.sequence(), 1, floor, entry.deliveries(), 0);
                pending.markDead(letter.sequence());
                redelivered += entry.deliveries() > 1 ? 1 : 0;
            }
        }
        return redelivered;
    }

    void begin(Redrive asked) {
        redrive = asked;
        progress = Redrive.Progress.START;
    }

    void advance(Redrive.Progress next) {
        progress = next;
        redrive = next.state().ended() ? redrive.ended() : redrive;
    }

    /** Oldest first. */
    public Collection<DeadLetter> waiting() {
        return Collections.unmodifiableCollection(waiting);
    }

    /** The oldest, or null. */
    public DeadLetter firstWaiting() {
        return waiting.isEmpty() ? null : waiting.iterator().next();
    }

    public Collection<RedrivenMessage> redriven() {
        return Collections.unmodifiableCollection(redriven);
    }

    /** The redriven message with this key, or null. */
    public RedrivenMessage redriven(long key) {
        return redriven.get(key);
    }

    public long redrivenBytes() {
        return redrivenBytes;
    }

    public long producer() {
        return producer;
    }

    public long lastNumber() {
        return lastNumber;
    }

    /** The highest key that a redriven message had. */
    public long lastKey() {
        return lastKey;
    }

    public long stored() {
        return stored;
    }

    public long removed() {
        return removed;
    }

    public long kept() {
        return kept;
    }

    /** The running redrive or the last one; null when there was none. */
    public Redrive redrive() {
        return redrive;
    }

    /** Null when there was no redrive. */
    public Redrive.Progress progress() {
        return progress;
    }

    public boolean redriving() {
        return progress != null && !progress.state().ended();
    }

    /** Whether the consumer's leader has something to finish. */
    public boolean hasWork() {
        return !waiting.isEmpty() || !redriven.isEmpty() || redriving();
    }

    long memoryBytes() {
        long ofRedrive = redrive == null
                ? 0
                : redrive.memoryBytes() + 24L * progress.taken().size();
        // The messages are encoded for each checkpoint.
        return FIXED_BYTES + waitingBytes + 2 * redrivenBytes + ofRedrive;
    }

    void encode(ByteWriter out) {
        out.int64(producer)
                .varint(lastNumber)
                .varint(lastKey)
                .varint(stored)
                .varint(removed)
                .varint(kept);
        out.varint(waiting.size());
        waiting.forEach(letter -> letter.write(out));
        out.varint(redriven.size());
        redriven.forEach(message -> message.write(out));
        out.bool(redrive != null);
        if (redrive != null) {
            redrive.write(out);
            progress.write(out);
        }
    }

    static DeadLetterState decode(ByteReader in) {
        DeadLetterState state = new DeadLetterState();
        state.producer = in.int64();
        state.lastNumber = in.varint();
        state.lastKey = in.varint();
        state.stored = in.varint();
        state.removed = in.varint();
        state.kept = in.varint();
        for (long left = in.varint(); left > 0; left--) {
            state.add(DeadLetter.read(in));
        }
        for (long left = in.varint(); left > 0; left--) {
            state.addRedriven(RedrivenMessage.read(in));
        }
        if (in.bool()) {
            state.redrive = Redrive.read(in);
            state.progress = Redrive.Progress.read(in);
        }
        return state;
    }
}
