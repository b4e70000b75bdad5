package io.penstock.jetstream.state.consumer;

import static io.penstock.jetstream.state.index.LongTable.NONE;

import io.penstock.jetstream.state.index.LongTable;
import io.penstock.jetstream.state.index.SequenceBitmap;
import io.penstock.protocol.SubjectFilter;
import io.penstock.protocol.Subjects;
import io.penstock.protocol.binary.ByteReader;
import io.penstock.protocol.binary.ByteWriter;
import io.penstock.protocol.jetstream.AckPolicy;
import io.penstock.protocol.jetstream.ConsumerConfig;
import io.penstock.protocol.jetstream.JetStreamJson;
import io.penstock.storage.StreamStore;
import java.util.ArrayList;
import java.util.List;
import java.util.function.LongConsumer;
import java.util.stream.LongStream;

/**
 * How far a consumer has come: what it delivered, what of it is acknowledged. The log keeps one of these per consumer;
 * while the consumer is active, the leader keeps a second that runs ahead of the log by what is on its way into it.
 */
public final class ConsumerState {
    /** Heap of a consumer beside its configuration and tables, with its slots in {@link ConsumerTable}. */
    private static final int FIXED_BYTES = 224;

    /** A bit of the encoded epoch: waiting messages or dead letters follow the pending set. Earlier releases never set it. */
    private static final long EXTENDED = 1L << 62;

    /** Another such bit: a {@link ConsumerOrigin} comes last. */
    private static final long HAS_ORIGIN = 1L << 61;

    /** Another such bit; see {@link #isMirrorReader}. */
    private static final long MIRROR_READER = 1L << 60;

    /** Another such bit: {@link EarlierJobs} come behind the origin. Release 0.6.0 lacks it. */
    private static final long LOOKS_BACK = 1L << 59;

    private final int id;
    private final String name;
    private final long created;
    private final PendingSet pending;
    private ConsumerConfig config;
    private SubjectFilter filter;
    private int configBytes;
    private ConsumerFeatures features;

    /** Null until the consumer has a dead letter or a redrive. */
    private DeadLetterState deadLetters;

    /** Messages that were delivered as often as allowed; null when there are none. */
    private LongTable exhausted;

    /** Null unless the deliver policy is last_per_subject, or a reset has named unfinished messages. */
    private InitialSequences initial;

    /** The number of the table's snapshot that this object was made after; see {@link ConsumerTable#edit}. */
    int snapshot;

    private EarlierJobs earlier;
    private ConsumerOrigin origin;
    private boolean mirrorReader;

    private long startSequence;
    private long deliveredConsumer;
    private long deliveredStream;

    /** While messages are waiting, {@link #deliveredStream} may be one of them; this is then the highest that was delivered. */
    private long highestDelivered;

    private long deliveredAt;
    private long ackedAt;
    private long redelivered;

    /** Where the ack floor stays after its message was given up, until an acknowledgement moves it; -1 for nowhere. */
    private long keptConsumer = -1;

    private long keptStream;

    /** How often the consumer was set back: tells progress from before a reset from that after it. */
    private long epoch;

    public ConsumerState(int id, String name, long created, ConsumerConfig config) {
        this.id = id;
        this.name = name;
        this.created = created;
        this.pending = new PendingSet();
        configure(config);
    }

    private ConsumerState(ConsumerState other) {
        id = other.id;
        name = other.name;
        created = other.created;
        pending = other.pending.copy();
        config = other.config;
        filter = other.filter;
        configBytes = other.configBytes;
        features = other.features;
        deadLetters = other.deadLetters == null ? null : new DeadLetterState(other.deadLetters);
        highestDelivered = other.highestDelivered;
        exhausted = other.exhausted == null ? null : other.exhausted.copy();
        initial = other.initial;
        earlier = other.earlier;

        startSequence = other.startSequence;
        deliveredConsumer = other.deliveredConsumer;
        deliveredStream = other.deliveredStream;
        deliveredAt = other.deliveredAt;
        ackedAt = other.ackedAt;
        redelivered = other.redelivered;
        keptConsumer = other.keptConsumer;
        keptStream = other.keptStream;
        epoch = other.epoch;
        origin = other.origin;
        mirrorReader = other.mirrorReader;
    }

