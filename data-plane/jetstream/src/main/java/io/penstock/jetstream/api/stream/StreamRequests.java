package io.penstock.jetstream.api.stream;

import com.fasterxml.jackson.databind.node.ObjectNode;
import io.penstock.broker.internal.MessageOrigin;
import io.penstock.claims.PresetMarks;
import io.penstock.jetstream.api.request.Calls;
import io.penstock.jetstream.api.request.Pages;
import io.penstock.jetstream.api.request.Requests;
import io.penstock.jetstream.api.request.Responder;
import io.penstock.jetstream.api.request.Views;
import io.penstock.jetstream.config.JetStreamOptions;
import io.penstock.jetstream.group.GroupContext;
import io.penstock.jetstream.host.ApiCall;
import io.penstock.jetstream.state.StreamMachine;
import io.penstock.jetstream.stream.StreamLeader;
import io.penstock.protocol.Subjects;
import io.penstock.protocol.jetstream.ApiError;
import io.penstock.protocol.jetstream.InvalidJsonException;
import io.penstock.protocol.jetstream.JetStreamJson;
import io.penstock.protocol.jetstream.JsError;
import io.penstock.protocol.jetstream.JsException;

/** Requests that look at streams. */
public final class StreamRequests {

    private final JetStreamOptions options;

    public StreamRequests(JetStreamOptions options) {
        this.options = options;
    }

    public void info(ApiCall call, String name) throws InvalidJsonException {
        Requests.StreamInfoRequest request = Calls.optional(call, Requests.StreamInfoRequest.class, options.strict());
        StreamLeader stream = Calls.stream(call, name);
        info(call, request, stream.group(), stream.machine());
    }

    public static void info(
            ApiCall call, Requests.StreamInfoRequest request, GroupContext group, StreamMachine stream) {
        if (request.wantsSubjects()) {
            checkListable(call, stream.config().name(), request.subjectsFilter());
        }
        if (request.deletedDetails() || request.wantsSubjects()) {
            SlicedRequest.start(call, group, stream, new StreamDetails(call, request, group, stream));
            return;
        }
        ObjectNode fields = Pages.page(0, 0, 0);
        fields.setAll(JetStreamJson.tree(Views.info(group, stream, null, null)));
        Responder.ok(
                call, "stream_info_response", Views.addRegions(call.account().context(), stream, fields));
    }

    /** Subjects often hold ids, so a user who may read only a part of the stream must not list the rest. */
    private static void checkListable(ApiCall call, String stream, String filter) {
        MessageOrigin origin = call.origin();
        if (origin != null
                && origin.rights().allow().contains(PresetMarks.ownSubjects(Subjects.fromUtf8(call.askedName(stream))))
                && !origin.subscribeRights().covers(Subjects.fromUtf8(filter))) {
            throw new JsException(new ApiError(
                    403, JsError.BAD_REQUEST.code(), "this user may list only subjects that it may subscribe to"));
        }
    }
}
