package io.penstock.protocol.jetstream;

/** The JetStream errors that only Penstock has. */
public enum OwnError {
    SCHEMA_VIOLATION(19001, 400),
    SCHEMA_UNKNOWN_ID(19002, 400),
    SCHEMA_TOO_COSTLY(19003, 400),
    SCHEMA_UNAVAILABLE(19004, 503),
    SCHEMAS_INVALID(19005, 400),
    SCHEMAS_WRONG_GENERATION(19006, 409),
    SCHEMAS_MANAGED(19007, 403),
    CLUSTER_NOT_UPGRADED(19008, 503),
    PRODUCER_OUT_OF_ORDER(19010, 400),
    PRODUCER_INVALID(19011, 400),
    MQTT_STREAM(19020, 403),
    PROMOTION_ABORTED(19030, 409),
    PROMOTION_PENDING(19031, 503),
    STREAM_DELETED(19040, 409),
    UNCONFIRMED(19050, 503),
    SCHEDULE_REFUSED(19060, 400),
    SCHEDULE_NOT_PENDING(19061, 400);

    private final int code;
    private final int httpCode;

    OwnError(int code, int httpCode) {
        this.code = code;
        this.httpCode = httpCode;
    }

    /** The value of {@code err_code}. */
    public int code() {
        return code;
    }

    public ApiError of(String description) {
        return new ApiError(httpCode, code, description);
    }

    public JsException raise(String description) {
        return new JsException(of(description));
    }
}