    /** The filters of a configuration as one filter of wire subjects. */
    public static SubjectFilter filterOf(ConsumerConfig config) {
        List<String> subjects =
                config.filterSubject().isEmpty() ? config.filterSubjects() : List.of(config.filterSubject());
        return SubjectFilter.of(subjects.stream().map(Subjects::fromUtf8).toList());
    }

    public void configure(ConsumerConfig next) {
        config = CompactConfig.of(name, next);
        configBytes = CompactConfig.memoryBytes(name, config);
        filter = filterOf(config);
        features = ConsumerFeatures.of(config);
    }

    /** Begins at {@code sequence}, the first that may be delivered. */
    public void startAt(long sequence) {
        startSequence = sequence;
        deliveredStream = sequence - 1;
        initial = null;
        earlier = null;
    }

    /** Begins with these sequences, which nobody changes any more, then goes on behind {@code last}. */
    public void startWith(SequenceBitmap sequences, long last) {
        startAt(sequences.size() == 0 ? last + 1 : sequences.after(0));
        initial = sequences.size() == 0 ? null : new InitialSequences(sequences, last);
    }

    /** How long a delivery may stay unanswered, nanoseconds; {@code deliveries} counts from 1. */
    public long ackWait(int deliveries) {
        return ConsumerRules.ackWait(config, deliveries);
    }

    /** Whether a message that was delivered so often is not delivered again. */
    public boolean exhausts(int deliveries) {
        return config.maxDeliver() > 0 && deliveries >= config.maxDeliver();
    }

    /**
     * Forgets deliveries and begins again at {@code sequence} with consumer sequence 1. Redriven messages stay, and so do the
     * waiting dead letters that it will not come to again.
     */
    public void reset(long sequence) {
        PendingSet before = pending.copy();
        pending.clear();
        exhausted = null;
        deliveredConsumer = 0;
        deliveredAt = 0;
        ackedAt = 0;
        redelivered = 0;
        keptConsumer = -1;
        epoch++;
        startAt(sequence);
        if (deadLetters != null) {
            highestDelivered = deliveredStream;
            redelivered = deadLetters.keepOverReset(before, pending, deliveredStream);
        }
    }

    /** Notes the first delivery of a message; answers the consumer sequence. */
    public long deliver(long streamSequence, long now, long deadline) {
        deliveredConsumer++;
        if (config.ackPolicy() != AckPolicy.NONE) {
            pending.add(streamSequence, deliveredConsumer, deliveredStream, 1, deadline);
        }
        deliveredStream = streamSequence;
        highestDelivered = streamSequence;
        deliveredAt = now;
        return deliveredConsumer;
    }

    /** Moves past a message that is to be delivered later. */
    public void passOver(long streamSequence) {
        highestDelivered = highestDelivered();
        pending.add(streamSequence, deliveredConsumer + 1, deliveredStream, 0, 0);
        deliveredStream = streamSequence;
    }

    /** Null unless a work queue may have jobs that the consumer went past under another filter. */
    public EarlierJobs earlierJobs() {
        return earlier;
    }

    public void earlierJobs(EarlierJobs next) {
        earlier = next;
    }

    /** Makes one of them a waiting message, or ends them. The search goes on from there only if it is {@code current}. */
    public void takeEarlierJob(long sequence, boolean current) {
        if (current && earlier != null) {
            earlier = sequence == EarlierJobs.END ? null : new EarlierJobs(earlier.reached(), sequence + 1);
        }
        if (sequence > deliveredStream || pending.contains(sequence)) {
            return;
        }
        PendingSet.Entry behind = pending.from(sequence);
        boolean last = behind == null || behind.streamSequence() > deliveredStream;
        highestDelivered = highestDelivered();
        startSequence = Math.min(startSequence, sequence);
        keptConsumer = keptStream >= sequence ? -1 : keptConsumer;
        removeExhausted(sequence);
        pending.add(sequence, last ? deliveredConsumer + 1 : behind.reachedAt(), sequence - 1, 0, 0);
    }

