package io.penstock.jetstream.consumer.context;

import io.penstock.consensus.link.ClusterFeature;
import io.penstock.jetstream.state.ApplyResult;
import io.penstock.jetstream.state.RecordType;
import io.penstock.jetstream.state.StreamMachine;
import io.penstock.jetstream.state.consumer.ConsumerFeatures;
import io.penstock.jetstream.state.consumer.ConsumerOps;
import io.penstock.jetstream.state.consumer.ConsumerProgress;
import io.penstock.jetstream.state.consumer.ConsumerRules;
import io.penstock.jetstream.state.consumer.ConsumerState;
import io.penstock.jetstream.state.consumer.DeadLetter;
import io.penstock.jetstream.state.consumer.DeadLetterOps;
import io.penstock.jetstream.state.consumer.PendingSet;
import io.penstock.jetstream.state.header.Headers;
import io.penstock.protocol.SubjectFilter;
import io.penstock.protocol.binary.ByteReader;
import io.penstock.protocol.binary.ByteWriter;
import io.penstock.protocol.jetstream.RetentionPolicy;
import java.util.ArrayList;
import java.util.List;
import java.util.SplittableRandom;
import java.util.stream.LongStream;

/**
 * The leader's copy of a consumer's state, which runs ahead of the log. Each change of the copy is also written as one of
 * the {@link ConsumerOps} that the log carries later. Owned by the loop.
 */
public final class ProgressWriter {
    /** This much progress goes into the log without waiting for more. */
    private static final long URGENT_BYTES = 8 << 10;

    /** The same for an ordered consumer: about 32,000 deliveries. */
    private static final long URGENT_ORDERED_BYTES = 64 << 10;

    private final ConsumerContext context;
    private final ConsumerOps ops = new ConsumerOps();

    /** Whether the log keeps the progress; that of a consumer in memory is only here. */
    private boolean tracked;

    private ConsumerState live;

    /** What runs once the progress of now is in the log. */
    private List<Runnable> waiting = new ArrayList<>(0);

    public ProgressWriter(ConsumerContext context, ConsumerState committed) {
        this.context = context;
        this.tracked = context.machine().tracks(committed);
        reset(committed);
    }

    /**
     * Goes on from the log's state. The copy's deadlines are by this node's steady clock: a wall clock set wrong for a
     * moment must not hold up redeliveries once it is right again.
     */
    public void reset(ConsumerState committed) {
        live = committed.copy();
        // The log's time may have gone back since the last delivery.
        long logTime = Math.max(context.group().logTime(), committed.deliveredAt());
        live.pending().shiftDeadlines(context.loop().steady() - logTime);
        ops.clear();
    }

    /** Writes the progress that only this copy has, and all progress from now on. */
    public void track() {
        if (tracked) {
            return;
        }
        tracked = true;
        ConsumerState committed = context.machine().consumer(live.name());
        ConsumerProgress logged = committed.progress();
        ConsumerProgress present = live.progress();
        // The log has unfinished messages only if it kept the progress at an earlier time.
        unfinished(logged).filter(sequence -> !live.needs(sequence)).forEach(ops::ack);
        long reached = committed.deliveredStream();
        for (long sequence : unfinished(present).toArray()) {
            PendingSet.Entry entry = live.pending().get(sequence);
            PendingSet.Entry inLog = committed.pending().get(sequence);
            boolean waits = entry != null && entry.waiting();
            if (sequence > reached) {
                if (waits) {
                    ops.passOver(sequence - reached);
                } else {
                    ops.deliver(sequence - reached);
                }
                reached = sequence;
            } else if (!waits && inLog != null && inLog.waiting()) {
                ops.deliverWaiting(sequence);
            }
            if (entry == null) {
                ops.exhaust(sequence);
            }
        }
        ops.skip(live.deliveredStream() - reached);
        written();
    }

