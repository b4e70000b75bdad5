package io.penstock.jetstream.consumer.delivery;

import io.penstock.jetstream.consumer.ack.AckProcessor;
import io.penstock.jetstream.consumer.context.Allowance;
import io.penstock.jetstream.consumer.context.ProgressWriter;
import io.penstock.jetstream.state.consumer.ConsumerState;
import io.penstock.jetstream.state.consumer.EarlierJobs;
import io.penstock.storage.StreamStore;
import java.util.function.LongConsumer;

/** Counts the {@link EarlierJobs} of one consumer, and makes them waiting messages as there is room. Owned by the loop. */
final class LookBack {
    /** The search goes on when there is room for so many. */
    static final int BATCH = 256;

    private final StreamStore store;
    private final ProgressWriter progress;
    private final AckProcessor acks;
    private final PendingCount undelivered;
    private final long tag;

    /** Until the log has the progress so far, a stored job may be one that is done. */
    private boolean logged;

    private long countFrom;
    private long takeFrom;
    private long left;

    LookBack(StreamStore store, ProgressWriter progress, AckProcessor acks, PendingCount undelivered) {
        this.store = store;
        this.progress = progress;
        this.acks = acks;
        this.undelivered = undelivered;
        this.tag = EarlierJobs.tag(progress.live().filter());
        this.takeFrom = progress.live().earlierJobs().next();
        recount();
    }

    /** @param wake is run when jobs may be taken */
    void awaitLog(Runnable wake) {
        progress.afterLogged(() -> {
            logged = true;
            wake.run();
        });
    }

    void recount() {
        countFrom = takeFrom;
        left = 0;
    }

    /** Counts on as far as the allowance goes; returns whether the count is complete. */
    boolean count(Allowance allowance) {
        while (countFrom != EarlierJobs.END && allowance.remains()) {
            countFrom = search(countFrom, Integer.MAX_VALUE, allowance, _ -> left++);
        }
        return countFrom == EarlierJobs.END;
    }

    /** The jobs that are not waiting yet. Those that are removed meanwhile count until the search ends. */
    long left() {
        count(new Allowance(Long.MAX_VALUE));
        return left;
    }

    /** Takes up to a {@link #BATCH} of jobs; returns whether to call again. */
    boolean take(Allowance allowance) {
        if (!logged || !count(allowance) || !allowance.remains()) {
            return false;
        }
        takeFrom = search(takeFrom, BATCH, allowance, sequence -> {
            progress.takeEarlierJob(tag, sequence);
            acks.order().inserted(sequence);
            left = Math.max(0, left - 1);
        });
        if (takeFrom == EarlierJobs.END) {
            progress.takeEarlierJob(tag, EarlierJobs.END);
        }
        return takeFrom != EarlierJobs.END;
    }

    /** Searches one slice, and returns where the next begins. */
    private long search(long start, int most, Allowance allowance, LongConsumer found) {
        ConsumerState live = progress.live();
        long from = Math.max(start, store.state().firstSequence());
        long last = live.deliveredStream();
        long to = from > last ? last : Math.min(last, Scans.scanEnd(store, live.filter(), from, allowance));
        for (int room = most; from <= to && room > 0; ) {
            long sequence = store.nextSequence(live.filter(), from, to);
            from = sequence == 0 ? to + 1 : sequence + 1;
            if (sequence != 0 && isEarlierJob(sequence)) {
                found.accept(sequence);
                room--;
            }
        }
        allowance.spend(1);
        return from > last ? EarlierJobs.END : from;
    }

    private boolean isEarlierJob(long sequence) {
        ConsumerState live = progress.live();
        return live.earlierJobs().includes(sequence, store.subjectOf(sequence))
                && !live.pending().contains(sequence)
                && !undelivered.hides(live, sequence)
                && !progress.isLeaving(sequence);
    }
}
