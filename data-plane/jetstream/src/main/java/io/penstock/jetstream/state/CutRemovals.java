package io.penstock.jetstream.state;

import io.penstock.jetstream.state.cut.ExtraHistory;
import io.penstock.jetstream.state.cut.Removal;
import io.penstock.jetstream.state.cut.StandbyState;
import io.penstock.protocol.SubjectFilter;
import io.penstock.protocol.binary.ByteReader;
import io.penstock.protocol.jetstream.StreamConfig;
import io.penstock.storage.StorageException;
import io.penstock.storage.StreamStore;
import io.penstock.storage.SubjectState;

/** Removes from a standby what its origin has removed, or keeps it as extra history under the standby's limits. */
final class CutRemovals {
    /** Shorter ranges go message by message, which spares the standby's readers a recount. */
    private static final int MIN_PURGED = 4_096;

    private final StreamMessages messages;
    private final StreamStore store;
    private final ExtraHistory history;
    private final boolean keepsHistory;
    private final StreamConfig limits;

    CutRemovals(StreamMachine stream) {
        StandbyState standby = stream.features().standby();
        this.messages = stream.messages();
        this.store = stream.store();
        this.history = standby.history();
        this.keepsHistory = standby.keepsHistory(stream.config());
        this.limits = stream.config();
    }

    /** @param lastBefore the last sequence of the cut before */
    void apply(ByteReader removals, long lastBefore) {
        while (!keepsHistory && history.messages() > 0) {
            remove(history.compact(store), false);
        }
        while (removals.hasMore()) {
            apply(Removal.read(removals));
        }
        if (history.messages() > 0 && limits.maxMsgsPerSubject() > 0 && lastBefore > 0) {
            for (long s = store.nextSequence(SubjectFilter.ALL, lastBefore + 1);
                    s != 0;
                    s = store.nextSequence(SubjectFilter.ALL, s + 1)) {
                trimSubject(store.subjectOf(s));
            }
        }
    }

    private void apply(Removal removal) {
        boolean erase = removal.cause() == Removal.Cause.ERASED;
        long from = Math.max(removal.from(), store.state().firstSequence());
        if (from > removal.to()) {
            return;
        }
        if (keepsHistory && removal.cause() == Removal.Cause.DISCARDED) {
            history.add(store, from, removal.to());
        } else if (erase || history.messages() > 0 || removal.to() - from < MIN_PURGED) {
            while (from <= removal.to()) {
                long sequence = store.nextSequence(removal.filter(), from, removal.to());
                if (sequence == 0) {
                    return;
                }
                if (erase || !history.contains(sequence)) {
                    remove(sequence, erase);
                }
                from = erase ? sequence + 1 : history.skip(sequence + 1);
            }
        } else if (from == store.state().firstSequence()) {
            messages.purge(removal.filter(), removal.to() + 1, 0);
        } else {
            messages.purgeRange(removal.filter(), from, removal.to());
        }
    }

    private void trimSubject(String subject) {
        for (SubjectState held = store.subject(subject);
                held != null && held.messages() > limits.maxMsgsPerSubject() && history.contains(held.firstSequence());
                held = store.subject(subject)) {
            remove(held.firstSequence(), false);
        }
    }

    boolean isTrimDue(long now) {
        return exceedsLimits(history.oldest(store), now);
    }

    void trim(long now) {
        for (int left = Retention.SLICE; left > 0; left--) {
            long oldest = history.compact(store);
            if (!exceedsLimits(oldest, now)) {
                return;
            }
            remove(oldest, false);
        }
    }

    private boolean exceedsLimits(long oldest, long now) {
        return oldest != 0
                && (Retention.exceeds(limits, store.state())
                        || (limits.maxAge() > 0 && store.timestampOf(oldest) <= now - limits.maxAge()));
    }

    private void remove(long sequence, boolean erase) {
        if (!messages.remove(sequence, null, erase)) {
            throw new StorageException("the standby has miscounted its extra history");
        }
        history.removed(sequence);
    }
}
