package io.penstock.jetstream.consumer.ack;

import io.penstock.jetstream.consumer.context.Allowance;
import io.penstock.jetstream.consumer.context.ConsumerContext;
import io.penstock.jetstream.consumer.context.ProgressWriter;
import io.penstock.jetstream.state.consumer.ConsumerFeatures;
import io.penstock.jetstream.state.consumer.ConsumerState;
import io.penstock.jetstream.state.consumer.PendingSet;
import io.penstock.jetstream.state.consumer.RedrivenMessage;
import io.penstock.jetstream.state.index.LongTable;
import io.penstock.protocol.Subjects;
import io.penstock.protocol.jetstream.ConsumerStatus;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Predicate;
import java.util.stream.Stream;
import org.agrona.collections.Long2ObjectHashMap;

/**
 * Decides when the waiting messages and the retries of one consumer may go. With a key token, the keys take turns, and each has
 * one message in flight, or as many as the key limit allows. Without one, only redriven messages and earlier jobs are waiting,
 * and they may go at once. The keys are not part of the replicated state: a new leader reads them from the subjects of the
 * pending messages. Owned by the loop.
 */
public final class KeyOrder {
    /** What looking up a subject counts for in an {@link Allowance}. */
    public static final int LOOKUP_UNITS = 2;

    private static final int MOST_SERVED = 1_024;
    private static final int SERVED_BYTES = 96;

    /** A lane with so many waiting messages is always considered for {@link #busiest}. */
    private static final int CROWDED = 16;

    /** So many other lanes are considered too. */
    private static final int MOST_SAMPLED = 4_096;

    private static final int KEYS_SHOWN = 5;
    private static final Comparator<Lane> BUSIEST_FIRST = Comparator.<Lane>comparingInt(lane -> -lane.waiting.size())
            .thenComparingInt(lane -> -lane.returned.size())
            .thenComparing(lane -> lane.key);

    private final ConsumerContext context;
    private final ProgressWriter progress;
    private final ConsumerFeatures features;
    private final KeyRules rules;
    private final Predicate<PendingSet.Entry> isReturned;
    private final Turns turns;
    private final Map<String, Lane> lanes = new HashMap<>();
    private final Long2ObjectHashMap<Lane> lanesById = new Long2ObjectHashMap<>();
    private final Set<Lane> crowded = new LinkedHashSet<>();

    /** Rows of a sequence and the id of its lane. */
    private final LongTable laneIds = LongTable.ofWidth(2);

    /**
     * The last keys that finished all their pending messages while the stream had more. Without them, a lone worker would
     * find the key of an import free every time, and never look behind it.
     */
    private final LinkedHashSet<String> served = new LinkedHashSet<>();

    /** The waiting messages of a consumer without a key token. */
    private final Sequences unkeyed = new Sequences();

    /** The pending messages below this sequence are known here. */
    private long knownBelow = 1;

    /** The same for the keys of redriven messages. */
    private long redrivenKnownBelow = RedrivenMessage.FIRST_KEY;

    private long lastLaneId;
    private long keyBytes;
    private int running;
    private int retrying;

    /** @param isReturned whether a message was naked or has timed out */
    KeyOrder(ConsumerContext context, ProgressWriter progress, Predicate<PendingSet.Entry> isReturned) {
        this.isReturned = isReturned;
        this.context = context;
        this.progress = progress;
        this.features = progress.features();
        this.rules = KeyRules.of(features);
        this.turns = new Turns(rules);
    }

    /** Whether the consumer still has the settings that this order was built for. */
    boolean isCurrent() {
        return rules.fit(progress.features());
    }

    public boolean hasKeys() {
        return rules.token() > 0;
    }

    /** How many of the messages with a known key are with workers. */
    public int running() {
        return running;
    }