    private static LongStream unfinished(ConsumerProgress progress) {
        return LongStream.concat(
                        progress.pending().stream().mapToLong(ConsumerProgress.Pending::sequence),
                        progress.exhausted().stream().mapToLong(Long::longValue))
                .sorted();
    }

    public ConsumerState live() {
        return live;
    }

    /** Notes a first delivery; answers its deadline. */
    public long deliver(long sequence, long steady) {
        long deadline = steady + live.ackWait(1);
        ops.deliver(sequence - live.deliveredStream());
        live.deliver(sequence, context.loop().now(), deadline);
        written();
        return deadline;
    }

    public void passOver(long sequence) {
        ops.passOver(sequence - live.deliveredStream());
        live.passOver(sequence);
        written();
    }

    /** See {@link ConsumerState#takeEarlierJob}. */
    public void takeEarlierJob(long tag, long sequence) {
        live.takeEarlierJob(sequence, true);
        ops.earlierJob(tag, sequence);
        written();
    }

    /** Notes the first delivery of a waiting message; answers its deadline. */
    public long deliverWaiting(long sequence, long steady) {
        long deadline = steady + live.ackWait(1);
        live.deliverWaiting(sequence, context.loop().now(), deadline);
        ops.deliverWaiting(sequence);
        written();
        return deadline;
    }

    /** Applies and writes one of the {@link DeadLetterOps}. */
    public void write(byte[] operation) {
        ByteReader in = new ByteReader(operation);
        DeadLetterOps.apply(live, in.u8(), in, _ -> {});
        ops.add(operation);
        written();
    }

    /**
     * Makes a pending message a waiting dead letter. An earlier leader's producer id is not used for it: if the disks were
     * rolled back, the dead-letter stream may know its number already, and would drop it as a repeat.
     */
    public void giveUp(long sequence, DeadLetter.Reason reason, String detail) {
        long producer = live.deadLetters() == null ? 0 : live.deadLetters().producer();
        if (producer != 0 && producer != ownProducer()) {
            write(DeadLetterOps.renewProducer());
        }
        write(DeadLetterOps.giveUp(sequence, reason, detail));
    }

    /** The producer id of the consumer's dead letters under this leader. Never 0. */
    public long ownProducer() {
        return LongStream.of(
                                context.group().leaderSince(),
                                context.streamName().hashCode(),
                                context.machine().created(),
                                live.id(),
                                live.created())
                        .reduce(0, (hash, part) -> new SplittableRandom(hash ^ part).nextLong())
                | 1;
    }

    /** Whether the message with this key of the pending set can still be read. */
    public boolean exists(long sequence) {
        return live.redriven(sequence) != null
                || context.store().nextSequence(SubjectFilter.ALL, sequence, sequence) != 0;
    }

    public ConsumerFeatures features() {
        return live.features();
    }

    /** A number that changes when the consumer is reset or created again. */
    public long generation() {
        return live.created() + live.epoch();
    }

    /** Whether deliveries of this generation still count. A failover copy also has those of its origin. */
    public boolean isCurrent(long generation) {
        long epoch = generation - live.created();
        boolean copied = live.origin() != null && !live.origin().identity().isEmpty();
        return epoch == live.epoch() || (copied && (epoch < 0 || epoch > live.epoch()));
    }

    /** Notes another delivery; answers its deadline. */
    public long redeliver(PendingSet.Entry entry, long steady) {
        long deadline = steady + live.ackWait(entry.deliveries() + 1);
        live.redeliver(entry.streamSequence(), context.loop().now(), deadline);
        ops.redeliver(entry.streamSequence());
        written();
        return deadline;
    }

    /** Answers whether the message was waiting for it. */
    public boolean ack(long sequence) {
        if (!live.ack(sequence, context.loop().now())) {
            return false;
        }
        ops.ack(sequence);
        written();
        return true;
    }

    public void ackAll(long sequence) {
        live.ackAll(sequence, context.loop().now(), _ -> {});
        ops.ackAll(sequence);
        written();
    }

    public void exhaust(long sequence) {
        live.exhaust(sequence);
        ops.exhaust(sequence);
        written();
    }

