package io.penstock.broker.mqtt.port;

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
    REMOVED
}
