package io.penstock.jetstream.consumer.delivery;

import io.penstock.jetstream.consumer.context.Allowance;
import io.penstock.protocol.SubjectFilter;
import io.penstock.storage.StreamStore;

/** Cuts searches and counts by a filter into slices. */
final class Scans {
    private Scans() {}

    /** The end of the slice that begins at {@code from}, {@link Long#MAX_VALUE} for the last; charges the allowance. */
    static long sliceEnd(StreamStore store, SubjectFilter filter, long from, Allowance allowance) {
        if (filter.isAll() || isOneSubject(filter)) {
            // The store answers from its indexes.
            return Long.MAX_VALUE;
        }
        return scanEnd(store, filter, from, allowance);
    }

    static boolean isOneSubject(SubjectFilter filter) {
        return filter.isLiteral() && filter.patterns().size() == 1;
    }

    /** As {@link #sliceEnd}, where every message has to be looked at. */
    static long scanEnd(StreamStore store, SubjectFilter filter, long from, Allowance allowance) {
        long last = store.state().lastSequence();
        int cost = filter.cost();
        int most = Math.max(1, allowance.scannable() / cost);
        long to = last - from < most ? last : store.sliceEnd(from, most);
        allowance.scanned((long) cost * Math.clamp(to - from + 1, 0, most));
        return to >= last ? Long.MAX_VALUE : to;
    }
}
