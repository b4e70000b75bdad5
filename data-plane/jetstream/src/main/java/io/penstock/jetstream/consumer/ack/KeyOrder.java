package io.penstock.jetstream.consumer.ack;

import io.penstock.jetstream.consumer.context.Allowance;
import io.penstock.jetstream.consumer.context.ConsumerContext;
import io.penstock.jetstream.consumer.context.ProgressWriter;
import io.penstock.jetstream.state.consumer.ConsumerFeatures;
import io.penstock.jetstream.state.consumer.ConsumerState;
import io.penstock.jetstream.state.consumer.PendingSet;
import io.penstock.jetstream.state.consumer.RedrivenMessage;
import java.util.HashMap;
import java.util.Map;
import java.util.TreeSet;
import java.util.function.LongConsumer;
import java.util.function.Predicate;
import org.agrona.collections.Long2ObjectHashMap;

/**
 * Decides when the waiting messages of one consumer may go. With a key token, each key has one message in flight and the others
 * follow in order. Without one, only redriven messages are waiting, and they may go at once. The keys are not part of the
 * replicated state: a new leader reads them from the subjects of the pending messages. Owned by the loop.
 */
public final class KeyOrder {
    /** A consumer passes over at most so many messages whose keys are taken. Then it waits. */
    public static final int MOST_WAITING = 16_384;

    private static final int MESSAGE_BYTES = 72;
    private static final int KEY_BYTES = 270;

    /** What looking up a subject counts for in an {@link Allowance}. */
    private static final int LOOKUP_UNITS = 2;

    /** The pending messages of one key. */
    private static final class Lane {
        private final String key;
        private final TreeSet<Long> waiting = new TreeSet<>();
        /** Messages that wait for a redelivery. There are several only if they went out before the key token was set. */
        private final TreeSet<Long> returned = new TreeSet<>();

        private int inFlight;

        Lane(String key) {
            this.key = key;
        }
    }

    private final ConsumerContext context;
    private final ProgressWriter progress;
    private final ConsumerFeatures features;
    private final Predicate<PendingSet.Entry> isReturned;
    private final LongConsumer unblocked;
    private final Map<String, Lane> lanes = new HashMap<>();
    private final Long2ObjectHashMap<Lane> laneOf = new Long2ObjectHashMap<>();

    /** The first waiting message of each key that has none in flight. */
    private final TreeSet<Long> ready = new TreeSet<>();

    /** The pending messages below this sequence are known here. */
    private long knownBelow = 1;

    /** The same for the keys of redriven messages. */
    private long redrivenKnownBelow = RedrivenMessage.FIRST_KEY;

    private long keyBytes;

    /**
     * @param isReturned whether a message was naked or has timed out
     * @param unblocked hears of such a message when it is the next of its key
     */
    KeyOrder(
            ConsumerContext context,
            ProgressWriter progress,
            Predicate<PendingSet.Entry> isReturned,
            LongConsumer unblocked) {
        this.isReturned = isReturned;
        this.unblocked = unblocked;
        this.context = context;
        this.progress = progress;
        this.features = progress.features();
    }

    /** Reads the keys of pending messages that are not known yet; answers whether the allowance sufficed. */
    public boolean catchUp(Allowance allowance) {
        ConsumerState live = progress.live();
        while (allowance.remains()) {
            PendingSet.Entry entry = live.pending().from(knownBelow);
            if (entry != null && entry.streamSequence() <= live.deliveredStream()) {
                knownBelow = entry.streamSequence() + 1;
            } else {
                entry = live.pending().from(Math.max(redrivenKnownBelow, live.deliveredStream() + 1));
                if (entry == null) {
                    return true;
                }
                redrivenKnownBelow = entry.streamSequence() + 1;
            }
            if (entry.waiting() && isFilteredOut(entry.streamSequence())) {
                // An ack would remove it from a work queue.
                progress.exhaust(entry.streamSequence());
            } else if (!entry.dead()) {
                add(entry.streamSequence(), subjectOf(entry.streamSequence()), entry.waiting());
                if (isReturned.test(entry)) {
                    returned(entry.streamSequence());
                }
            }
            allowance.spend(LOOKUP_UNITS);
        }
        return false;
    }

