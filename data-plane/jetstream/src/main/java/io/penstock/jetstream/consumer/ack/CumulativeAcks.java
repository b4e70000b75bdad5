package io.penstock.jetstream.consumer.ack;

import io.penstock.jetstream.consumer.context.ConsumerContext;
import io.penstock.jetstream.consumer.context.ProgressWriter;
import io.penstock.jetstream.state.consumer.PendingSet;
import java.util.ArrayList;
import java.util.List;
import java.util.function.LongConsumer;

/**
 * Acknowledges all messages up to a sequence. A long run goes into the log in steps, each after the one before is applied,
 * so that neither the leader nor a replica needs a long turn. Owned by the loop.
 */
final class CumulativeAcks {
    private static final int MESSAGES_PER_STEP = 1_000;

    private final ConsumerContext context;
    private final ProgressWriter progress;
    private final LongConsumer acked;

    /** The run that is under way, or null. */
    private Run run;

    private static final class Run {
        private final List<Runnable> afterwards = new ArrayList<>();
        private long upTo;
        private boolean dropped;
    }

    /** @param acked hears how many messages each step acknowledged */
    CumulativeAcks(ConsumerContext context, ProgressWriter progress, LongConsumer acked) {
        this.context = context;
        this.progress = progress;
        this.acked = acked;
    }

    void ack(long sequence) {
        if (run != null) {
            run.upTo = Math.max(run.upTo, sequence);
        } else if (!step(sequence)) {
            run = new Run();
            run.upTo = sequence;
            goOnLater(run);
        }
    }

    /** Answers whether the step reached the sequence. */
    private boolean step(long sequence) {
        long end = progress.live().ackAllStep(sequence, MESSAGES_PER_STEP);
        int before = progress.live().pending().size();
        progress.ackAll(end);
        acked.accept(before - progress.live().pending().size());
        return end == sequence;
    }

    private void goOnLater(Run begun) {
        progress.afterLogged(() -> context.loop().execute(() -> {
            if (begun.dropped) {
                return;
            }
            if (step(begun.upTo)) {
                run = null;
                begun.afterwards.forEach(Runnable::run);
            } else {
                goOnLater(begun);
            }
        }));
    }

    /** Whether a run is under way that will acknowledge this message. */
    boolean covers(long sequence) {
        return run != null && sequence <= run.upTo;
    }

    /** Runs an action when the leader's copy has all acknowledgements so far. */
    void afterAll(Runnable action) {
        if (run == null) {
            action.run();
        } else {
            run.afterwards.add(action);
        }
    }

    /** Gives up the run; the messages that it did not reach stay pending. */
    void drop() {
        if (run != null) {
            run.dropped = true;
            run = null;
        }
    }

    /** The highest pending stream sequence that was first delivered before a consumer sequence, or 0. */
    long lastDeliveredBefore(long consumerSequence) {
        long low = 0;
        long high = progress.live().deliveredStream();
        while (low < high) {
            long middle = low + (high - low + 1) / 2;
            PendingSet.Entry entry = progress.live().pending().from(middle);
            if (entry != null && entry.streamSequence() <= high && entry.consumerSequence() < consumerSequence) {
                low = entry.streamSequence();
            } else {
                high = middle - 1;
            }
        }
        return low;
    }
}
