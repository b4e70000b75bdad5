package io.penstock.jetstream.api.stream;

import io.penstock.jetstream.api.stream.SlicedRequest.Next;
import io.penstock.protocol.SubjectFilter;
import io.penstock.protocol.Subjects;
import io.penstock.protocol.jetstream.GoTime;
import io.penstock.protocol.jetstream.MessageGetRequest;
import io.penstock.storage.StoredMessage;
import io.penstock.storage.StreamState;
import io.penstock.storage.StreamStore;

/** Finds the one message that a get names. A search by wildcard takes a slice of the stream in each step. */
abstract class MessageSearch implements SlicedRequest.Work {

    private final MessageGetRequest get;
    private final SubjectFilter filter;

    /** Forward: the next sequence to look at. Backward: the last sequence not looked at. */
    private long position;

    /** Backward: the stream's last sequence at the previous step; -1 before the first step. */
    private long top = -1;

    MessageSearch(MessageGetRequest get) {
        this.get = get;
        this.filter =
                SubjectFilter.of(Subjects.fromUtf8(get.lastBySubj().isEmpty() ? get.nextBySubj() : get.lastBySubj()));
    }

    /** @param message null when there is none */
    abstract void answer(StoredMessage message);

    /** Where a forward search or a batch begins. */
    static long start(StreamStore store, MessageGetRequest get) {
        return get.startTime() == null ? Math.max(1, get.seq()) : store.sequenceAt(GoTime.nanos(get.startTime()));
    }

    @Override
    public final Next step(StreamStore store, SlicedRequest request) {
        boolean backward = !get.lastBySubj().isEmpty();
        if (!backward && get.nextBySubj().isEmpty() && get.startTime() == null) {
            return found(store, Math.max(1, get.seq()));
        }
        return backward ? backward(store) : forward(store);
    }

    private Next forward(StreamStore store) {
        if (position == 0) {
            position = start(store, get);
        }
        if (Slices.isIndexed(filter)) {
            return found(store, store.nextSequence(filter, position));
        }
        long end = store.sliceEnd(position, Slices.messages(filter));
        long sequence = store.nextSequence(filter, position, end);
        position = end + 1;
        return sequence > 0 || end >= store.state().lastSequence() ? found(store, sequence) : Next.STEP;
    }

    private Next backward(StreamStore store) {
        if (Slices.isIndexed(filter)) {
            return found(store, store.lastSequence(filter, Long.MAX_VALUE));
        }
        StreamState state = store.state();
        if (top < 0) {
            top = state.lastSequence();
            position = top;
        }
        // A message that came since the previous step is newer, and may have replaced the one that was sought.
        long sequence = store.lastSequence(filter, top + 1, state.lastSequence());
        top = state.lastSequence();
        if (sequence == 0) {
            long end = store.lastSequence(SubjectFilter.ALL, position);
            position = Math.max(0, end - Slices.messages(filter));
            sequence = store.lastSequence(filter, position + 1, end);
        }
        return sequence > 0 || position < Math.max(1, state.firstSequence()) ? found(store, sequence) : Next.STEP;
    }

    private Next found(StreamStore store, long sequence) {
        // After a fetch from the archive the search resumes here, since the message may be gone by then.
        position = sequence;
        answer(sequence == 0 ? null : store.load(sequence));
        return Next.DONE;
    }
}
