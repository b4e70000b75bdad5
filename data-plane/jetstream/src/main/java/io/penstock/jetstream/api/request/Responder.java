package io.penstock.jetstream.api.request;

import com.fasterxml.jackson.databind.node.ObjectNode;
import io.penstock.broker.ConnectionKind;
import io.penstock.jetstream.host.ApiCall;
import io.penstock.jetstream.host.GroupHost;
import io.penstock.jetstream.state.ApplyResult;
import io.penstock.jetstream.state.header.Headers;
import io.penstock.jetstream.state.source.ShownReplicas;
import io.penstock.protocol.jetstream.ApiError;
import io.penstock.protocol.jetstream.GoTime;
import io.penstock.protocol.jetstream.JetStreamJson;
import io.penstock.protocol.jetstream.JsError;
import io.penstock.protocol.jetstream.JsException;
import io.penstock.storage.DamagedMessageException;
import io.penstock.storage.ReadFailedException;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Writes the answers of the API: type, error, then the fields of the answer. */
public final class Responder {
    private static final Logger LOG = LoggerFactory.getLogger(Responder.class);
    private static final String PREFIX = "io.nats.jetstream.api.v1.";
    private static final String OWN_PREFIX = "io.penstock.jetstream.api.v1.";

    private Responder() {}

    public static void ok(ApiCall call, String type, ObjectNode fields) {
        // A backup keeps the stream's real configuration.
        boolean shown = type.startsWith("stream_") && !type.equals("stream_snapshot_response");
        send(call, null, answer(type, null, shown ? asAsked(call, fields) : fields));
    }

    /**
     * Shows a client a stream, or a list of them, with the replicas that it declared and under the former name that it used.
     * Clients derive subjects and bucket names from that name.
     */
    public static ObjectNode asAsked(ApiCall call, ObjectNode info) {
        if (!call.trusted()) {
            ShownReplicas.showTo(info);
            info.path("streams").forEach(ShownReplicas::showTo);
        }
        if (!call.formerName().isEmpty() && info.has("created") && info.get("config") instanceof ObjectNode config) {
            config.put("name", call.formerName());
        }
        return info;
    }

    /** A successful answer with a header block. */
    public static void ok(ApiCall call, String type, byte[] headers, ObjectNode fields) {
        send(call, null, headers, answer(type, null, fields));
    }

    /** The bytes of a successful answer. Any thread. */
    public static byte[] encode(String type, ObjectNode fields) {
        return answer(type, null, fields);
    }

    /** Sends what {@link #encode} gave. */
    public static void encoded(ApiCall call, byte[] answer) {
        send(call, null, answer);
    }

    public static void success(ApiCall call, String type) {
        ok(call, type, JetStreamJson.object().put("success", true));
    }

    /** As {@link #success}, for a change whose record carries its audit event. */
    public static void successWithoutEvent(ApiCall call, String type) {
        okWithoutEvent(call, type, JetStreamJson.object().put("success", true));
    }

    /** As {@link #ok}, for a change of a stream whose record carries its audit event. */
    public static void okWithoutEvent(ApiCall call, String type, ObjectNode fields) {
        reply(call, null, Headers.NONE, answer(type, null, asAsked(call, fields)));
    }

    /** An error for a change that was made, and whose audit event says so. */
    public static void errorWithoutEvent(ApiCall call, String type, ApiError error) {
        reply(call, error, Headers.NONE, error(type, error));
    }

    /** Tells why a record was refused; not that the stream is gone, in a cluster: who has it, or the metadata, knows. */
    public static void refused(ApiCall call, String type, ApplyResult.Refused refused) {
        if (refused != ApplyResult.GONE || !call.account().host().clustered()) {
            error(call, type, refused.error());
        } else {
            call.skip();
        }
    }

    public static void error(ApiCall call, String type, ApiError error) {
        ApiError told = type.equals("consumer_create_response") && !call.management() ? retried(error) : error;
        send(call, told, error(type, told));
    }

