package io.penstock.jetstream.api.request;

import com.fasterxml.jackson.databind.node.ObjectNode;
import io.penstock.broker.internal.MessageOrigin;
import io.penstock.jetstream.account.AccountContext;
import io.penstock.jetstream.account.AuditOutbox;
import io.penstock.jetstream.host.ApiCall;
import io.penstock.jetstream.host.ApiSubjects;
import io.penstock.protocol.Subjects;
import io.penstock.protocol.jetstream.ApiError;
import io.penstock.protocol.jetstream.ConsumerConfig;
import io.penstock.protocol.jetstream.JetStreamJson;
import io.penstock.protocol.jetstream.JsError;
import io.penstock.protocol.mqtt.MqttStreams;
import java.util.Map;

/**
 * Publishes what clients create, change and delete on {@code $SYS.ACCOUNT.<account>.JS.AUDIT} in the system account, for
 * the control plane's audit log. The node that answers a request publishes its event, unless the metadata's log
 * carries it. Called on the loop.
 */
public final class AuditEvents {
    private static final String STREAM_DELETE = "stream.delete";

    /** Longer texts are cut, so that a client cannot choose the size of an event. */
    private static final int MAX_TEXT_CHARS = 255;

    /** Actions by the subject of their request, up to the name of the stream. */
    private static final Map<String, String> STREAM_ACTIONS = Map.of(
            "$JS.API.STREAM.CREATE.", "stream.create",
            "$JS.API.STREAM.UPDATE.", "stream.update",
            "$JS.API.STREAM.DELETE.", STREAM_DELETE,
            "$JS.API.STREAM.PURGE.", "stream.purge",
            "$JS.API.STREAM.MSG.DELETE.", "stream.message_delete");

    private AuditEvents() {}

    /**
     * A request was answered; publishes an event if it was one to change a stream.
     *
     * @param error why it was refused, or null
     */
    public static void answered(ApiCall call, ApiError error) {
        STREAM_ACTIONS.forEach((prefix, action) -> {
            if (call.subject().startsWith(prefix)) {
                publish(call, action, Subjects.toUtf8(ApiSubjects.stream(call.subject())), null, error);
            }
        });
    }

    /** The event of a stream's deletion that is yet to be logged, or null if the request gives none. */
    public static byte[] ofDeletion(ApiCall call, String stream) {
        return call.isPart() ? null : event(call, STREAM_DELETE, stream, null, null);
    }

    /** A restore has ended; {@code error} is null when the stream is there. */
    public static void restored(ApiCall call, String stream, ApiError error) {
        publish(call, "stream.restore", stream, null, error);
    }

    /**
     * A consumer was changed. Ephemeral consumers are left out: every watcher of a bucket makes one.
     *
     * @param verb create, update or delete
     */
    public static void consumer(ApiCall call, String verb, String stream, ConsumerConfig config) {
        if (!config.durableName().isEmpty()) {
            publish(call, "consumer." + verb, stream, config.durableName(), null);
        }
    }

    private static void publish(ApiCall call, String action, String stream, String consumer, ApiError error) {
        byte[] event = event(call, action, stream, consumer, error);
        if (event != null) {
            AccountContext account = call.account().context();
            account.shared().audit().publish(account, kind(action, error), event);
        }
    }

    private static AuditOutbox.Kind kind(String action, ApiError error) {
        if (error != null || !(action.endsWith("delete") || action.endsWith("purge"))) {
            return AuditOutbox.Kind.OTHER;
        }
        return action.equals(STREAM_DELETE) ? AuditOutbox.Kind.STREAM_DELETION : AuditOutbox.Kind.OTHER_REMOVAL;
    }

    private static byte[] event(ApiCall call, String action, String stream, String consumer, ApiError error) {
        // While there is no leader every node refuses the request, which would give one event per node.
        boolean unavailable = error != null && error.equals(JsError.CLUSTER_NOT_AVAIL.of());
        if (unavailable || call.management() || MqttStreams.isMqtt(stream)) {
            return null;
        }
        ObjectNode event = AuditOutbox.event(call.account().context(), action).put("stream", cut(stream));
        if (consumer != null) {
            event.put("consumer", consumer);
        }
        ObjectNode sender = event.putObject("client");
        MessageOrigin origin = call.origin();
        if (origin != null) {
            sender.put("user", cut(origin.user())).put("name_tag", cut(origin.nameTag()));
            sender.put("host", cut(origin.host())).put("name", cut(origin.name()));
            if (!cut(origin.issuerKey()).isEmpty()) {
                sender.put("issuer_key", origin.issuerKey());
            }
        }
        if (error != null) {
            event.set("error", JetStreamJson.tree(error).put("description", cut(error.description())));
        }
        return JetStreamJson.write(event);
    }

    private static String cut(String text) {
        if (text == null || text.length() <= MAX_TEXT_CHARS) {
            return text == null ? "" : text;
        }
        boolean splitsPair = Character.isHighSurrogate(text.charAt(MAX_TEXT_CHARS - 1));
        return text.substring(0, splitsPair ? MAX_TEXT_CHARS - 1 : MAX_TEXT_CHARS);
    }
}
