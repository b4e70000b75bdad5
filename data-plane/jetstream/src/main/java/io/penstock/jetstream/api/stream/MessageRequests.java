package io.penstock.jetstream.api.stream;

import com.fasterxml.jackson.databind.node.ObjectNode;
import io.penstock.jetstream.api.request.AuditEvents;
import io.penstock.jetstream.api.request.Calls;
import io.penstock.jetstream.api.request.Immediate;
import io.penstock.jetstream.api.request.Requests;
import io.penstock.jetstream.api.request.Responder;
import io.penstock.jetstream.config.JetStreamOptions;
import io.penstock.jetstream.host.ApiCall;
import io.penstock.jetstream.sourcing.ErasureAdmission;
import io.penstock.jetstream.state.ApplyResult;
import io.penstock.jetstream.state.DeleteRecord;
import io.penstock.jetstream.state.RecordType;
import io.penstock.jetstream.state.StreamMachine;
import io.penstock.jetstream.stream.StreamLeader;
import io.penstock.protocol.Subjects;
import io.penstock.protocol.binary.ByteWriter;
import io.penstock.protocol.jetstream.ApiError;
import io.penstock.protocol.jetstream.GoTime;
import io.penstock.protocol.jetstream.InvalidJsonException;
import io.penstock.protocol.jetstream.JetStreamJson;
import io.penstock.protocol.jetstream.JsError;
import io.penstock.protocol.jetstream.MessageGetRequest;
import io.penstock.protocol.jetstream.StorageType;
import io.penstock.storage.StoredMessage;
import io.penstock.storage.StreamState;

/** Requests for single stored messages. */
public final class MessageRequests {
    private final JetStreamOptions options;

    public MessageRequests(JetStreamOptions options) {
        this.options = options;
    }

    public void get(ApiCall call, String name) throws InvalidJsonException {
        if (Calls.isEmpty(call.body())) {
            throw JsError.BAD_REQUEST.raise();
        }
        MessageGetRequest request = JetStreamJson.read(call.body(), MessageGetRequest.class, options.strict());
        if (request.batch() > 0 || request.maxBytes() > 0 || !isOne(request)) {
            throw JsError.BAD_REQUEST.raise();
        }
        if (MessageScan.isAsked(call)) {
            SlicedRequest.start(call, Calls.currentStream(call, name), new MessageScan(call, request));
            return;
        }
        SlicedRequest.start(call, Calls.currentStream(call, name), new MessageSearch(request) {
            @Override
            void answer(StoredMessage message) {
                found(call, request, message);
            }
        });
    }

    private static void found(ApiCall call, MessageGetRequest request, StoredMessage message) {
        if (message == null) {
            throw JsError.NO_MESSAGE_FOUND.raise();
        }
        ObjectNode m = JetStreamJson.object();
        m.put("subject", Subjects.toUtf8(message.subject())).put("seq", message.sequence());
        if (message.headers().length > 0 && !request.noHdr()) {
            m.put("hdrs", message.headers());
        }
        if (message.payload().length > 0) {
            m.put("data", message.payload());
        }
        m.put("time", GoTime.format(message.timestampNanos()));
        ObjectNode fields = JetStreamJson.object();
        fields.set("message", m);
        Responder.ok(call, "stream_msg_get_response", fields);
    }

    /** Whether the request names exactly one message. */
    static boolean isOne(MessageGetRequest r) {
        boolean last = !r.lastBySubj().isEmpty();
        boolean next = !r.nextBySubj().isEmpty();
        boolean sequence = r.seq() > 0;
        boolean time = r.startTime() != null;
        if (last) {
            return !next && !sequence && !time;
        }
        if (sequence && time) {
            return false;
        }
        return next || sequence || time;
    }

    public void delete(ApiCall call, String name) throws InvalidJsonException {
        if (Calls.isEmpty(call.body())) {
            throw JsError.BAD_REQUEST.raise();
        }
        Requests.MessageDelete request =
                JetStreamJson.read(call.body(), Requests.MessageDelete.class, options.strict());
        StreamLeader stream = Calls.stream(call, name);
        if (stream.machine().config().sealed()) {
            throw JsError.STREAM_SEALED.raise();
        }
        if (stream.machine().config().denyDelete()) {
            throw JsError.STREAM_MSG_DELETE_FAILED.raise("message delete not permitted");
        }
        DeleteRecord record = ErasureAdmission.admit(stream, request.seq(), !request.noErase());
        Immediate.propose(
                stream,
                RecordType.MESSAGE_DELETE,
                record.write(new ByteWriter(16)).toBytes(),
                () -> record.apply(stream.machine()),
                AuditEvents.withStreamEvent(
                        call, Calls.waiter(call, result -> deleted(call, stream, request.seq(), result))));
    }

    private static void deleted(ApiCall call, StreamLeader stream, long sequence, ApplyResult result) {
        String type = "stream_msg_delete_response";
        if (result instanceof ApplyResult.Refused refused) {
            Responder.refused(call, type, refused);
        } else if (result == ApplyResult.Status.DONE) {
            Responder.successWithoutEvent(call, type);
        } else {
            Responder.error(call, type, absent(stream.machine(), sequence));
        }
    }

    /** Clients branch on these codes: only a file stream tells a sequence outside its range from a gap within. */
    private static ApiError absent(StreamMachine stream, long sequence) {
        StreamState state = stream.store().state();
        if (stream.config().storage() == StorageType.FILE) {
            if (sequence > state.lastSequence()) {
                return JsError.STREAM_MSG_DELETE_FAILED.of("stream store EOF");
            }
            if (state.messages() == 0 || sequence < state.firstSequence()) {
                return JsError.STREAM_MSG_DELETE_FAILED.of("no message found");
            }
        }
        return JsError.SEQUENCE_NOT_FOUND.of(Long.toString(sequence));
    }
}
