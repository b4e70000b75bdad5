package io.penstock.jetstream.consumer.delivery;

import io.penstock.jetstream.consumer.context.Allowance;
import io.penstock.jetstream.state.StreamMachine;
import io.penstock.jetstream.state.consumer.ConsumerState;
import io.penstock.protocol.SubjectFilter;
import io.penstock.storage.MessageView;
import io.penstock.storage.StreamStore;

/**
 * How many messages match a consumer and are not delivered yet, without its {@link HiddenSchedules} and {@link FinishedAhead}.
 * Counted in slices when somebody asks, and kept up to date
 * until something happens after which it has to be counted again. Nothing is delivered while a count is under way. Owned
 * by the loop.
 */
public final class PendingCount {
    private static final long NOT_BEGUN = -1;
    private static final long COMPLETE = Long.MAX_VALUE;

    private final StreamStore store;
    private final HiddenSchedules hidden;
    private final FinishedAhead finished;
    private long count;

    /** {@link #count} covers the messages up to this sequence. */
    private long countedTo = NOT_BEGUN;

    /** Whether the subject index alone could not tell the count. */
    private boolean scanning;

    PendingCount(StreamMachine stream) {
        this.store = stream.store();
        this.hidden = new HiddenSchedules(stream);
        this.finished = new FinishedAhead(stream);
    }

    /** Whether a removal of this message changes the count so far. */
    public boolean covers(long sequence) {
        return sequence <= countedTo;
    }

    /** It has to be counted again. */
    public void forget() {
        countedTo = NOT_BEGUN;
        hidden.forget();
        finished.forget();
    }

    /** A message that matches was stored. */
    public void stored(ConsumerState consumer, long sequence) {
        if (covers(sequence) && sequence >= consumer.nextSequence()) {
            count++;
        }
        hidden.changed(consumer, sequence, 1);
    }

    /** A message that is still held is about to be a schedule no more. */
    public void unscheduling(ConsumerState consumer, long sequence) {
        hidden.changed(consumer, sequence, -1);
    }

    /** Whether the consumer's next message is a schedule to pass over, which then counts no more. */
    boolean passesOver(ConsumerState consumer, MessageView message) {
        boolean passes = hidden.passesOver(consumer, message);
        if (passes) {
            delivered();
        }
        return passes;
    }

    /** Whether a message that the consumer has reached is a schedule that it never gets. */
    boolean isSchedule(ConsumerState consumer, MessageView message) {
        return hidden.isHidden(consumer, message);
    }

    /** Whether a message that matches is a schedule or a finished job, which the consumer never gets. */
    boolean hides(ConsumerState consumer, long sequence) {
        return hidden.hides(consumer, sequence) || isFinished(consumer, sequence);
    }

    /** Whether a work queue holds this job only for a mirror or source. */
    boolean isFinished(ConsumerState consumer, long sequence) {
        return finished.hides(consumer, sequence);
    }

    /** The consumer has passed over such a job. */
    void passedFinished(ConsumerState consumer, long sequence) {
        finished.left(consumer, sequence);
        delivered();
    }

    /** A message that was not delivered is gone; {@code subject} is null when nobody knows it. */
    public void removed(ConsumerState consumer, long sequence, String subject) {
        boolean matches = consumer.filter().isAll()
                || (subject != null && consumer.filter().matches(subject));
        // With last_per_subject, a message that is not the last of its subject was never counted.
        if (covers(sequence) && matches && consumer.needs(sequence)) {
            finished.left(consumer, sequence);
            count--;
        }
    }

    /** A message that matches was delivered for the first time. */
    void delivered() {
        if (count > 0) {
            count--;
        }
    }

    /** Counts on as far as the allowance goes; answers whether the count is complete. */
    public boolean advance(ConsumerState consumer, Allowance allowance) {
        if (countedTo == NOT_BEGUN) {
            count = 0;
            scanning = false;
            countedTo = consumer.deliveredStream();
        }
        while (countedTo != COMPLETE && allowance.remains()) {
            long initial = consumer.initialAfter(countedTo);
            if (initial > 0) {
                count += store.nextSequence(SubjectFilter.ALL, initial, initial) == 0 ? 0 : 1;
                countedTo = initial;
                allowance.spend(1);
            } else {
                countSlice(consumer.filter(), Math.max(countedTo + 1, consumer.nextSequence()), allowance);
            }
        }
        return countedTo == COMPLETE
                && hidden.advance(consumer, allowance)
                && finished.advance(consumer, count, allowance);
    }

    private void countSlice(SubjectFilter filter, long from, Allowance allowance) {
        boolean oneSubject = Scans.isOneSubject(filter);
        boolean longScan = !scanning && store.state().lastSequence() - from >= allowance.scannable();
        long known = filter.isAll() || oneSubject || longScan ? store.pendingWithoutScan(filter, from) : -1;
        if (known >= 0) {
            allowance.scanned(filter.isAll() || oneSubject ? 0 : allowance.scannable());
            count += known;
            countedTo = COMPLETE;
            return;
        }
        scanning = true;
        long start = oneSubject ? Math.max(from, store.nextSequence(filter, from)) : from;
        long to = Scans.scanEnd(store, filter, start, allowance);
        count += store.pending(filter, start, to, false);
        countedTo = to;
    }

    /** The count, or 0 while it is not complete. */
    long ifKnown() {
        return isComplete() ? Math.max(0, count - hidden.count() - finished.count()) : 0;
    }

    private boolean isComplete() {
        return countedTo == COMPLETE && hidden.isComplete() && finished.isComplete();
    }

    /** The count, which is completed now if need be. */
    public long of(ConsumerState consumer) {
        if (!isComplete()) {
            advance(consumer, new Allowance(Long.MAX_VALUE));
        }
        return ifKnown();
    }
}
