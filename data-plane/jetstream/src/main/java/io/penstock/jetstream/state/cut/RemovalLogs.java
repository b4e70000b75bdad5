package io.penstock.jetstream.state.cut;

import io.penstock.protocol.SubjectFilter;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.NavigableMap;

/** Passes a stream's removals to the logs of its standbys and mirrors. It is not replicated. Owned by the loop. */
public final class RemovalLogs {
    /** Every replica remembers so many erasures, for the time before the stream records its {@link Deletions}. */
    public static final int MAX_ERASURES = 1_024;

    private final List<RemovalLog> logs = new ArrayList<>(0);

    /** Null until the first erasure. */
    private ArrayDeque<Long> erasures;

    /** @param horizon the standby's last sequence */
    public RemovalLog open(long horizon) {
        return open(new RemovalLog(horizon));
    }

    /** Opens a mirror's log of erasures. */
    public RemovalLog openForErasures() {
        return open(new RemovalLog(0, Removal.Cause.ERASED, Collections.emptyNavigableMap()));
    }

    /**
     * Opens a mirror's log of all removals.
     *
     * @param last the stream's last sequence
     * @param unproven the ranges whose messages are absent although nobody has removed them, as ends by beginnings
     */
    public RemovalLog openForMirror(long last, NavigableMap<Long, Long> unproven) {
        return open(new RemovalLog(last, Removal.Cause.DISCARDED, unproven));
    }

    private RemovalLog open(RemovalLog log) {
        if (erasures != null) {
            erasures.forEach(sequence -> log.add(Removal.Cause.ERASED, sequence, sequence, SubjectFilter.ALL));
        }
        logs.add(log);
        return log;
    }

    public void close(RemovalLog log) {
        logs.remove(log);
    }

    public boolean isEmpty() {
        return logs.isEmpty();
    }

    public void removed(Removal.Cause cause, long sequence) {
        if (cause == Removal.Cause.ERASED) {
            erasures = erasures == null ? new ArrayDeque<>() : erasures;
            if (erasures.size() == MAX_ERASURES) {
                erasures.remove();
            }
            erasures.add(sequence);
        }
        removed(cause, sequence, sequence, SubjectFilter.ALL);
    }

    public void removed(Removal.Cause cause, long from, long to, SubjectFilter filter) {
        for (int i = 0; i < logs.size(); i++) {
            logs.get(i).add(cause, from, to, filter);
        }
    }

    /** Notes a purge without a filter. */
    public void purged(long from, long to) {
        logs.forEach(log -> log.purged(from, to));
    }

    /** Call before a damaged message is removed. */
    public void beforeLoss() {
        logs.forEach(RemovalLog::beforeLoss);
    }

    /** The logs are charged by their owners. */
    public long memoryBytes() {
        return erasures == null ? 0 : 24L * erasures.size();
    }
}
