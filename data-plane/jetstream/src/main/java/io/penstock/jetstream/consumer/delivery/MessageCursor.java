package io.penstock.jetstream.consumer.delivery;

import io.penstock.jetstream.consumer.context.Allowance;
import io.penstock.jetstream.consumer.context.ConsumerContext;
import io.penstock.jetstream.consumer.context.ProgressWriter;
import io.penstock.jetstream.loop.ArchiveFetch;
import io.penstock.jetstream.state.consumer.ConsumerState;
import io.penstock.jetstream.state.consumer.RedrivenMessage;
import io.penstock.protocol.SubjectFilter;
import io.penstock.storage.MessageView;
import io.penstock.storage.NotCachedException;
import io.penstock.storage.ReadFailedException;
import io.penstock.storage.StreamStore;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Finds and reads the messages of one consumer without holding the loop. Owned by the loop. */
final class MessageCursor {
    /** How far ahead a match is looked for before a search in slices begins. */
    private static final int NEARBY = 64;

    private static final Logger LOG = LoggerFactory.getLogger(MessageCursor.class);

    private final ConsumerContext context;
    private final ProgressWriter progress;
    private final Runnable wake;

    /** No message that is yet to be delivered lies below this sequence. */
    private long searched;

    private boolean reading;

    /** The message that the pool read last. */
    private long read;

    /** Null until the consumer meets an archived message. */
    private ArchiveFetch archive;

    private boolean archiveFailing;

    /** @param wake is run when a read has ended */
    MessageCursor(ConsumerContext context, ProgressWriter progress, Runnable wake) {
        this.context = context;
        this.progress = progress;
        this.wake = wake;
    }

    /** The filter or the position changed. */
    void forget() {
        searched = 0;
        release();
    }

    /** Stops waiting for the archive, and unpins what came from it. */
    void release() {
        if (archive != null) {
            archive.release();
        }
        archiveFailing = false;
    }

    /** Whether the last fetch from the archive failed, or the present one hangs. */
    boolean waitsForArchive() {
        return archiveFailing || (archive != null && archive.overdue());
    }

    /** The sequence of the next new message; 0 when there is none or the allowance is used up. */
    long next(Allowance allowance) {
        ConsumerState live = progress.live();
        StreamStore store = context.store();
        for (long initial = live.initialAfter(live.deliveredStream());
                initial > 0;
                initial = live.initialAfter(initial)) {
            if (!allowance.remains()) {
                return 0;
            }
            if (store.nextSequence(SubjectFilter.ALL, initial, initial) != 0) {
                return initial;
            }
            progress.skipTo(initial);
            allowance.spend(1);
        }
        searched = Math.max(searched, live.nextSequence());
        long found = store.nextSequence(live.filter(), searched, searched + NEARBY);
        // The delivery pays for this search where the filter has one pattern.
        allowance.scanned((live.filter().cost() - 1L) * (found == 0 ? 0 : found - searched + 1));
        long last = found == 0 ? store.state().lastSequence() : found;
        while (found == 0 && searched <= last && allowance.remains()) {
            long to = Math.min(last, Scans.sliceEnd(store, live.filter(), searched, allowance));
            found = store.nextSequence(live.filter(), searched, to);
            searched = to + 1;
        }
        searched = found == 0 ? searched : found;
        return found;
    }

    /** Whether the consumer waits for the disk or the archive. */
    boolean reading() {
        return reading || (archive != null && archive.waiting());
    }

    /** A stored message, valid until any cursor of this loop loads another; null when it has to come from the disk or the archive first. */
    MessageView load(long sequence) {
        RedrivenMessage redriven = progress.live().redriven(sequence);
        if (redriven != null) {
            return MessageView.of(redriven.stored());
        }

        try {
            MessageView message = loadStored(sequence);
            if (message != null) {
                release();
            }
            return message;
        } catch (NotCachedException miss) {
            if (archive == null) {
                archive = context.archiveFetch();
            }
            archive.start(context.store(), miss, this::fetched);
            return null;
        }
    }

    private void fetched(ReadFailedException failure) {
        if (failure != null && !archiveFailing) {
            LOG.warn(
                    "consumer {} of stream {} waits for the archive: {}",
                    progress.live().name(),
                    context.machine().name(),
                    failure.getMessage());
        }
        archiveFailing = failure != null;
        wake.run();
    }

    private MessageView loadStored(long sequence) {
        Runnable prefetch = sequence == read ? null : ArchiveFetch.diskRead(context.store(), sequence);
        if (prefetch == null) {
            return context.store().view(sequence);
        }
        reading = true;
        context.shared().coldReads().read(context.account().name(), prefetch, () -> {
            reading = false;
            read = sequence;
            wake.run();
        });
        return null;
    }
}