    /** The consumer for nats-server and release 0.6.0, which have no place for earlier jobs. It is set back to the first of them. */
    public ConsumerState portable() {
        if (earlier == null) {
            return this;
        }
        // This may be a snapshot, which another thread must not copy.
        ByteWriter out = new ByteWriter(512);
        encode(out, pending);
        ConsumerState rewound = decode(new ByteReader(out.toBytes()));
        rewound.reset(Math.min(earlier.next(), ackFloorStream() + 1));
        return rewound;
    }

    /** Notes the first delivery of a message that was waiting or redriven. */
    public void deliverWaiting(long sequence, long now, long deadline) {
        if (pending.deliverWaiting(sequence, deliveredConsumer + 1, deadline)) {
            deliveredConsumer++;
            deliveredAt = now;
            highestDelivered =
                    sequence < RedrivenMessage.FIRST_KEY ? Math.max(highestDelivered, sequence) : highestDelivered;
        }
    }

    void addRedriven(RedrivenMessage message) {
        highestDelivered = highestDelivered();
        ownDeadLetters().addRedriven(message);
        pending.add(message.key(), deliveredConsumer + 1, 0, 0, 0);
    }

    /** Makes a message that awaits an ack a waiting dead letter. */
    void giveUp(long sequence, DeadLetter.Reason reason, String detail) {
        if (pending.markDead(sequence)) {
            ownDeadLetters().add(sequence, reason, detail);
        }
    }

    DeadLetterState ownDeadLetters() {
        if (deadLetters == null) {
            deadLetters = new DeadLetterState();
        }
        return deadLetters;
    }

    /** Notes another delivery of a pending message; answers the consumer sequence. */
    public long redeliver(long streamSequence, long now, long deadline) {
        int before = pending.redeliver(streamSequence, deadline);
        if (before == 0) {
            return deliveredConsumer;
        }
        deliveredConsumer++;
        if (before == 1) {
            redelivered++;
        }
        deliveredAt = now;
        return deliveredConsumer;
    }

    /** Acknowledges one message; answers whether it was waiting for it. */
    public boolean ack(long streamSequence, long now) {
        int deliveries = pending.remove(streamSequence);
        if (deliveries < 0 && !removeExhausted(streamSequence)) {
            return false;
        }
        if (deliveries > 1) {
            redelivered--;
        }
        if (streamSequence >= RedrivenMessage.FIRST_KEY && deadLetters != null) {
            deadLetters.removeRedriven(streamSequence);
        } else if (deliveries >= 0 && keptConsumer >= 0 && oldest() == null) {
            keptConsumer = -1;
        }
        ackedAt = now;
        return true;
    }

    /** Acknowledges a message and all before it that are not dead; {@code acked} hears of each in rising order. */
    public void ackAll(long streamSequence, long now, LongConsumer acked) {
        for (PendingSet.Entry e = pending.first(); e != null && e.streamSequence() <= streamSequence; e = e.next()) {
            if (!e.dead()) {
                ack(e.streamSequence(), now);
                acked.accept(e.streamSequence());
            }
        }
        while (exhausted != null && exhausted.get(exhausted.first(), 0) <= streamSequence) {
            long sequence = exhausted.get(exhausted.first(), 0);
            removeExhausted(sequence);
            acked.accept(sequence);
        }
    }

    /** How far {@link #ackAll} may go towards a sequence to acknowledge about {@code most} messages. */
    public long ackAllStep(long streamSequence, int most) {
        if (pending.size() + givenUpCount() <= most) {
            return streamSequence;
        }
        long end = pending.sequenceAfter(most, streamSequence);
        int at = exhausted == null ? NONE : exhausted.first();
        for (int i = 1; i < most && at != NONE && exhausted.get(at, 0) < end; i++) {
            at = exhausted.next(at);
        }
        return at == NONE ? end : Math.min(end, exhausted.get(at, 0));
    }

    private void addExhausted(long streamSequence) {
        if (exhausted == null) {
            exhausted = LongTable.ofWidth(1);
        }
        exhausted.add(streamSequence);
    }

