package io.penstock.localstack.drill;

import java.time.Duration;
import java.util.BitSet;
import java.util.EnumMap;
import java.util.HashSet;
import java.util.Map;
import java.util.Set;

/** Records what happens to each message. Messages are numbered from 0. Any thread may call it. */
final class Tally {
    /** A fault lasts until the next one, so it includes the return of the nodes. */
    enum Fault {
        NONE,
        ZONE,
        PAUSE,
        QUORUM
    }

    private record Ack(int message, long sequence) {}

    private final Set<Ack> acks = new HashSet<>();
    private final BitSet acknowledged = new BitSet();
    private final BitSet consumed = new BitSet();
    private final BitSet redelivered = new BitSet();
    private final BitSet sentWithoutQuorum = new BitSet();
    private final BitSet acknowledgedWithoutQuorum = new BitSet();
    private final BitSet failed = new BitSet();
    private final Map<Fault, Integer> errors = new EnumMap<>(Fault.class);
    private final Gaps ackGaps;
    private final Gaps deliveryGaps;
    private Fault fault = Fault.NONE;
    private boolean quorum = true;
    private int sent;

    Tally(long startNanos) {
        ackGaps = new Gaps(startNanos);
        deliveryGaps = new Gaps(startNanos);
    }

    synchronized void begin(Fault next) {
        fault = next;
    }

    /** Call this once the majority has exited. A message sent before that may rightly be acknowledged later. */
    synchronized void quorumLost() {
        quorum = false;
    }

    /** Call this before the nodes start again. */
    synchronized void quorumReturning() {
        quorum = true;
    }

    synchronized int nextMessage() {
        sentWithoutQuorum.set(sent, !quorum);
        return sent++;
    }

    synchronized void onAck(int message, long sequence, long nanos) {
        acks.add(new Ack(message, sequence));
        if (!quorum && sentWithoutQuorum.get(message)) {
            acknowledgedWithoutQuorum.set(message);
        }
        if (!acknowledged.get(message)) {
            acknowledged.set(message);
            ackGaps.end(fault, nanos);
        }
    }

    /** A publish was refused or timed out. Each message counts once. */
    synchronized void onError(int message) {
        if (!failed.get(message)) {
            failed.set(message);
            errors.merge(fault, 1, Integer::sum);
        }
    }

    synchronized void onDelivery(int message, long nanos) {
        if (consumed.get(message)) {
            redelivered.set(message);
        } else {
            consumed.set(message);
            deliveryGaps.end(fault, nanos);
        }
    }

    synchronized int sent() {
        return sent;
    }

    synchronized int acknowledged() {
        return acknowledged.cardinality();
    }

    synchronized boolean isAcknowledged(int message) {
        return acknowledged.get(message);
    }

    /** Whether this message or a later one was acknowledged, and one was consumed. */
    synchronized boolean flowsFrom(int message) {
        return acknowledged.length() > message && consumed.length() > message;
    }

    synchronized boolean settled() {
        return acknowledged.cardinality() == sent && consumed.cardinality() == sent;
    }

    /** Compares the acknowledgements with the deliveries, and with the stream's messages by sequence. */
    synchronized Report report(Map<Long, Integer> stored) {
        BitSet lost = new BitSet();
        for (Ack ack : acks) {
            if (stored.getOrDefault(ack.sequence(), -1) != ack.message() || !consumed.get(ack.message())) {
                lost.set(ack.message());
            }
        }
        return new Report(
                sent,
                acknowledged(),
                lost.stream().boxed().toList(),
                stored.size() - Set.copyOf(stored.values()).size(),
                redelivered.cardinality(),
                sentWithoutQuorum.cardinality(),
                acknowledgedWithoutQuorum.cardinality(),
                effect(Fault.ZONE),
                effect(Fault.PAUSE),
                effect(Fault.QUORUM));
    }

    private Report.Effect effect(Fault during) {
        return new Report.Effect(errors.getOrDefault(during, 0), ackGaps.longest(during), deliveryGaps.longest(during));
    }

    /** The longest time between two events, by the fault during which it ended. */
    private static final class Gaps {
        private final Map<Fault, Long> longestNanos = new EnumMap<>(Fault.class);
        private long lastNanos;

        Gaps(long startNanos) {
            lastNanos = startNanos;
        }

        void end(Fault fault, long nanos) {
            longestNanos.merge(fault, nanos - lastNanos, Math::max);
            lastNanos = nanos;
        }

        Duration longest(Fault fault) {
            return Duration.ofNanos(longestNanos.getOrDefault(fault, 0L));
        }
    }
}