    /** Puts off a redelivery; answers the new deadline. */
    public long defer(long sequence, long nanos) {
        long deadline = context.loop().steady() + nanos;
        live.defer(sequence, deadline);
        ops.defer(sequence, nanos);
        written();
        return deadline;
    }

    /** Tells the log alone that a message was put off by a nak, so that a new leader does not count it as running. */
    public void naked(long sequence) {
        if (features().keyToken() > 0
                && context.group().supports(ClusterFeature.SAFE_DEFAULTS)
                && !context.account().spansOlderRegion()) {
            ops.naked(sequence);
            written();
        }
    }

    /** Tells the log alone that a message is due, so that a new leader knows. */
    public void due(long sequence) {
        ops.defer(sequence, 0);
        written();
    }

    public void skipTo(long sequence) {
        ops.skip(sequence - live.deliveredStream());
        live.skipTo(sequence);
        written();
    }

    private void written() {
        if (tracked) {
            context.shared().progress().of(this, ops.length() > (isOrdered() ? URGENT_ORDERED_BYTES : URGENT_BYTES));
        } else {
            ops.clear();
        }
    }

    /** Answers an acknowledgement. The answer promises that it outlives a crash, so it waits for the log. */
    public void confirm(String reply) {
        afterLogged(() -> context.account().send(reply, null, Headers.NONE, Headers.NONE));
    }

    /** Runs an action once the progress of now is in the log, and never if it does not get there. */
    public void afterLogged(Runnable action) {
        if (tracked) {
            waiting.add(action);
            context.shared().progress().of(this, true);
        } else {
            action.run();
        }
    }

    /** What these answers would confirm did not reach the log. */
    public void dropReplies() {
        waiting.clear();
    }

    /** Puts what was gathered into the log, or into a stream that is in memory only. */
    public void log() {
        if (ops.isEmpty() && waiting.isEmpty()) {
            return;
        }
        List<Runnable> confirmed = waiting;
        waiting = new ArrayList<>(0);
        byte[] gathered = ops.take();
        ByteWriter body = new ByteWriter(gathered.length + 15);
        body.varint(live.id()).varint(live.epoch()).raw(gathered, 0, gathered.length);
        StreamMachine machine = context.machine();
        if (machine.isVolatile()) {
            machine.consumerOps(new ByteReader(body.toBytes()), context.loop().now());
            context.group().streams().storedBytes().changed(machine);
            confirmed.forEach(Runnable::run);
            return;
        }
        context.group().propose(RecordType.CONSUMER_OPS, machine.id(), body.toBytes(), result -> {
            if (!(result instanceof ApplyResult.Refused)) {
                confirmed.forEach(Runnable::run);
            }
        });
    }

    /** Whether the log has yet to apply the ack of this message, so that a work queue still holds it. */
    public boolean isLeaving(long sequence) {
        return !live.needs(sequence) && committed().pending().contains(sequence);
    }

    ConsumerState committed() {
        return context.machine().consumer(live.name());
    }

    /** Whether nothing is pending and the log's state is the same, so that the copy can be given up. */
    public boolean settled() {
        ConsumerState committed = context.machine().consumer(live.name());
        return ops.isEmpty()
                && waiting.isEmpty()
                && live.pending().isEmpty()
                && committed.pending().isEmpty()
                && committed.earlierJobs() == null
                && !live.hasDeadLetterWork()
                && !committed.hasDeadLetterWork()
                && committed.deliveredStream() == live.deliveredStream()
                && committed.deliveredConsumer() == live.deliveredConsumer();
    }

    /** Whether this is a client library's ordered consumer, on whose progress no stored message depends. */
    boolean isOrdered() {
        return live.config().memStorage()
                && ConsumerRules.isOrderedReader(live.config())
                && context.machine().config().retention() == RetentionPolicy.LIMITS;
    }

    boolean isOf(StreamMachine stream) {
        return context.machine().equals(stream);
    }
}
