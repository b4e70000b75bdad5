package io.penstock.jetstream.consumer.context;

import io.penstock.consensus.GroupLoop;
import io.penstock.jetstream.state.consumer.ConsumerRules;
import io.penstock.protocol.jetstream.ConsumerConfig;
import io.penstock.protocol.jetstream.DeliverPolicy;
import java.util.ArrayDeque;
import java.util.function.IntSupplier;

/**
 * Passes the slots of one stream's removed watchers to their replacements, ahead of other new consumers. A slot is one
 * unit of a consumer limit. Slots are reserved only while replacements ask for them. Owned by the loop.
 */
public final class ReservedSlots {
    /** A slot that nobody claims becomes free after this time. */
    private static final long SLOT_NANOS = 3_000_000_000L;

    /** Slots are reserved for this long after a refusal, because other replacements may follow in the account's queue. */
    private static final long PERIOD_NANOS = 7_000_000_000L;

    /** A client asks for the replacement within this time after the old consumer has lost its subscriber. */
    private static final long REPLACED_WITHIN_NANOS = 5_000_000_000L;

    private final GroupLoop loop;
    private final IntSupplier consumers;

    /** When each unclaimed slot becomes free, the oldest first. */
    private final ArrayDeque<Long> deadlines = new ArrayDeque<>(0);

    private long unsubscribedAt = Long.MIN_VALUE;
    private long periodEnd = Long.MIN_VALUE;
    private int waiting;
    private int claimed;

    /** The stream's consumers and unclaimed slots when a wait began. It stays fixed for {@link #PERIOD_NANOS} after a refusal. */
    private int slotsBefore;

    /** @param consumers counts the stream's consumers without the evicted ones, whose slots may be reserved already */
    public ReservedSlots(GroupLoop loop, IntSupplier consumers) {
        this.loop = loop;
        this.consumers = consumers;
    }

    /** Whether this is a watcher that goes on at a sequence, as a replacement does. */
    public static boolean resumes(ConsumerConfig config) {
        return isWatcher(config) && config.deliverPolicy() == DeliverPolicy.BY_START_SEQUENCE;
    }

    private static boolean isWatcher(ConsumerConfig config) {
        return ConsumerRules.isOrderedReader(config) && !config.deliverSubject().isEmpty();
    }

    /** A consumer has lost its subscriber, or a new leader finds it without one. */
    public void unsubscribed(ConsumerConfig config) {
        if (isWatcher(config)) {
            unsubscribedAt = loop.steady();
        }
    }

    /** Whether a request that arrived at this time may be for a replacement: a watcher lost its subscriber lately. */
    public boolean mayReplace(long heard) {
        return unsubscribedAt >= heard - REPLACED_WITHIN_NANOS;
    }

    /** A resuming watcher waits for a slot until {@link #endWait}. */
    public void beginWait() {
        waiting++;
        if (!inPeriod()) {
            slotsBefore = slots();
        }
    }

    public void endWait() {
        waiting--;
    }

    /** A limit has refused a waiting watcher. */
    public void refused() {
        if (!inPeriod()) {
            periodEnd = loop.steady() + PERIOD_NANOS;
        }
    }

    /** Reserves the slot of a deleted or expired watcher. The cap keeps short-lived key listings from piling up slots. */
    public void removed(ConsumerConfig config) {
        unsubscribed(config);
        if (isWatcher(config) && (unclaimed() < waiting || (inPeriod() && slots() < slotsBefore))) {
            deadlines.add(loop.steady() + SLOT_NANOS);
        }
    }

    /** Most evicted consumers have no replacement, so they reserve no more slots than are waited for. */
    public void evicted(ConsumerConfig config) {
        if (unclaimed() < waiting) {
            removed(config);
        }
    }

    /** Takes a slot for a resuming watcher, if there is one. The slot counts until {@link #release}. */
    public boolean claim(ConsumerConfig config) {
        if (unclaimed() == 0 || !resumes(config)) {
            return false;
        }
        deadlines.remove();
        claimed++;
        return true;
    }

    public void release() {
        claimed--;
    }

    /** The stream's limit for a claimed slot: a stream above a lowered limit keeps its number of consumers. */
    public int limit(int configured) {
        return configured > 0 ? Math.max(configured, slotsBefore) : configured;
    }

    public int count() {
        return claimed + unclaimed();
    }

    private boolean inPeriod() {
        return loop.steady() < periodEnd;
    }

    /** Leaves out the claimed slots, whose consumers may be in the table already. */
    private int slots() {
        return consumers.getAsInt() + unclaimed();
    }

    private int unclaimed() {
        while (!deadlines.isEmpty() && deadlines.element() <= loop.steady()) {
            deadlines.remove();
        }
        return deadlines.size();
    }
}
