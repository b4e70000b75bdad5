package io.penstock.jetstream.api.stream;

import com.fasterxml.jackson.annotation.JsonProperty;
import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.penstock.jetstream.account.RemoteStream;
import io.penstock.jetstream.api.request.Calls;
import io.penstock.jetstream.api.request.Responder;
import io.penstock.jetstream.api.request.ResponseTypes;
import io.penstock.jetstream.consumer.deadletter.LetterCalls;
import io.penstock.jetstream.consumer.deadletter.LetterReply;
import io.penstock.jetstream.consumer.deadletter.LetterRequest;
import io.penstock.jetstream.failover.origin.Uncopied;
import io.penstock.jetstream.failover.wire.FailoverRequests;
import io.penstock.jetstream.host.ApiCall;
import io.penstock.jetstream.state.consumer.ConsumerState;
import io.penstock.jetstream.state.consumer.RedrivenJobs;
import io.penstock.jetstream.state.consumer.RedrivenMessage;
import io.penstock.jetstream.state.source.Failover;
import io.penstock.jetstream.state.source.StreamRole;
import io.penstock.jetstream.stream.StreamLeader;
import io.penstock.protocol.SubjectFilter;
import io.penstock.protocol.Subjects;
import io.penstock.protocol.jetstream.ApiError;
import io.penstock.protocol.jetstream.InvalidJsonException;
import io.penstock.protocol.jetstream.JetStreamJson;
import io.penstock.protocol.jetstream.JsError;
import io.penstock.protocol.jetstream.JsException;
import io.penstock.protocol.jetstream.OwnError;
import io.penstock.protocol.jetstream.StreamConfig;
import io.penstock.storage.StreamStore;
import java.util.Base64;
import java.util.List;

/** Tells the control plane what only a superseded stream has. Called on the stream's loop. */
public final class UncopiedRequests {
    private static final String TYPE = ResponseTypes.STREAM_UNCOPIED;

    /**
     * @param startSeq the caller knows that the successor had the messages before it
     * @param offset how many jobs to leave out
     */
    record Page(
            @JsonProperty("start_seq") long startSeq,
            @JsonProperty("offset") long offset) {}

    private UncopiedRequests() {}

    public static void handle(ApiCall call, String name) throws InvalidJsonException {
        Calls.expectManagement(call);
        Page page = Calls.optional(call, Page.class, true);
        if (page.startSeq < 0 || page.offset < 0) {
            throw JsError.BAD_REQUEST.raise();
        }
        StreamLeader stream = Calls.stream(call, name);
        RemoteStream successor = successorOf(stream);
        if (successor == null) {
            answer(call, stream, page, null);
            return;
        }
        LetterCalls letters = new LetterCalls(stream.account());
        letters.ask(
                successor.name(),
                FailoverRequests.past(stream.machine().features().erasures()),
                reply -> {
                    letters.close();
                    try {
                        if (Calls.stillLed(call, TYPE, stream)) {
                            var _ = successorOf(stream);
                            answer(call, stream, page, reply);
                        }
                    } catch (RuntimeException e) {
                        Responder.failed(call, TYPE, e);
                    }
                });
    }

    /** Refuses a stream that is not superseded. Returns null when its successor is gone. */
    private static RemoteStream successorOf(StreamLeader stream) {
        StreamConfig config = stream.machine().config();
        StreamRole role = stream.account().role(config);
        if (role == StreamRole.HANDING_OVER) {
            throw JsError.CLUSTER_NOT_AVAIL.raise();
        }
        if (role != StreamRole.SUPERSEDED) {
            throw OwnError.PROMOTION_ABORTED.raise("the stream is not superseded");
        }
        return stream.account().remote().formerNames().successorOf(config);
    }

    private static void answer(ApiCall call, StreamLeader stream, Page page, LetterReply reply) {
        Uncopied uncopied = Uncopied.of(stream, reply);
        ApiError refusal = uncopied.refusal();
        if (call.isPart()) {
            // This region's catalog is about to demote the stream.
            if (refusal != null) {
                throw new JsException(refusal);
            }
            Responder.ok(call, TYPE, JetStreamJson.object().set("config", JetStreamJson.tree(uncopied.asStandby())));
            return;
        }
        StreamStore store = stream.machine().store();
        long first = uncopied.firstSequence(page.startSeq);
        long last = store.state().lastSequence();
        ObjectNode fields = JetStreamJson.object()
                .put("in_place", refusal == null)
                .put("identity", stream.identity())
                .put("last_seq", last)
                .put("copied_seq", uncopied.copiedSequence())
                .put("first_seq", first)
                .put("messages", first == 0 ? 0 : store.pending(SubjectFilter.ALL, first, last, false));
        uncopied.erasures().forEach(fields.putArray("erased")::add);
        if (refusal != null) {
            fields.put("reason", refusal.description());
        }
        addJobs(Failover.firstName(stream.machine().config()), uncopied.jobs(), page.offset, fields);
        Responder.ok(call, TYPE, fields);
    }

    private static void addJobs(String stream, List<RedrivenJobs.OfConsumer> all, long offset, ObjectNode fields) {
        ArrayNode shown = fields.put("offset", offset).putArray("jobs");
        long total = 0;
        long bytes = 0;
        for (RedrivenJobs.OfConsumer found : all) {
            ConsumerState consumer = found.consumer();
            for (RedrivenMessage job : found.jobs()) {
                if (total++ >= offset
                        && shown.size() < LetterRequest.MOST_MESSAGES
                        && bytes < LetterRequest.MOST_BYTES) {
                    shown.addObject()
                            .put("stream", stream)
                            .put("seq", job.sequence())
                            .put("consumer", consumer.name())
                            .put("id", consumer.name() + "/" + consumer.created() + "/" + job.key())
                            .put("subject", Subjects.toUtf8(job.subject()))
                            .put(
                                    "hdrs",
                                    Base64.getEncoder()
                                            .encodeToString(job.stored().headers()))
                            .put("data", Base64.getEncoder().encodeToString(job.payload()));
                    bytes += job.memoryBytes();
                }
            }
        }
        fields.put("total", total);
    }
}
