package io.penstock.jetstream.consumer.delivery;

import io.penstock.jetstream.consumer.ack.AckProcessor;
import io.penstock.jetstream.consumer.context.ConsumerContext;
import io.penstock.jetstream.consumer.context.ProgressWriter;
import io.penstock.jetstream.state.consumer.ConsumerRules;
import io.penstock.jetstream.state.consumer.ConsumerState;
import io.penstock.jetstream.state.consumer.PendingSet;
import io.penstock.protocol.jetstream.RetentionPolicy;

/** Keeps a job with one consumer of a work queue while its subject passes to another. Owned by the loop. */
record MovedJobs(ConsumerContext context, ProgressWriter progress, AckProcessor acks) {
    void filterChanged() {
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
