package io.penstock.jetstream.api.request;

import io.penstock.broker.internal.JetStreamLimits;
import io.penstock.jetstream.host.ApiCall;
import io.penstock.jetstream.host.ApiSubjects;
import io.penstock.jetstream.state.header.Headers;
import io.penstock.protocol.jetstream.ApiError;
import io.penstock.protocol.jetstream.OwnError;
import io.penstock.protocol.mqtt.MqttStreams;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** Keeps tenants' API requests away from the MQTT streams, whose messages are subject to each device's permissions. */
public final class MqttGuard {
    /** Has only counts. Without a control plane, clients have no other way to see dropped messages. */
    private static final String STATUS = "$JS.API.STREAM.MQTT_STATUS." + MqttStreams.QUEUE;

    /** For the same reason, accounts outside the service can read and remove their dead letters, and free a client id. */
    private static final Set<String> OUTSIDE_THE_SERVICE = Stream.concat(
                    Stream.of("INFO", "MSG.GET", "MSG.DELETE", "PURGE")
                            .map(verb -> verb + "." + MqttStreams.DEAD_LETTERS),
                    Stream.of("MQTT_REMOVE." + MqttStreams.QUEUE))
            .map(request -> "$JS.API.STREAM." + request)
            .collect(Collectors.toUnmodifiableSet());

    private MqttGuard() {}

    /** Answers the request with an error and returns true, unless it may go on. Each node that hears it answers. */
    public static boolean refuses(ApiCall call, String type) {
        String stream = call.subject().contains("$MQTT/") ? ApiSubjects.stream(call.subject()) : null;
        if (!MqttStreams.isMqtt(stream) || call.subject().equals(STATUS)) {
            return false;
        }
        JetStreamLimits limits = call.account().limits();
        if (OUTSIDE_THE_SERVICE.contains(call.subject()) && limits != null && !limits.pooled()) {
            return false;
        }
        // Consumers' dead letters travel with a management inbox too, but on a tenant's behalf.
        if (call.subject().startsWith("$JS.API.STREAM.LETTERS.") || ApiSubjects.asksForMessages(call.subject())) {
            return true;
        }
        if (call.trusted() && call.subject().startsWith("$JS.API.STREAM.")) {
            return false;
        }
        if (call.reply() != null) {
            ApiError error = OwnError.MQTT_STREAM.of("stream " + stream + " is reserved for MQTT");
            call.account().send(call.reply(), null, Headers.NONE, Responder.error(type, error));
        }
        return true;
    }
}
