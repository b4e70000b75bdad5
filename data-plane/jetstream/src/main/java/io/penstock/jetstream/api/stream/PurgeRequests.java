package io.penstock.jetstream.api.stream;

import io.penstock.jetstream.api.request.Calls;
import io.penstock.jetstream.api.request.Requests;
import io.penstock.jetstream.config.JetStreamOptions;
import io.penstock.jetstream.host.ApiCall;
import io.penstock.jetstream.stream.StreamLeader;
import io.penstock.protocol.SubjectFilter;
import io.penstock.protocol.Subjects;
import io.penstock.protocol.jetstream.InvalidJsonException;
import io.penstock.protocol.jetstream.JsError;

/** Requests that remove many messages of a stream. */
public final class PurgeRequests {
    private final JetStreamOptions options;

    public PurgeRequests(JetStreamOptions options) {
        this.options = options;
    }

    public void purge(ApiCall call, String name) throws InvalidJsonException {
        Requests.Purge request = Calls.optional(call, Requests.Purge.class, options.strict());
        if (request.seq() > 0 && request.keep() > 0) {
            throw JsError.BAD_REQUEST.raise();
        }
        StreamLeader stream = Calls.stream(call, name);
        if (stream.machine().config().sealed()) {
            throw JsError.STREAM_SEALED.raise();
        }
        if (stream.machine().config().denyPurge()) {
            throw JsError.STREAM_PURGE_FAILED.raise("stream purge not permitted");
        }
        SubjectFilter filter = SubjectFilter.of(request.filter() == null ? "" : Subjects.fromUtf8(request.filter()));
        String upload = stream.uploads().uploadOf(filter);
        SlicedRequest.start(
                call,
                stream,
                upload == null
                        ? new Purge(call, stream, filter, request.seq(), request.keep())
                        : new UploadPurge(call, stream, upload, request.seq(), request.keep()));
    }
}
