package io.penstock.jetstream.state.mqtt;

import io.penstock.protocol.SubjectFilter;
import io.penstock.protocol.binary.ByteReader;
import io.penstock.protocol.binary.ByteWriter;
import io.penstock.storage.StreamStore;
import java.util.function.ObjLongConsumer;

/** Removes the queued messages that no session needs. Ranges are checked in counted slices, so replicas agree. */
final class QueueSweep {
    private static final long NONE = Long.MAX_VALUE;

    private final StreamStore store;
    private final QueueInterest interest;
    private final ObjLongConsumer<String> remover;

    private long from = NONE;
    private long to;

    /** Where the next pass begins. The present pass is never set back, so that it ends however many sessions leave. */
    private long nextFrom = NONE;

    QueueSweep(StreamStore store, QueueInterest interest, ObjLongConsumer<String> remover) {
        this.store = store;
        this.interest = interest;
        this.remover = remover;
    }

    void removeUnlessNeeded(long sequence) {
        String subject = interest.isInFlight(sequence) ? null : store.subjectOf(sequence);
        if (subject != null && !interest.needs(sequence, subject)) {
            remover.accept(subject, sequence);
        }
    }

    /** Removes all messages up to a sequence, and returns how many of them were still needed. */
    long removeUpTo(long last) {
        long needed = 0;
        for (long sequence = store.nextSequence(SubjectFilter.ALL, 1, last);
                sequence != 0;
                sequence = store.nextSequence(SubjectFilter.ALL, sequence + 1, last)) {
            needed += remove(sequence) ? 1 : 0;
        }
        return needed;
    }

    /** Removes a message if it is there, and returns whether it was still needed. */
    boolean remove(long sequence) {
        String subject = store.subjectOf(sequence);
        if (subject == null) {
            return false;
        }
        boolean needed = interest.needs(sequence, subject);
        remover.accept(subject, sequence);
        return needed;
    }

    /** Has the messages from this sequence on checked by later slices. */
    void request(long sequence) {
        if (sequence <= store.state().lastSequence()) {
            nextFrom = Math.min(nextFrom, sequence);
        }
    }

    boolean unfinished() {
        return from != NONE || nextFrom != NONE;
    }

    void slice(int messages) {
        for (int left = messages; left > 0 && unfinished(); left--) {
            if (from == NONE) {
                from = nextFrom;
                to = store.state().lastSequence();
                nextFrom = NONE;
            }
            long sequence = store.nextSequence(SubjectFilter.ALL, from, to);
            if (sequence != 0) {
                removeUnlessNeeded(sequence);
            }
            from = sequence == 0 || sequence == to ? NONE : sequence + 1;
        }
    }

    void encode(ByteWriter out) {
        out.varint(from).varint(to).varint(nextFrom);
    }

    void decode(ByteReader in) {
        from = in.varint();
        to = in.varint();
        nextFrom = in.varint();
    }
}
