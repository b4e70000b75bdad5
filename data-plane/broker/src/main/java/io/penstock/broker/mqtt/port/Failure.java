package io.penstock.broker.mqtt.port;

import io.penstock.protocol.jetstream.ApiError;
import io.penstock.protocol.jetstream.JsError;
import java.util.Set;

/** Why a request failed or a connection lost its session. */
public enum Failure {
    /** No answer came in time, so the request may or may not have taken effect. */
    UNAVAILABLE,
    /** A limit is reached; the same request may succeed later. */
    LIMIT,
    /** The request can never succeed, as with a message that is too large to store. */
    REJECTED,
    /** Another connection has attached with this client id. */
    TAKEN_OVER,
    /** An administrator removed the session. */
    REMOVED,
    /** The client id has a stored session of another user. Only a request with a user's name gets this. */
    FOREIGN_SESSION;

    private static final Set<Integer> LIMIT_ERRORS = Set.of(
            JsError.ACCOUNT_RESOURCES_EXCEEDED.code(),
            JsError.INSUFFICIENT_RESOURCES.code(),
            JsError.MEMORY_RESOURCES_EXCEEDED.code(),
            JsError.STORAGE_RESOURCES_EXCEEDED.code(),
            JsError.STREAM_STORE_FAILED.code(),
            JsError.NO_LIMITS.code());

    /** Classifies the error with which a tenant's stream answered a publish. */
    public static Failure of(ApiError error) {
        // This limit has the code of a full stream, but concerns one subject, which is often meant to be written once.
        if (error.errCode() == JsError.STREAM_STORE_FAILED.code()
                && "maximum messages per subject exceeded".equals(error.description())) {
            return REJECTED;
        }
        if (LIMIT_ERRORS.contains(error.errCode())) {
            return LIMIT;
        }
        return error.code() >= 500 || error.code() == 429 || error.code() == 409 ? UNAVAILABLE : REJECTED;
    }
}
