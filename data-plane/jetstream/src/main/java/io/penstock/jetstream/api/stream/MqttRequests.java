package io.penstock.jetstream.api.stream;

import com.fasterxml.jackson.annotation.JsonProperty;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.penstock.jetstream.api.request.Calls;
import io.penstock.jetstream.api.request.Responder;
import io.penstock.jetstream.api.request.ResponseTypes;
import io.penstock.jetstream.host.ApiCall;
import io.penstock.jetstream.mqtt.leader.MqttLeader;
import io.penstock.jetstream.state.mqtt.MqttDrop;
import io.penstock.jetstream.state.mqtt.MqttSessionTable;
import io.penstock.jetstream.stream.StreamLeader;
import io.penstock.protocol.jetstream.GoTime;
import io.penstock.protocol.jetstream.InvalidJsonException;
import io.penstock.protocol.jetstream.JetStreamJson;
import io.penstock.protocol.jetstream.JsError;
import io.penstock.protocol.mqtt.MqttStreams;
import java.util.Locale;
import java.util.function.Consumer;

/** Answers the control plane's requests about MQTT sessions, on the leader of the account's queue. */
public final class MqttRequests {
    private record Body(@JsonProperty("client_id") String clientId) {}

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
        MqttSessionPage.Query query = Calls.optional(call, MqttSessionPage.Query.class, false);
        StreamLeader queue = queue(call, name);
        SlicedRequest.start(
                call,
                queue,
                new MqttSessionPage(call, queue.machine().features().mqtt(), query));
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
