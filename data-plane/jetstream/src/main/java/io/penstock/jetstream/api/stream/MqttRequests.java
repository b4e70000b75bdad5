package io.penstock.jetstream.api.stream;

import com.fasterxml.jackson.annotation.JsonProperty;
import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.penstock.jetstream.api.request.Calls;
import io.penstock.jetstream.api.request.Responder;
import io.penstock.jetstream.api.request.ResponseTypes;
import io.penstock.jetstream.host.ApiCall;
import io.penstock.jetstream.mqtt.leader.MqttLeader;
import io.penstock.jetstream.state.mqtt.MqttAttachment;
import io.penstock.jetstream.state.mqtt.MqttDrop;
import io.penstock.jetstream.state.mqtt.MqttSessionState;
import io.penstock.jetstream.state.mqtt.MqttSessionTable;
import io.penstock.jetstream.stream.StreamLeader;
import io.penstock.protocol.jetstream.GoTime;
import io.penstock.protocol.jetstream.InvalidJsonException;
import io.penstock.protocol.jetstream.JetStreamJson;
import io.penstock.protocol.jetstream.JsError;
import io.penstock.protocol.mqtt.MqttStreams;
import java.util.Iterator;
import java.util.Locale;
import java.util.function.Consumer;

/** Answers the control plane's requests about MQTT sessions, on the leader of the account's queue. */
public final class MqttRequests {
    private static final int MAX_PAGE_SESSIONS = 256;

    /** A page ends once its client ids and filters have about this size. */
    private static final int MAX_PAGE_CHARS = 64 << 10;

    private record Body(
            @JsonProperty("client_id") String clientId,
            @JsonProperty("after") String after,
            @JsonProperty("limit") Integer limit) {}

    private MqttRequests() {}

    public static void status(ApiCall call, String name) {
        StreamLeader queue = queue(call, name);
        MqttSessionTable table = queue.machine().features().mqtt();
        ObjectNode fields = JetStreamJson.object()
                .put("sessions", table.sessionCount())
                .put("connected", table.connectedCount())
                .put("shared_groups", table.groupCount())
                .put(
                        "max_sessions",
                        MqttSessionTable.maxSessions(call.account().client().maxConnections()))
                .put("counted_since", time(queue.machine().created()));
        ObjectNode counts = fields.putObject("dropped");
        ObjectNode times = fields.putObject("dropped_at");
        for (MqttDrop reason : MqttDrop.values()) {
            String key = reason.name().toLowerCase(Locale.ROOT);
            counts.put(key, table.dropped(reason));
            if (table.droppedAt(reason) > 0) {
                times.put(key, time(table.droppedAt(reason)));
            }
        }
        Responder.ok(call, ResponseTypes.STREAM_MQTT, fields);
    }

    public static void sessions(ApiCall call, String name) throws InvalidJsonException {
        Body body = Calls.optional(call, Body.class, false);
        MqttSessionTable table = queue(call, name).machine().features().mqtt();
        ObjectNode fields = JetStreamJson.object();
        ArrayNode page = fields.putArray("sessions");
        if (body.clientId == null) {
            fields.put("next", fill(page, table, body));
        } else if (table.session(body.clientId) != null) {
            show(page.addObject(), table.session(body.clientId));
        }
        Responder.ok(call, ResponseTypes.STREAM_MQTT, fields);
    }

    /** Returns the cursor of the next page, or null. */
    private static String fill(ArrayNode page, MqttSessionTable table, Body body) {
        int limit = body.limit == null ? MAX_PAGE_SESSIONS : Math.clamp(body.limit, 1, MAX_PAGE_SESSIONS);
        Iterator<MqttSessionState> sessions = table.sessionsFrom(body.after == null ? "" : body.after + '\0');
        String last = null;
        int chars = 0;
        while (sessions.hasNext() && page.size() < limit && chars < MAX_PAGE_CHARS) {
            MqttSessionState session = sessions.next();
            show(page.addObject(), session);
            last = session.name();
            chars += last.length()
                    + session.subscriptions().stream()
                            .mapToInt(one -> 32 + one.filter().length())
                            .sum();
        }
        return sessions.hasNext() ? last : null;
    }

    private static void show(ObjectNode fields, MqttSessionState session) {
        MqttAttachment attachment = session.attachment();
        fields.put("client_id", session.name())
                .put("connected", session.owner() != null)
                .put("in_flight", session.inFlightCount())
                .put("has_will", attachment.will().length > 0);
        if (attachment.expiresAt() != Long.MAX_VALUE) {
            fields.put("expires_at", time(attachment.expiresAt()));
        }
        ArrayNode subscriptions = fields.putArray("subscriptions");
        session.subscriptions()
                .forEach(one ->
                        subscriptions.addObject().put("filter", one.filter()).put("qos", one.qos()));
    }

    public static void remove(ApiCall call, String name) throws InvalidJsonException {
        String clientId = Calls.optional(call, Body.class, false).clientId;
        if (clientId == null) {
            throw JsError.BAD_REQUEST.raise();
        }
        MqttLeader leader = queue(call, name).feature(MqttLeader.class);
        Consumer<Boolean> answer = existed -> Responder.ok(
                call, ResponseTypes.STREAM_MQTT, JetStreamJson.object().put("removed", existed));
        if (leader == null || !leader.remove(clientId, answer)) {
            throw JsError.CLUSTER_NOT_AVAIL.raise();
        }
    }

    private static StreamLeader queue(ApiCall call, String name) {
        StreamLeader stream = Calls.currentStream(call, name);
        if (!name.equals(MqttStreams.QUEUE)) {
            throw JsError.BAD_REQUEST.raise();
        }
        return stream;
    }

    private static String time(long nanos) {
        return GoTime.format(GoTime.instant(nanos));
    }
}