    private boolean removeExhausted(long streamSequence) {
        if (exhausted == null || !exhausted.removeKey(streamSequence)) {
            return false;
        }
        if (exhausted.isEmpty()) {
            exhausted = null;
        }
        return true;
    }

    /** Gives up on a message that was delivered as often as allowed: it stays in the stream, unacknowledged. */
    public void exhaust(long streamSequence) {
        if (!pending.contains(streamSequence)) {
            return;
        }
        if (streamSequence >= RedrivenMessage.FIRST_KEY && deadLetters != null) {
            ack(streamSequence, ackedAt);
            return;
        }
        if (pending.first().streamSequence() == streamSequence) {
            long floorConsumer = ackFloorConsumer();
            keptStream = ackFloorStream();
            keptConsumer = floorConsumer;
        }
        if (pending.remove(streamSequence) > 1) {
            redelivered--;
        }
        addExhausted(streamSequence);
    }

    public int givenUpCount() {
        return exhausted == null ? 0 : exhausted.size();
    }

    /** The sequences of the given-up messages from this one on, to be read before the next change. */
    public LongStream givenUpFrom(long from) {
        return InitialSequences.keys(exhausted, from);
    }

    /** Forgets the given-up messages in a range that the stream does not hold. */
    public void forgetGone(long from, long to, StreamStore store) {
        givenUpFrom(from)
                .takeWhile(sequence -> sequence <= to)
                .filter(sequence -> store.nextSequence(SubjectFilter.ALL, sequence, sequence) == 0)
                .boxed()
                .toList()
                .forEach(this::removeExhausted);
    }

    /** Puts off the next delivery of a pending message. */
    public void defer(long streamSequence, long deadline) {
        pending.defer(streamSequence, deadline);
    }

    /** Whether the message at this sequence, which the filter matches, has yet to be acknowledged by this consumer. */
    public boolean needs(long streamSequence) {
        if (streamSequence <= deliveredStream) {
            return pending.contains(streamSequence) || (exhausted != null && exhausted.contains(streamSequence));
        }
        return initial == null || initial.includes(streamSequence);
    }

    /** The first of the initial sequences of last_per_subject behind a sequence, 0 when there is none. */
    public long initialAfter(long streamSequence) {
        return initial == null ? 0 : initial.after(streamSequence);
    }

    /** Where the search for new messages begins, once the initial ones are done. */
    public long nextSequence() {
        return initial == null ? deliveredStream + 1 : Math.max(deliveredStream, initial.resumeAfter()) + 1;
    }

    /** Moves on without delivering: everything up to this sequence is out of reach for good. */
    public void skipTo(long streamSequence) {
        if (streamSequence > deliveredStream) {
            deliveredStream = streamSequence;
        }
    }

    public long ackFloorConsumer() {
        if (floorKept()) {
            return keptConsumer;
        }
        PendingSet.Entry oldest = oldest();
        return oldest == null ? deliveredConsumer : oldest.reachedAt() - 1;
    }

    public long ackFloorStream() {
        if (floorKept()) {
            return keptStream;
        }
        PendingSet.Entry oldest = oldest();
        return oldest == null ? deliveredStream : oldest.previousStreamSequence();
    }

    private boolean floorKept() {
        PendingSet.Entry oldest = oldest();
        return keptConsumer >= 0 && (oldest == null || oldest.reachedAt() > keptConsumer);
    }

    /** The entry that the ack floor stays below, or null. A redriven message does not lower the floor again. */
    private PendingSet.Entry oldest() {
        PendingSet.Entry first = pending.first();
        return first == null || redriven(first.streamSequence()) != null ? null : first;
    }

    /** The redriven message with this key in the pending set; null when it is a stream sequence. */
    public RedrivenMessage redriven(long key) {
        return key < RedrivenMessage.FIRST_KEY || deadLetters == null ? null : deadLetters.redriven(key);
    }

    /** The stream sequence that clients see for a key of the pending set. */
    public long shownSequence(long key) {
        RedrivenMessage message = redriven(key);
        return message == null ? key : message.sequence();
    }

