package io.penstock.jetstream.consumer.ack;

import io.penstock.jetstream.account.Advisories;
import io.penstock.jetstream.consumer.context.Allowance;
import io.penstock.jetstream.consumer.context.ConsumerContext;
import io.penstock.jetstream.consumer.context.ProgressWriter;
import io.penstock.jetstream.state.consumer.PendingSet;
import io.penstock.protocol.SubjectFilter;
import io.penstock.protocol.jetstream.AckPolicy;

/**
 * What becomes of one consumer's messages after their delivery: acknowledgements, timeouts, and removal from the stream.
 * Owned by the loop.
 */
public final class AckProcessor {
    private static final String DELETED = "Unacknowledged message was deleted";

    /** What an advisory counts for in an {@link Allowance}. */
    private static final int ADVISORY_UNITS = 8;

    private final ConsumerContext context;
    private final ProgressWriter progress;
    private final Runnable wake;
    private final RedeliveryQueue redeliveries = new RedeliveryQueue();
    private final AckDeadlines deadlines;
    private final CumulativeAcks cumulative;

    /** From this sequence on, pending messages may have been purged; 0 when none may. */
    private long purgedFrom;

    /** @param wake is run when there may be something to deliver */
    public AckProcessor(ConsumerContext context, ProgressWriter progress, Runnable wake) {
        this.context = context;
        this.progress = progress;
        this.wake = wake;
        this.cumulative = new CumulativeAcks(context, progress, wake);
        this.deadlines = new AckDeadlines(context, progress, this::overdue);
    }

    public AckDeadlines deadlines() {
        return deadlines;
    }

    /** The leader's copy was replaced. */
    public void reset() {
        redeliveries.clear();
        cumulative.drop();
    }

    /** The consumer stops here. */
    public void stop() {
        cumulative.drop();
    }

    // --- acknowledgements -----------------------------------------------------------------------------------------

    /** Takes the acknowledgement of a message that was delivered. */
    public void acknowledge(AckSubject ack, AckBody body) {
        long sequence = ack.streamSequence();
        switch (body.kind()) {
            case ACK, NEXT -> ack(sequence);
            case NAK -> nak(ack, body.delayNanos());
            case PROGRESS -> inProgress(pending().get(sequence));
            case TERM -> {
                if (terminate(pending().get(sequence), body.argument())) {
                    ack(sequence); // With ack policy all, the earlier messages are done too.
                }
            }
            case UNKNOWN -> {}
        }
    }

    private void ack(long sequence) {
        AckSampler.report(context, progress.live(), sequence);
        if (progress.live().config().ackPolicy() == AckPolicy.ALL) {
            ackAll(sequence);
        } else if (progress.ack(sequence)) {
            wake.run();
        }
    }

    /** Acknowledges a message that was delivered, and all before it. */
    public void ackAll(long sequence) {
        if (sequence > 0) {
            cumulative.ack(sequence);
        }
    }

    /** Runs an action when the leader's copy has all acknowledgements so far. */
    public void afterAll(Runnable action) {
        cumulative.afterAll(action);
    }

    private void nak(AckSubject ack, long delayNanos) {
        long sequence = ack.streamSequence();
        if (!pending().contains(sequence)) {
            return;
        }
        advisories().naked(context.streamName(), name(), ack.consumerSequence(), sequence, ack.deliveries());
        if (delayNanos > 0) {
            pending().queue(sequence, false);
            deadlines.watch(progress.defer(sequence, delayNanos));
        } else {
            redeliveries.add(pending(), sequence);
            progress.due(sequence);
        }
        wake.run();
    }

    private void inProgress(PendingSet.Entry entry) {
        if (entry != null && !entry.queued()) {
            long wait = progress.live().ackWait(entry.deliveries());
            deadlines.watch(progress.defer(entry.streamSequence(), wait));
        }
    }

    /** Answers false when there is no entry. */
    private boolean terminate(PendingSet.Entry entry, String reason) {
        if (entry == null) {
            return false;
        }
        long sequence = entry.streamSequence();
        progress.ack(sequence);
        advisories()
                .terminated(
                        context.streamName(), name(), entry.consumerSequence(), sequence, entry.deliveries(), reason);
        wake.run();
        return true;
    }

    // --- redeliveries ---------------------------------------------------------------------------------------------

    private void overdue(long sequence) {
        if (cumulative.covers(sequence)) {
            return;
        }
        PendingSet.Entry entry = pending().get(sequence);
        if (progress.live().exhausts(entry.deliveries())) {
            giveUp(entry);
        } else {
            redeliveries.add(pending(), sequence);
        }
        wake.run();
    }

    private void giveUp(PendingSet.Entry entry) {
        progress.exhaust(entry.streamSequence());
        advisories().maxDeliveries(context.streamName(), name(), entry.streamSequence(), entry.deliveries());
    }

    /**
     * The next message to hand out again: pending, held, and not delivered too often. Null when there is none or the
     * allowance is used up.
     */
    public PendingSet.Entry nextRedelivery(Allowance allowance) {
        while (true) {
            PendingSet.Entry entry = redeliveries.peek(pending(), allowance);
            if (entry == null) {
                return null;
            }
            boolean exhausted = progress.live().exhausts(entry.deliveries());
            if (!exhausted && held(entry.streamSequence())) {
                return entry;
            }
            redeliveries.remove(pending(), entry);
            allowance.spend(ADVISORY_UNITS);
            if (exhausted) {
                giveUp(entry);
            } else {
                terminate(entry, "Message deleted by stream limits");
            }
        }
    }

    /** The entry that {@link #nextRedelivery} answered went out. */
    public void redelivered(PendingSet.Entry entry, long now) {
        redeliveries.remove(pending(), entry);
        deadlines.watch(progress.redeliver(entry, now));
    }

    /** A message went out for the first time. */
    public void delivered(long sequence, long now) {
        long deadline = progress.deliver(sequence, now);
        if (progress.live().config().ackPolicy() != AckPolicy.NONE) {
            deadlines.watch(deadline);
        }
    }

    // --- removed messages -----------------------------------------------------------------------------------------

    /** A message that was delivered is gone from the stream. */
    public void removed(long sequence) {
        terminate(pending().get(sequence), DELETED);
    }

    /** Any of them may be gone; {@link #dropPurged} finds out which. */
    public void purged() {
        purgedFrom = 1;
    }

    /** Ends the wait for messages that were purged, as far as the allowance goes. */
    public void dropPurged(Allowance allowance) {
        while (purgedFrom > 0 && allowance.remains()) {
            PendingSet.Entry entry = pending().from(purgedFrom);
            purgedFrom = entry == null ? 0 : entry.streamSequence() + 1;
            allowance.spend(1);
            if (entry != null && !held(entry.streamSequence())) {
                terminate(entry, DELETED);
                allowance.spend(ADVISORY_UNITS);
            }
        }
    }

    private boolean held(long sequence) {
        return context.store().nextSequence(SubjectFilter.ALL, sequence, sequence) != 0;
    }

    public long memoryBytes() {
        return redeliveries.memoryBytes();
    }

    private PendingSet pending() {
        return progress.live().pending();
    }

    private String name() {
        return progress.live().name();
    }

    private Advisories advisories() {
        return context.account().advisories();
    }
}
