package io.penstock.jetstream.api.stream;

import io.penstock.jetstream.api.request.Calls;
import io.penstock.jetstream.api.request.Immediate;
import io.penstock.jetstream.api.request.Requests;
import io.penstock.jetstream.api.request.Responder;
import io.penstock.jetstream.config.JetStreamOptions;
import io.penstock.jetstream.host.ApiCall;
import io.penstock.jetstream.state.ApplyResult;
import io.penstock.jetstream.state.RecordType;
import io.penstock.jetstream.stream.StreamLeader;
import io.penstock.protocol.SubjectFilter;
import io.penstock.protocol.Subjects;
import io.penstock.protocol.binary.ByteWriter;
import io.penstock.protocol.jetstream.InvalidJsonException;
import io.penstock.protocol.jetstream.JetStreamJson;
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
        ByteWriter body = new ByteWriter(64);
        if (request.filter() == null || request.filter().isEmpty()) {
            body.varint(0);
        } else {
            body.varint(1).latin(Subjects.fromUtf8(request.filter()));
        }
        body.varint(request.seq()).varint(request.keep());
        Immediate.propose(
                stream,
                RecordType.PURGE,
                body.toBytes(),
                () -> new ApplyResult.Count(stream.machine()
                        .purge(
                                request.filter() == null || request.filter().isEmpty()
                                        ? SubjectFilter.ALL
                                        : SubjectFilter.of(Subjects.fromUtf8(request.filter())),
                                request.seq(),
                                request.keep())),
                result -> {
                    if (result instanceof ApplyResult.Refused refused) {
                        Responder.refused(call, "stream_purge_response", refused);
                    } else {
                        Responder.ok(
                                call,
                                "stream_purge_response",
                                JetStreamJson.object()
                                        .put("success", true)
                                        .put("purged", ((ApplyResult.Count) result).value()));
                    }
                });
    }
}