    public ConsumerFeatures features() {
        return features;
    }

    /** Null when the consumer never had a dead letter or a redrive. */
    public DeadLetterState deadLetters() {
        return deadLetters;
    }

    /** Whether dead letters wait, or a redrive or its messages are unfinished. */
    public boolean hasDeadLetterWork() {
        return deadLetters != null && deadLetters.hasWork();
    }

    /** Messages that were delivered and are not done with. */
    public int ackPending() {
        return pending.size() - pending.waiting();
    }

    /** The highest stream sequence that was delivered. */
    public long highestDelivered() {
        return pending.waiting() == 0 ? deliveredStream : highestDelivered;
    }

    /** Null unless it was copied for a failover, or created after one. */
    public ConsumerOrigin origin() {
        return origin;
    }

    public void origin(ConsumerOrigin next) {
        origin = next;
    }

    /** Whether a client created it on the standby of a work queue or interest stream. It neither keeps nor removes messages. */
    public boolean isMirrorReader() {
        return mirrorReader;
    }

    public void mirrorReader(boolean next) {
        mirrorReader = next;
    }

    public int id() {
        return id;
    }

    public String name() {
        return name;
    }

    public long epoch() {
        return epoch;
    }

    /** Nanoseconds since the epoch. */
    public long created() {
        return created;
    }

    public ConsumerConfig config() {
        return config;
    }

    public SubjectFilter filter() {
        return filter;
    }

    public PendingSet pending() {
        return pending;
    }

    public long startSequence() {
        return startSequence;
    }

    public long deliveredConsumer() {
        return deliveredConsumer;
    }

    /** The highest stream sequence that was delivered, passed over or skipped. */
    public long deliveredStream() {
        return deliveredStream;
    }

    /** Time of the last delivery, 0 before the first. */
    public long deliveredAt() {
        return deliveredAt;
    }

    /** Time of the last acknowledgement, 0 before the first. */
    public long ackedAt() {
        return ackedAt;
    }

    /** Pending messages delivered more than once. */
    public long redelivered() {
        return redelivered;
    }

    /** Estimated heap of the consumer. */
    public long memoryBytes() {
        long ofDeadLetters = deadLetters == null ? 0 : deadLetters.memoryBytes();
        return FIXED_BYTES
                + configBytes
                + (origin == null ? 0 : origin.memoryBytes())
                + (earlier == null ? 0 : earlier.memoryBytes())
                + progressBytes()
                + ofDeadLetters
                + (initial == null ? 0 : initial.sequences().memoryBytes());
    }

    /** The part of that which a copy does not go on sharing. */
    public long progressBytes() {
        return pending.memoryBytes() + (exhausted == null ? 0 : exhausted.memoryBytes());
    }

    /** Estimated heap of a new consumer. */
    public static long memoryBytes(String name, ConsumerConfig config) {
        return (long) FIXED_BYTES + CompactConfig.memoryBytes(name, config);
    }

    /** How far it has come, for a backup. */
    public ConsumerProgress progress() {
        List<ConsumerProgress.Pending> entries = new ArrayList<>(pending.size());
        for (PendingSet.Entry e = oldest(); e != null && redriven(e.streamSequence()) == null; e = e.next()) {
            long at = e.waiting() ? 0 : Math.max(0, e.deadline() - ackWait(e.deliveries()));
            entries.add(new ConsumerProgress.Pending(e.streamSequence(), e.reachedAt(), e.deliveries(), at));
        }
        List<Long> givenUp = givenUpFrom(0).boxed().toList();
        List<Long> first =
                initial == null ? List.of() : initial.listed().boxed().toList();
        return new ConsumerProgress(
                deliveredConsumer,
                deliveredStream,
                ackFloorConsumer(),
                ackFloorStream(),
                entries,
                givenUp,
                first,
                deadLetters == null ? List.of() : List.copyOf(deadLetters.waiting()),
                deadLetters == null ? List.of() : List.copyOf(deadLetters.redriven()));
    }

