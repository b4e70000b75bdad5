package io.penstock.jetstream.consumer.context;

import io.penstock.jetstream.state.consumer.ConsumerState;
import io.penstock.jetstream.state.consumer.PendingSet;
import java.util.ArrayList;
import java.util.List;
import java.util.function.LongPredicate;

/**
 * The consumers of one work queue whose filters changed while they had jobs out. The consumer that has taken a subject over
 * waits for such a job until its worker is done with it. Owned by the loop.
 */
public final class Handovers {
    /** @param upTo the consumer's position at the change */
    private record Former(ProgressWriter consumer, long upTo, LongPredicate isAtWork) {
        boolean isOver() {
            return isPast(consumer.live()) && isPast(consumer.committed());
        }

        private boolean isPast(ConsumerState state) {
            PendingSet.Entry first = state.pending().first();
            return first == null || first.streamSequence() > upTo;
        }
    }

    private final List<Former> all = new ArrayList<>(0);

    /** @param isAtWork whether a worker of that consumer has the job with this sequence, or has just finished it */
    public void add(ProgressWriter consumer, LongPredicate isAtWork) {
        remove(consumer);
        all.add(new Former(consumer, consumer.live().deliveredStream(), isAtWork));
    }

    public void remove(ProgressWriter consumer) {
        all.removeIf(former -> former.consumer.equals(consumer));
    }

    /** Whether a consumer must leave this job to another one for now. */
    public boolean isTaken(long sequence, ProgressWriter asking) {
        if (all.isEmpty()) {
            return false;
        }
        all.removeIf(Former::isOver);
        return all.stream().anyMatch(former -> !former.consumer.equals(asking) && former.isAtWork.test(sequence));
    }
}
