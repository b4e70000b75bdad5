package io.penstock.jetstream.consumer.delivery;

import io.penstock.jetstream.consumer.context.Allowance;
import io.penstock.jetstream.state.StreamMachine;
import io.penstock.jetstream.state.consumer.ConsumerRules;
import io.penstock.jetstream.state.consumer.ConsumerState;
import io.penstock.jetstream.state.feature.FinishedJobs;

/**
 * Counts the {@link FinishedJobs} that one consumer has yet to pass over. A job that its former consumer finishes after the count
 * is missing from it. Owned by the loop.
 */
final class FinishedAhead {
    private static final long NOT_BEGUN = -1;
    private static final long COMPLETE = Long.MAX_VALUE;

    private final StreamMachine stream;
    private long countedTo = NOT_BEGUN;
    private long count;

    FinishedAhead(StreamMachine stream) {
        this.stream = stream;
    }

    boolean hides(ConsumerState consumer, long sequence) {
        return stream.features().finishedJobs().contains(sequence) && ConsumerRules.runsJobs(consumer);
    }

    void forget() {
        countedTo = NOT_BEGUN;
    }

    boolean isComplete() {
        return countedTo == COMPLETE;
    }

    long count() {
        return count;
    }

    /**
     * Counts on as far as the allowance goes; returns whether the count is complete.
     *
     * @param matches how many stored messages lie ahead of the consumer
     */
    boolean advance(ConsumerState consumer, long matches, Allowance allowance) {
        FinishedJobs jobs = stream.features().finishedJobs();
        if (countedTo == NOT_BEGUN) {
            count = 0;
            boolean any = matches > 0 && jobs.exists() && ConsumerRules.runsJobs(consumer);
            countedTo = any ? consumer.deliveredStream() : COMPLETE;
        }
        while (countedTo != COMPLETE && allowance.remains()) {
            long sequence = jobs.after(countedTo);
            countedTo = sequence == 0 ? COMPLETE : sequence;
            if (sequence > 0
                    && consumer.needs(sequence)
                    && stream.store().nextSequence(consumer.filter(), sequence, sequence) != 0) {
                count++;
            }
            allowance.spend(1);
        }
        return isComplete();
    }

    /** A message that matches is ahead of the consumer no more. */
    void left(ConsumerState consumer, long sequence) {
        if (count > 0 && sequence <= countedTo && hides(consumer, sequence)) {
            count--;
        }
    }
}
