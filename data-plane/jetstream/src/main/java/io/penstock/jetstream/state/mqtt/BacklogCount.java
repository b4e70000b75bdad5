package io.penstock.jetstream.state.mqtt;

import io.penstock.protocol.SubjectFilter;
import io.penstock.storage.StreamStore;
import java.util.List;

/** Counts, in slices, the queued messages that a session has not been sent yet. Owned by the group's loop. */
public final class BacklogCount {
    private final List<MqttSubscription> subscriptions;
    private final SubjectFilter filter;
    private final long last;
    private long from;
    private long count;

    public BacklogCount(MqttSessionState session, StreamStore store) {
        this.subscriptions = session.queued();
        this.filter = session.filter();
        this.from = session.nextSequence();
        this.last = store.state().lastSequence();
    }

    public long count() {
        return count;
    }

    public boolean isComplete() {
        return from > last;
    }

    /** Asks the subject index, or else compares about this many messages with a pattern. */
    public void step(StreamStore store, int comparisons) {
        boolean filterDecides = filterDecides(store);
        long indexed = store.pendingWithoutScan(filter, from);
        if (indexed == 0 || (indexed > 0 && filterDecides)) {
            count += indexed;
            from = last + 1;
            return;
        }
        int messages = Math.max(1, comparisons / filter.patterns().size());
        long to = Math.min(last, store.sliceEnd(from, messages));
        count += filterDecides ? store.pending(filter, from, to, false) : countCovered(store, to);
        from = to + 1;
    }

    /** Whether every remaining match of the filter is owed to the session. */
    private boolean filterDecides(StreamStore store) {
        if (subscriptions.stream().anyMatch(each -> each.hasEnded() || each.start() > from)) {
            return false;
        }
        boolean leadingWildcard =
                filter.patterns().stream().anyMatch(each -> each.startsWith("*") || each.startsWith(">"));
        return !leadingWildcard || !mayHoldDollarTopic(store);
    }

    private static boolean mayHoldDollarTopic(StreamStore store) {
        boolean[] found = {false};
        String next = store.subjects(SubjectFilter.ALL, "$", null, 1, (_, _) -> {
            found[0] = true;
            return false;
        });
        return found[0] || next != null;
    }

    private long countCovered(StreamStore store, long to) {
        long covered = 0;
        for (long at = store.nextSequence(filter, from, to); at != 0; at = store.nextSequence(filter, at + 1, to)) {
            long sequence = at;
            String subject = store.subjectOf(sequence);
            if (subscriptions.stream().anyMatch(each -> each.covers(sequence, subject))) {
                covered++;
            }
        }
        return covered;
    }
}