    /** How many of them were naked or have timed out. */
    public int retrying() {
        return retrying;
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

    /** Whether the key of a new message has had its turn, so that other keys may come first. */
    public boolean hadTurn(String subject) {
        String key = features.keyOf(subject);
        return lanes.containsKey(key) || served.contains(key);
    }

    /** Whether a new message on this subject may not go now. */
    public boolean mustWait(String subject) {
        Lane lane = lanes.get(features.keyOf(subject));
        return lane != null && (lane.waiting.size() > 0 || lane.due.size() > 0 || !lane.mayStart(rules));
    }

    /** The stream has no new message, so every key has had the chance of a turn. */
    public void endRound() {
        while (!served.isEmpty()) {
            forgetServed();
        }
    }

    private void forgetServed() {
        keyBytes -= SERVED_BYTES + served.removeFirst().length();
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
        if (!hasKeys()) {
            if (waiting) {
                unkeyed.add(sequence);
            }
            return;
        }
        String key = features.keyOf(subject);
        Lane lane = lanes.get(key);
        if (lane == null) {
            lane = new Lane(++lastLaneId, key);
            lanes.put(key, lane);
            lanesById.put(lane.id, lane);
        }
        laneIds.set(laneIds.add(sequence), 1, lane.id);
        if (waiting) {
            lane.waiting.add(sequence);
        } else {
            lane.running++;
            running++;
        }
        if (lane.waiting.size() == CROWDED) {
            crowded.add(lane);
        }
        changed(lane);
    }

    private Lane laneOf(long sequence) {
        int at = laneIds.find(sequence);
        return at == LongTable.NONE ? null : lanesById.get(laneIds.get(at, 1));
    }

    /** The waiting message or retry that is to go next; 0 when none may. */
    long nextReady(boolean onlyRetries) {
        if (hasKeys()) {
            return turns.next(onlyRetries);
        }
        return onlyRetries ? 0 : unkeyed.first();
    }

    /** A delivered message was naked or has timed out. */
    void returned(long sequence) {
        Lane lane = laneOf(sequence);
        if (lane == null) {
            return;
        }
        if (!lane.returned.contains(sequence)) {
            lane.returned.add(sequence);
            lane.running--;
            running--;
            retrying++;
            changed(lane);
        } else if (!progress.live().pending().get(sequence).queued()) {
            postponed(sequence);
        }
    }

    /** Lets a returned message wait for its key's turn; answers false if it has no key. */
    boolean due(long sequence) {
        returned(sequence);
        Lane lane = laneOf(sequence);
        if (lane != null) {
            lane.due.add(sequence);
            changed(lane);
        }
        return lane != null;
    }

    /** A message that was due has to wait for something else. */
    void postponed(long sequence) {
        Lane lane = laneOf(sequence);
        lane.due.remove(sequence);
        changed(lane);
    }

    /** A waiting or returned message went out, and its key goes to the back. */
    void delivered(long sequence) {
        unkeyed.remove(sequence);
        Lane lane = laneOf(sequence);
        if (lane != null) {
            takeOut(lane, sequence);
            lane.running++;
            running++;
            turns.leave(lane);
            changed(lane);
        }
    }

    /** A message was acknowledged, given up or removed. */
    void finished(long sequence) {
        unkeyed.remove(sequence);
        Lane lane = laneOf(sequence);
        if (lane == null) {
            return;
        }
        laneIds.removeKey(sequence);
        takeOut(lane, sequence);
        changed(lane);
        if (lane.isEmpty()) {
            lanes.remove(lane.key);
            lanesById.remove(lane.id);
            keyBytes -= lane.counted;
            keyBytes += served.add(lane.key) ? SERVED_BYTES + lane.key.length() : 0;
            if (served.size() > MOST_SERVED) {
                forgetServed();
            }
        }
    }

    /** Takes a message out of whichever state it has. */
    private void takeOut(Lane lane, long sequence) {
        lane.due.remove(sequence);
        if (lane.returned.remove(sequence)) {
            retrying--;
        } else if (!lane.waiting.remove(sequence)) {
            lane.running--;
            running--;
        }
    }

    private void changed(Lane lane) {
        turns.update(lane);
        if (lane.waiting.size() == CROWDED - 1) {
            crowded.remove(lane);
        }
        long bytes = lane.memoryBytes();
        keyBytes += bytes - lane.counted;
        lane.counted = bytes;
    }

    /** Whether a waiting or queued message waits for other messages of its key. */
    public boolean isBlocked(long sequence) {
        Lane lane = laneOf(sequence);
        if (lane == null) {
            return false;
        }
        if (lane.waiting.contains(sequence)) {
            return lane.nextWaiting() != sequence || !lane.mayStart(rules);
        }
        return lane.running >= rules.mostRunning() || (rules.isStrict() && lane.returned.first() != sequence);
    }

    /** The keys with most waiting messages, then those with most retries. */
    public List<ConsumerStatus.Key> busiest() {
        List<Lane> top = new ArrayList<>();
        Stream<Lane> others = lanes.values().stream().limit(MOST_SAMPLED).filter(lane -> !crowded.contains(lane));
        Stream.concat(crowded.stream(), others)
                .filter(lane -> lane.waiting.size() > 0 || lane.returned.size() > 0)
                .forEach(lane -> {
                    if (top.size() == KEYS_SHOWN && BUSIEST_FIRST.compare(lane, top.getLast()) < 0) {
                        top.removeLast();
                    }
                    if (top.size() < KEYS_SHOWN) {
                        top.add(lane);
                        top.sort(BUSIEST_FIRST);
                    }
                });
        return top.stream()
                .map(lane -> new ConsumerStatus.Key(
                        Subjects.toUtf8(lane.key), lane.waiting.size(), lane.running, lane.returned.size()))
                .toList();
    }

    long memoryBytes() {
        return keyBytes + laneIds.memoryBytes() + unkeyed.memoryBytes();
    }
}
