package io.penstock.jetstream.state.mqtt;

/** Why a message was dropped. All but the first have the names of the broker's {@code Loss}. The codes are stored. */
public enum MqttDrop {
    /** The full queue discarded a message that a session still needed. */
    QUEUE_FULL(0),
    PUBLISH_DENIED(1),
    PUBLISH_INVALID(2),
    PUBLISH_LIMIT(3),
    PUBLISH_REJECTED(4),
    DELIVERY_DENIED(5),
    DELIVERY_TOO_LARGE(6),
    DEAD_LETTER_DISCARDED(7);

    final int code;

    MqttDrop(int code) {
        this.code = code;
    }

    static MqttDrop of(int code) {
        for (MqttDrop reason : values()) {
            if (reason.code == code) {
                return reason;
            }
        }
        throw new IllegalStateException("unknown reason " + code + " for a dropped MQTT message");
    }
}
