package io.penstock.controlplane.streams.mqtt;

import com.fasterxml.jackson.databind.JsonNode;
import io.penstock.controlplane.platform.api.Doc;
import io.penstock.controlplane.platform.api.Schema;
import java.util.List;

/** The broker's count of the messages that it dropped or refused for one reason. */
@Schema
public record MqttDrops(
        @Doc(value = "Begins with `publish_` if the message was refused on arrival.", examples = "queue_full")
        String reason,

        long count,
        String description) {

    /** Reads the answer to {@code MQTT_STATUS}, including the reasons that stand at zero. */
    public static List<MqttDrops> of(JsonNode counts) {
        return counts.path("dropped")
                .propertyStream()
                .map(entry -> new MqttDrops(entry.getKey(), entry.getValue().asLong(), describe(entry.getKey())))
                .toList();
    }

    public boolean refusedOnArrival() {
        return reason.startsWith("publish_");
    }

    /** Whether these messages are also counted under the reason for their refusal. */
    public boolean countedTwice() {
        return reason.equals("dead_letter_discarded");
    }

    private static String describe(String reason) {
        return switch (reason) {
            case "queue_full" -> "The queue was full";
            case "delivery_denied" -> "The subscriber may not receive the topic";
            case "delivery_too_large" -> "Larger than the subscriber's maximum packet size";
            case "publish_denied" -> "The client may not publish to the topic";
            case "publish_invalid" -> "The topic maps to no subject";
            case "publish_limit" -> "A limit or a restriction was reached";
            case "publish_rejected" -> "A stream or its schema refused the message";
            case "dead_letter_discarded" -> "Refused, and the dead letters had no room for it";
            default -> reason.replace('_', ' ');
        };
    }
}
