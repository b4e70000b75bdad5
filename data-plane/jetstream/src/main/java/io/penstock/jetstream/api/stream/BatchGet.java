package io.penstock.jetstream.api.stream;

import io.penstock.jetstream.api.stream.SlicedRequest.Next;
import io.penstock.jetstream.host.ApiCall;
import io.penstock.protocol.SubjectFilter;
import io.penstock.protocol.Subjects;
import io.penstock.protocol.jetstream.MessageGetRequest;
import io.penstock.storage.StoredMessage;
import io.penstock.storage.StreamStore;
import io.penstock.storage.SubjectState;

/** A direct get of consecutive matches. It counts them first, because each message says how many are left. */
final class BatchGet implements SlicedRequest.Work {

    private final DirectReply reply;
    private final SubjectFilter filter;
    private long from;

    /** The matches below this sequence are counted. */
    private long counted;

    private boolean sending;
    private long pending;

    BatchGet(DirectReply reply, MessageGetRequest request, StreamStore store) {
        this.reply = reply;
        this.filter = SubjectFilter.of(Subjects.fromUtf8(request.nextBySubj()));
        this.from = MessageSearch.start(store, request);
        this.counted = from;
    }

    @Override
    public Next step(StreamStore store, SlicedRequest request) {
        sending = sending || count(store);
        return sending ? send(store, request) : Next.STEP;
    }

    /** Counts one slice; true at the end of the stream. */
    private boolean count(StreamStore store) {
        long last = store.state().lastSequence();
        long end = isCountedAtOnce(store) ? last : store.sliceEnd(counted, Slices.messages(filter));
        pending += store.pending(filter, counted, end, false);
        counted = Math.max(counted, end + 1);
        if (pending == 0) {
            from = counted;
        }
        return end >= last;
    }

    private boolean isCountedAtOnce(StreamStore store) {
        if (filter.isAll() || !filter.isLiteral()) {
            return filter.isAll();
        }
        SubjectState held = store.subject(filter.patterns().getFirst());
        return held == null || held.firstSequence() >= counted || held.lastSequence() < counted;
    }

    private Next send(StreamStore store, SlicedRequest request) {
        long last = store.state().lastSequence();
        long end = Slices.isIndexed(filter) ? last : store.sliceEnd(from, Slices.messages(filter));
        while (!reply.isFull() && (pending > 0 || reply.isEmpty())) {
            long sequence = store.nextSequence(filter, from, end);
            if (sequence == 0 && end >= last) {
                pending = 0;
                break;
            }
            from = sequence == 0 ? end + 1 : sequence;
            if (sequence == 0 || reply.endsStep()) {
                return Next.STEP;
            }
            Runnable read = reply.prefetch(sequence);
            if (read != null) {
                return request.after(read);
            }
            StoredMessage message = store.load(sequence);
            pending = Math.max(0, pending - 1);
            reply.next(message, pending);
            from++;
        }
        if (reply.isEmpty()) {
            reply.status("404 Message Not Found");
        } else {
            reply.end(pending, "");
        }
        return Next.DONE;
    }

    @Override
    public void failed(ApiCall call, RuntimeException cause) {
        reply.failed(cause);
    }
}
