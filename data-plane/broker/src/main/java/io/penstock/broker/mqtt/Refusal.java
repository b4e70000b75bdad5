package io.penstock.broker.mqtt;

import io.penstock.broker.mqtt.port.Loss;
import io.penstock.broker.mqtt.port.Result;
import io.penstock.broker.permission.Permissions;
import io.penstock.protocol.mqtt.MqttTopics;

/** A reason code with its explanation for the client. */
record Refusal(Reason reason, String text) {

    static Refusal of(Result.Failed<?> failed) {
        return new Refusal(Reason.of(failed.failure()), failed.reason());
    }

    /**
     * Names the topic that is at fault in a denied message.
     *
     * @param action such as "publish"
     * @param reply the subject of its response topic, or null
     */
    static Refusal denied(Permissions permissions, String action, String subject, String reply) {
        boolean forReply = reply != null
                && permissions.isDevice()
                && permissions.canPublish(subject)
                && !permissions.canAskForReplyOn(reply);
        return new Refusal(
                Reason.NOT_AUTHORIZED,
                forReply
                        ? "the response topic " + MqttTopics.toTopic(reply) + " is not one of this device's topics"
                        : "this user may not " + action + " to " + MqttTopics.toTopic(subject));
    }

    /** Whether the request may have taken effect. The connection then closes, so that the client repeats it. */
    boolean isUncertain() {
        return reason == Reason.SERVER_BUSY || reason == Reason.TAKEN_OVER || reason == Reason.ADMINISTRATIVE_ACTION;
    }

    Loss loss() {
        return switch (reason) {
            case NOT_AUTHORIZED -> Loss.PUBLISH_DENIED;
            case TOPIC_INVALID -> Loss.PUBLISH_INVALID;
            case QUOTA_EXCEEDED -> Loss.PUBLISH_LIMIT;
            default -> Loss.PUBLISH_REJECTED;
        };
    }
}
