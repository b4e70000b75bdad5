package io.penstock.broker.mqtt;

import io.penstock.broker.mqtt.port.Loss;
import io.penstock.broker.mqtt.port.Result;

/** A reason code with its explanation for the client. */
record Refusal(Reason reason, String text) {

    static Refusal of(Result.Failed<?> failed) {
        return new Refusal(Reason.of(failed.failure()), failed.reason());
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
