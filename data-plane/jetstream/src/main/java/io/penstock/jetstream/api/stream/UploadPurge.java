package io.penstock.jetstream.api.stream;

import io.penstock.jetstream.api.stream.SlicedRequest.Next;
import io.penstock.jetstream.host.ApiCall;
import io.penstock.jetstream.stream.StreamLeader;
import io.penstock.jetstream.stream.Uploads;
import io.penstock.protocol.SubjectFilter;
import io.penstock.protocol.jetstream.JsError;
import io.penstock.storage.StreamStore;
import io.penstock.storage.SubjectState;

/**
 * The purge of one upload's chunks. If they make up a new object, its client has missed the put's acknowledgement. The purge
 * is then refused, and first removes the replaced version's chunks, as that client would have done after the acknowledgement.
 * They stay if any description still names them.
 */
final class UploadPurge implements SlicedRequest.Work {
    private static final String IN_USE = "the chunks belong to a stored object; delete the object instead";

    private final ApiCall call;
    private final StreamLeader stream;
    private final String upload;
    private final long below;
    private final long keep;
    private boolean waited;

    /** The upload that the new object replaced, or null, and the sequence up to which no description names it. */
    private String replaced;

    private long searched;

    /** The upload that is being purged, and its purge. Null until it is known which. */
    private String purged;

    private Purge purge;

    UploadPurge(ApiCall call, StreamLeader stream, String upload, long below, long keep) {
        this.call = call;
        this.stream = stream;
        this.upload = upload;
        this.below = below;
        this.keep = keep;
    }

    @Override
    public Next step(StreamStore store, SlicedRequest request) {
        if (purge == null && !waited && stream.uploads().awaitsDescription(upload)) {
            waited = true;
            stream.afterPending(request::resume);
            return Next.WAIT;
        }
        if (purge == null && replaced == null) {
            choose(store);
        }
        if (purge == null) {
            searched = stream.uploads().searchUse(replaced, searched);
            if (searched < 0 || stream.uploads().awaitsDescription(replaced)) {
                throw JsError.STREAM_PURGE_FAILED.raise(IN_USE);
            }
            if (searched < store.state().lastSequence()) {
                return Next.STEP;
            }
            purge = begin(replaced, 0, 0).answering(JsError.STREAM_PURGE_FAILED.of(IN_USE));
        }
        return purge.step(store, request);
    }

    private void choose(StreamStore store) {
        Uploads.NewObject object = stream.uploads().newObjectOf(upload);
        if (object == null && !stream.uploads().awaitsDescription(upload)) {
            purge = begin(upload, below, keep);
            return;
        }
        SubjectState chunks = object == null || object.replaced() == null ? null : store.subject(object.replaced());
        if (chunks == null) {
            throw JsError.STREAM_PURGE_FAILED.raise(IN_USE);
        }
        replaced = object.replaced();
        searched = chunks.lastSequence();
    }

    private Purge begin(String subject, long end, long kept) {
        Purge begun = new Purge(call, stream, SubjectFilter.of(subject), end, kept);
        purged = subject;
        stream.uploads().countPurge(subject, 1);
        return begun;
    }

    @Override
    public void close() {
        if (purge != null) {
            purge.close();
            stream.uploads().countPurge(purged, -1);
        }
    }
}