    private boolean isFilteredOut(long sequence) {
        ConsumerState live = progress.live();
        if (live.filter().isAll() || live.redriven(sequence) != null) {
            return false;
        }
        String subject = context.store().subjectOf(sequence);
        return subject != null && !live.filter().matches(subject);
    }

    private String subjectOf(long sequence) {
        if (features.keyToken() == 0) {
            return "";
        }
        RedrivenMessage redriven = progress.live().redriven(sequence);
        String subject = redriven == null ? context.store().subjectOf(sequence) : redriven.subject();
        return subject == null ? "" : subject;
    }

    /** Whether a new message on this subject has to wait. */
    public boolean isTaken(String subject) {
        return features.keyToken() > 0 && lanes.containsKey(features.keyOf(subject));
    }

    /** A new message was delivered or passed over. */
    void reached(long sequence, String subject, boolean waiting) {
        add(sequence, subject, waiting);
        knownBelow = sequence + 1;
    }

    /** A message below the consumer's position has become a waiting one. */
    public void inserted(long sequence) {
        if (sequence < knownBelow) {
            add(sequence, subjectOf(sequence), true);
        }
    }

    private void add(long sequence, String subject, boolean waiting) {
        if (features.keyToken() == 0) {
            if (waiting) {
                ready.add(sequence);
            }
            return;
        }
        Lane lane = lanes.computeIfAbsent(features.keyOf(subject), key -> {
            keyBytes += KEY_BYTES + key.length();
            return new Lane(key);
        });
        laneOf.put(sequence, lane);
        withdraw(lane);
        if (waiting) {
            lane.waiting.add(sequence);
        } else {
            lane.inFlight++;
        }
        offer(lane);
    }

    /** The waiting message that is to go next; 0 when none may. */
    public long nextReady() {
        return ready.isEmpty() ? 0 : ready.first();
    }

    /** A delivered message was naked or has timed out. */
    void returned(long sequence) {
        Lane lane = laneOf.get(sequence);
        if (lane != null && lane.returned.add(sequence)) {
            lane.inFlight--;
            offer(lane);
        }
    }

    /** Whether a returned message is the next of its key, and no worker has another one. */
    public boolean mayRedeliver(long sequence) {
        Lane lane = laneOf.get(sequence);
        return lane == null || (lane.inFlight == 0 && lane.returned.lower(sequence) == null);
    }

    /** A waiting or returned message went out. */
    void delivered(long sequence) {
        ready.remove(sequence);
        Lane lane = laneOf.get(sequence);
        if (lane != null) {
            lane.waiting.remove(sequence);
            lane.returned.remove(sequence);
            lane.inFlight++;
        }
    }

    /** A message was acknowledged, given up or removed. */
    void finished(long sequence) {
        ready.remove(sequence);
        Lane lane = laneOf.remove(sequence);
        if (lane == null) {
            return;
        }
        if (!lane.waiting.remove(sequence) && !lane.returned.remove(sequence)) {
            lane.inFlight--;
        }
        if (lane.inFlight == 0 && lane.waiting.isEmpty() && lane.returned.isEmpty()) {
            lanes.remove(lane.key);
            keyBytes -= KEY_BYTES + lane.key.length();
        }
        offer(lane);
    }

    private void offer(Lane lane) {
        if (lane.inFlight == 0 && !lane.returned.isEmpty()) {
            unblocked.accept(lane.returned.first());
        } else if (lane.inFlight == 0 && !lane.waiting.isEmpty()) {
            ready.add(lane.waiting.first());
        }
    }

    private void withdraw(Lane lane) {
        if (!lane.waiting.isEmpty()) {
            ready.remove(lane.waiting.first());
        }
    }

    /** Whether a message waits for an earlier one of its key. */
    public boolean isBlocked(long sequence) {
        return laneOf.containsKey(sequence) && !ready.contains(sequence);
    }

    public int keyToken() {
        return features.keyToken();
    }

    long memoryBytes() {
        return keyBytes + (long) MESSAGE_BYTES * (laneOf.size() + ready.size());
    }
}
