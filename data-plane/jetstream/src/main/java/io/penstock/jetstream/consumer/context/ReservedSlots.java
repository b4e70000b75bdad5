package io.penstock.jetstream.consumer.context;

import io.penstock.consensus.GroupLoop;
import io.penstock.jetstream.state.StreamMachine;
import io.penstock.jetstream.state.consumer.ConsumerRules;
import io.penstock.protocol.jetstream.ConsumerConfig;
import io.penstock.protocol.jetstream.DeliverPolicy;

/**
 * Passes the slots of one stream's removed watchers to their replacements, ahead of other new consumers. A slot is one
 * unit of a consumer limit. Slots are reserved only while replacements ask for them. Owned by the loop.
 */
public final class ReservedSlots {
    /** Reservations end so long after the last replacement was refused or took a slot. */
    private static final long RESERVED_NANOS = 3_000_000_000L;

    /** A client asks for the replacement within this time after the old consumer has lost its subscriber. */
    private static final long REPLACED_WITHIN_NANOS = 5_000_000_000L;

    private final GroupLoop loop;
    private final StreamMachine machine;

    private long unsubscribedAt = Long.MIN_VALUE;
    private long reservedUntil = Long.MIN_VALUE;
    private int waiting;
    private int unclaimed;
    private int claimed;

    /** How many consumers the stream had when the first replacement began to wait. */
    private int consumersBefore;

    public ReservedSlots(GroupLoop loop, StreamMachine machine) {
        this.loop = loop;
        this.machine = machine;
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

    /** Whether a resuming watcher that was asked for at this time may replace another, or must be a new one. */
    public boolean mayReplace(long heard) {
        return unsubscribedAt >= heard - REPLACED_WITHIN_NANOS;
    }

    /** A resuming watcher waits for a slot until {@link #endWait}. */
    public void beginWait() {
        if (waiting++ == 0 && !isReserving()) {
            consumersBefore = machine.consumerTable().counted(machine.config(), _ -> true);
        }
    }

    public void endWait() {
        waiting--;
    }

    /** Begins to reserve slots, or goes on for longer. */
    public void extend() {
        unclaimed = isReserving() ? unclaimed : 0;
        reservedUntil = loop.steady() + RESERVED_NANOS;
    }

    private boolean isReserving() {
        return loop.steady() < reservedUntil;
    }

    /** A consumer was deleted or has expired. Its replacement may still be in the account's queue. */
    public void removed(ConsumerConfig config) {
        unsubscribed(config);
        if (isWatcher(config) && (waiting > 0 || isReserving())) {
            if (!isReserving()) {
                extend();
            }
            unclaimed++;
        }
    }

    /** Most evicted consumers have no replacement, so they reserve no more slots than are waited for. */
    public void evicted(ConsumerConfig config) {
        if (count() - claimed < waiting) {
            removed(config);
        }
    }

    /** Takes a slot for a resuming watcher, if there is one. The slot counts until {@link #release}. */
    public boolean claim(ConsumerConfig config) {
        if (count() == claimed || !resumes(config)) {
            return false;
        }
        extend();
        unclaimed--;
        claimed++;
        return true;
    }

    public void release() {
        claimed--;
    }

    /** The stream's limit for a claimed slot: a stream above a lowered limit keeps its number of consumers. */
    public int limit(int configured) {
        return configured > 0 ? Math.max(configured, consumersBefore) : configured;
    }

    public int count() {
        return claimed + (isReserving() ? unclaimed : 0);
    }
}