    /** Goes on where a backup was taken. */
    public void take(ConsumerProgress from) {
        deadLetters = null;
        pending.clear();
        exhausted = null;
        startAt((from.deliveredConsumer() == 0 ? from.deliveredStream() : from.floorStream()) + 1);
        deliveredConsumer = from.deliveredConsumer();
        deliveredStream = from.deliveredStream();
        initial = InitialSequences.of(from.initial().stream().mapToLong(Long::longValue));
        from.exhausted().forEach(this::addExhausted);
        redelivered = 0;
        for (ConsumerProgress.Pending p : from.pending()) {
            long previous = pending.isEmpty() ? from.floorStream() : p.sequence() - 1;
            long deadline = p.deliveredAt() + ackWait(p.deliveries());
            pending.add(p.sequence(), p.consumerSequence(), previous, p.deliveries(), deadline);
            redelivered += p.deliveries() > 1 ? 1 : 0;
        }
        highestDelivered = deliveredStream;
        from.redriven().forEach(this::addRedriven);
        from.dead().forEach(letter -> giveUp(letter.sequence(), letter.reason(), letter.detail()));
        keptConsumer = -1;
        boolean follows = ackFloorConsumer() == from.floorConsumer() && ackFloorStream() == from.floorStream();
        if (!follows) {
            keptConsumer = from.floorConsumer();
            keptStream = from.floorStream();
        }
    }

    /** An independent copy. It shares the pages of the tables until they change. */
    public ConsumerState copy() {
        return new ConsumerState(this);
    }

    void encode(ByteWriter out, PendingSet listed) {
        out.varint(id).text(name).varint(created).block(JetStreamJson.write(config));
        encodeProgress(out, listed);
    }

    void encodeProgress(ByteWriter out, PendingSet listed) {
        boolean extended = pending.waiting() > 0 || deadLetters != null;
        out.varint(startSequence).varint(deliveredConsumer).varint(deliveredStream);
        out.varint(deliveredAt).varint(ackedAt).varint(redelivered);
        out.varint(epoch
                | (extended ? EXTENDED : 0)
                | (origin == null ? 0 : HAS_ORIGIN)
                | (earlier == null ? 0 : LOOKS_BACK)
                | (mirrorReader ? MIRROR_READER : 0));
        out.varint(keptConsumer + 1).varint(keptStream);
        InitialSequences.encode(initial, out);
        out.varint(givenUpCount());
        if (exhausted != null) {
            givenUpFrom(0).forEach(out::varint);
        }
        listed.encode(out);
        if (extended) {
            out.varint(highestDelivered()).bool(deadLetters != null);
            if (deadLetters != null) {
                deadLetters.encode(out);
            }
        }
        if (origin != null) {
            origin.write(out);
        }
        if (earlier != null) {
            earlier.write(out);
        }
    }

    static ConsumerState decode(ByteReader in) {
        int id = (int) in.varint();
        String name = in.text();
        long created = in.varint();
        ConsumerState state =
                new ConsumerState(id, name, created, JetStreamJson.readOwn(in.block(), ConsumerConfig.class));
        state.decodeProgress(in);
        return state;
    }

    private void decodeProgress(ByteReader in) {
        startSequence = in.varint();
        deliveredConsumer = in.varint();
        deliveredStream = in.varint();
        deliveredAt = in.varint();
        ackedAt = in.varint();
        redelivered = in.varint();
        long flagged = in.varint();
        epoch = flagged & ~(EXTENDED | HAS_ORIGIN | MIRROR_READER | LOOKS_BACK);
        mirrorReader = (flagged & MIRROR_READER) != 0;
        keptConsumer = in.varint() - 1;
        keptStream = in.varint();
        initial = InitialSequences.decode(in);
        for (long left = in.varint(); left > 0; left--) {
            addExhausted(in.varint());
        }
        pending.decode(in);
        if ((flagged & EXTENDED) != 0) {
            highestDelivered = in.varint();
            deadLetters = in.bool() ? DeadLetterState.decode(in) : null;
        }
        origin = (flagged & HAS_ORIGIN) == 0 ? null : ConsumerOrigin.read(in);
        earlier = (flagged & LOOKS_BACK) == 0 ? null : EarlierJobs.read(in);
    }
}