    /** Libraries close a watcher for good if its stream is offline, but create its consumer again after 10023. */
    private static ApiError retried(ApiError error) {
        if (error.errCode() != JsError.STREAM_OFFLINE.code()
                && error.errCode() != JsError.STREAM_OFFLINE_REASON.code()) {
            return error;
        }
        ApiError again = JsError.INSUFFICIENT_RESOURCES.of();
        return new ApiError(again.code(), again.errCode(), again.description() + ": " + error.description());
    }

    /** Answers a request whose handler threw. */
    public static void failed(ApiCall call, String type, RuntimeException cause) {
        ApiError error = switch (cause) {
            case JsException refusal -> refusal.error();
            case ReadFailedException e -> {
                LOG.warn(
                        "request {} of account {} failed: {}",
                        call.subject(),
                        call.account().name(),
                        e.getMessage());
                yield JsError.STREAM_GENERAL_ERROR.of(e.description());
            }
            case DamagedMessageException e -> JsError.STREAM_GENERAL_ERROR.of(e.description());
            default -> {
                LOG.error(
                        "request {} of account {} failed",
                        call.subject(),
                        call.account().name(),
                        cause);
                yield JsError.STREAM_GENERAL_ERROR.of("internal error, see the server's log");
            }
        };
        error(call, type, error);
    }

    public static byte[] error(String type, ApiError error) {
        ObjectNode fields = JetStreamJson.object();
        switch (type) {
            case "stream_names_response" -> page(fields).putNull("streams");
            case "stream_list_response" -> page(fields).putArray("streams");
            case "consumer_reset_response" -> fields.put("reset_seq", 0);
            case "consumer_names_response", "consumer_list_response" ->
                page(fields).putArray("consumers");
            case "stream_info_response" -> page(fields);
            case "stream_restore_response" -> fields.put("deliver_subject", "");
            case "stream_purge_response" -> fields.put("purged", 0);
            case "consumer_pause_response" ->
                fields.put("paused", false).put("pause_until", GoTime.format(GoTime.ZERO));
            default -> {
                // The others have nothing beside the error.
            }
        }
        return answer(type, error, fields);
    }

    private static ObjectNode page(ObjectNode fields) {
        return fields.put("total", 0).put("offset", 0).put("limit", 0);
    }

    private static byte[] answer(String type, ApiError error, ObjectNode fields) {
        ObjectNode response = JetStreamJson.object();
        response.put("type", (ResponseTypes.OWN.contains(type) ? OWN_PREFIX : PREFIX) + type);
        if (error != null) {
            response.set("error", JetStreamJson.tree(error));
        }
        response.setAll(fields);
        return JetStreamJson.write(response);
    }

    private static void send(ApiCall call, ApiError error, byte[] bytes) {
        send(call, error, Headers.NONE, bytes);
    }

    private static void send(ApiCall call, ApiError error, byte[] headers, byte[] bytes) {
        if (!call.isPart()) {
            AuditEvents.answered(call, error);
        }
        reply(call, error, headers, bytes);
    }

    private static void reply(ApiCall call, ApiError error, byte[] headers, byte[] bytes) {
        if (call.reply() != null) {
            AuditEvents.sendAnswer(call, headers, bytes);
        }
        if (call.answered() != null) {
            call.answered().run();
        }
        if (call.isPart()) {
            return;
        }
        if (!call.management()) {
            call.account().context().shared().countApi(error != null);
        }
        GroupHost host = call.account().host();
        host.options().latencies().apiRequest().record(host.loop().steady() - call.heard());
        if (!isOfManagedCopy(call)) {
            call.account().advisories().audit(call.subject(), call.body(), call.origin(), bytes);
        }
    }

    /** A managed account pays for each advisory that it hears, so the requests of its mirrors and sources cause none. */
    private static boolean isOfManagedCopy(ApiCall call) {
        return call.account().limits().managed()
                && call.origin() != null
                && ConnectionKind.JETSTREAM.text().equals(call.origin().kind());
    }
}
