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
import java.util.function.LongConsumer;

/** Removes from a standby what its origin has removed, or keeps it as extra history under the standby's limits. */
final class CutRemovals {
    /** Shorter ranges go message by message, which spares the standby's readers a recount. */
    private static final int MIN_PURGED = 4_096;

    private static final String MISCOUNTED = "the standby has miscounted its extra history";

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
            long oldest = history.compact(store);
            if (oldest == 0) {
                throw new StorageException(MISCOUNTED);
            }
            history.purged(removeRange(SubjectFilter.ALL, oldest, history.skip(oldest) - 1));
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

    /**
     * Takes out of the extra history what a TTL or rollup has ended. Call it after a new leader's first cut has applied its
     * removals, and before the ends of life are replaced.
     *
     * @param staged see {@link StagedEndings#take}
     * @param firstBefore the first sequence of the cut before
     */
    void removeEnded(ByteReader staged, long firstBefore, long now) {
        LongConsumer ended = sequence -> {
            if (history.contains(sequence) && next(SubjectFilter.ALL, sequence, sequence) != 0) {
                remove(sequence, false);
            }
        };
        if (history.messages() > 0) {
            StagedEndings.forEachEnded(staged, store, history, firstBefore, now, ended);
            messages.expiry().peek(now, Integer.MAX_VALUE, ended);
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
        } else if (erase) {
            for (long s = next(removal.filter(), from, removal.to());
                    s != 0;
                    s = next(removal.filter(), s + 1, removal.to())) {
                remove(s, true);
            }
        } else {
            for (from = history.skip(from); from <= removal.to(); ) {
                long to = Math.min(removal.to(), history.beforeNext(from));
                var _ = removeRange(removal.filter(), from, to);
                long following = next(removal.filter(), to + 1, removal.to());
                if (following == 0) {
                    return;
                }
                from = history.skip(following);
            }
        }
    }

    /** Returns how many messages it has removed. */
    private long removeRange(SubjectFilter filter, long from, long to) {
        if (to - from >= MIN_PURGED) {
            return from == store.state().firstSequence()
                    ? messages.purge(filter, to + 1, 0)
                    : messages.purgeRange(filter, from, to);
        }
        long count = 0;
        for (long s = next(filter, from, to); s != 0; s = next(filter, s + 1, to)) {
            count += messages.remove(s, null, false) ? 1 : 0;
        }
        return count;
    }

    private long next(SubjectFilter filter, long from, long to) {
        return from > to ? 0 : store.nextSequence(filter, from, to);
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
            throw new StorageException(MISCOUNTED);
        }
        history.removed(sequence);
    }
}
