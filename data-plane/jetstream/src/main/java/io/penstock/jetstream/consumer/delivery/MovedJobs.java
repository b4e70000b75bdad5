package io.penstock.jetstream.consumer.delivery;

import io.penstock.jetstream.consumer.ack.AckProcessor;
import io.penstock.jetstream.consumer.context.Allowance;
import io.penstock.jetstream.consumer.context.ConsumerContext;
import io.penstock.jetstream.consumer.context.ProgressWriter;
import io.penstock.jetstream.state.consumer.ConsumerRules;
import io.penstock.jetstream.state.consumer.ConsumerState;
import io.penstock.jetstream.state.consumer.PendingSet;
import io.penstock.protocol.jetstream.RetentionPolicy;

/** Keeps a job with one consumer of a work queue while its subject passes to another. Owned by the loop. */
final class MovedJobs {
    private final ConsumerContext context;
    private final ProgressWriter progress;
    private final AckProcessor acks;

    /** The inherited jobs from this sequence on have yet to be checked against the filter; 0 when none have. */
    private long uncheckedFrom;

    MovedJobs(ConsumerContext context, ProgressWriter progress, AckProcessor acks) {
        this.context = context;
        this.progress = progress;
        this.acks = acks;
    }

    /** The filters may have changed under an earlier leader. That is assumed until {@link #check} rules it out. */
    void start() {
        ConsumerState live = progress.live();
        if (!live.pending().isEmpty() && !live.filter().isAll() && isWorker()) {
            filterChanged();
            uncheckedFrom = 1;
        }
    }

    /** Looks for a pending job that the filter does not match, as far as the allowance goes. */
    void check(Allowance allowance) {
        ConsumerState live = progress.live();
        while (uncheckedFrom > 0 && allowance.remains()) {
            PendingSet.Entry entry = live.pending().from(uncheckedFrom);
            long sequence = entry == null ? Long.MAX_VALUE : entry.streamSequence();
            if (sequence > live.deliveredStream()) {
                context.handovers().remove(progress);
                uncheckedFrom = 0;
            } else {
                boolean matches = context.store().nextSequence(live.filter(), sequence, sequence) != 0;
                uncheckedFrom = matches ? sequence + 1 : 0;
            }
            allowance.spend(1);
        }
    }

    void filterChanged() {
        uncheckedFrom = 0;
        if (isWorker()) {
            context.handovers().add(progress, this::isAtWork);
        }
    }

    private boolean isAtWork(long sequence) {
        PendingSet.Entry entry = progress.live().pending().get(sequence);
        return entry == null
                ? progress.isLeaving(sequence)
                : !entry.waiting() && !entry.queued() && !acks.isDelayed(entry);
    }

    /** Whether the subject's former consumer still has this job. */
    boolean isWithFormer(long sequence) {
        return context.handovers().isTaken(sequence, progress) && isWorker();
    }

    /** Whether another consumer has taken the subject of this pending job over. */
    boolean isAnothers(long sequence) {
        ConsumerState live = progress.live();
        if (live.filter().isAll() || !isWorker() || live.redriven(sequence) != null) {
            return false;
        }
        String subject = context.store().subjectOf(sequence);
        return subject != null
                && !live.filter().matches(subject)
                && context.machine().consumerTable().byFilter().anyMatching(subject, ConsumerRules::isWorker);
    }

    private boolean isWorker() {
        return context.machine().config().retention() == RetentionPolicy.WORKQUEUE
                && ConsumerRules.isWorker(progress.live());
    }
}
