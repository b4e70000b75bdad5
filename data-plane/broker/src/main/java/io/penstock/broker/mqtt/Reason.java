package io.penstock.broker.mqtt;

import io.penstock.broker.ClosedReason;
import io.penstock.broker.mqtt.port.Failure;

/** The reason codes of MQTT 5 that the server sends for failures. */
enum Reason {
    UNSPECIFIED(0x80),
    MALFORMED_PACKET(0x81),
    PROTOCOL_ERROR(0x82),
    IMPLEMENTATION_SPECIFIC(0x83),
    UNSUPPORTED_VERSION(0x84),
    CLIENT_ID_INVALID(0x85),
    NOT_AUTHORIZED(0x87),
    SERVER_UNAVAILABLE(0x88),
    SERVER_BUSY(0x89),
    SHUTTING_DOWN(0x8B),
    BAD_AUTHENTICATION_METHOD(0x8C),
    KEEP_ALIVE_TIMEOUT(0x8D),
    TAKEN_OVER(0x8E),
    FILTER_INVALID(0x8F),
    TOPIC_INVALID(0x90),
    PACKET_ID_NOT_FOUND(0x92),
    ALIAS_INVALID(0x94),
    PACKET_TOO_LARGE(0x95),
    QUOTA_EXCEEDED(0x97),
    ADMINISTRATIVE_ACTION(0x98),
    PAYLOAD_INVALID(0x99),
    QOS_NOT_SUPPORTED(0x9B),
    CONNECT_RATE_EXCEEDED(0x9F);

    final int code;

    Reason(int code) {
        this.code = code;
    }

    static Reason of(Failure failure) {
        return switch (failure) {
            case UNAVAILABLE -> SERVER_BUSY;
            case LIMIT -> QUOTA_EXCEEDED;
            case REJECTED -> IMPLEMENTATION_SPECIFIC;
            case TAKEN_OVER -> TAKEN_OVER;
            case REMOVED -> ADMINISTRATIVE_ACTION;
            case FOREIGN_SESSION -> CLIENT_ID_INVALID;
        };
    }

    static Reason of(ClosedReason closed) {
        return switch (closed) {
            case AUTHENTICATION_FAILURE,
                    AUTHENTICATION_EXPIRED,
                    AUTHENTICATION_TIMEOUT,
                    REVOKED,
                    MISSING_ACCOUNT,
                    ACCOUNT_SUSPENDED,
                    PROXY_NOT_TRUSTED,
                    PROXY_REQUIRED -> NOT_AUTHORIZED;
            case MAX_CONNECTIONS_EXCEEDED,
                    MAX_ACCOUNT_CONNECTIONS_EXCEEDED,
                    MAX_USER_CONNECTIONS_EXCEEDED,
                    MAX_SUBSCRIPTIONS_EXCEEDED,
                    SLOW_CONSUMER_PENDING_BYTES,
                    SLOW_CONSUMER_WRITE_DEADLINE,
                    SLOW_CONSUMER_NODE_MEMORY,
                    SUBSCRIPTION_MEMORY_EXCEEDED,
                    INPUT_MEMORY_EXCEEDED -> QUOTA_EXCEEDED;
            case CONNECT_RATE_EXCEEDED -> CONNECT_RATE_EXCEEDED;
            case DUPLICATE_CLIENT_ID -> TAKEN_OVER;
            case STALE_CONNECTION -> KEEP_ALIVE_TIMEOUT;
            case SERVER_SHUTDOWN -> SHUTTING_DOWN;
            case KICKED -> ADMINISTRATIVE_ACTION;
            case OUT_OF_MEMORY -> SERVER_BUSY;
            case AUTH_CALLOUT_UNAVAILABLE -> SERVER_UNAVAILABLE;
            default -> UNSPECIFIED;
        };
    }

    /** What monitoring shows for a connection that was closed with this code. */
    ClosedReason closedReason() {
        return switch (this) {
            case UNSUPPORTED_VERSION -> ClosedReason.BAD_CLIENT_PROTOCOL_VERSION;
            case NOT_AUTHORIZED, BAD_AUTHENTICATION_METHOD -> ClosedReason.AUTHENTICATION_FAILURE;
            case PACKET_TOO_LARGE -> ClosedReason.MAX_PAYLOAD_EXCEEDED;
            case TAKEN_OVER -> ClosedReason.DUPLICATE_CLIENT_ID;
            case ADMINISTRATIVE_ACTION -> ClosedReason.KICKED;
            case SERVER_BUSY, SERVER_UNAVAILABLE, IMPLEMENTATION_SPECIFIC -> ClosedReason.MQTT_STORAGE_UNAVAILABLE;
            case QUOTA_EXCEEDED -> ClosedReason.MQTT_LIMIT_EXCEEDED;
            default -> ClosedReason.PROTOCOL_VIOLATION;
        };
    }

    /** The nearest code that a CONNACK of version 5 may carry. */
    int connackCode() {
        return switch (this) {
            case SERVER_BUSY, SHUTTING_DOWN, KEEP_ALIVE_TIMEOUT, TAKEN_OVER, ADMINISTRATIVE_ACTION ->
                SERVER_UNAVAILABLE.code;
            default -> code;
        };
    }

    /** The CONNACK return code of version 3.1.1, or -1 where that version closes without one. */
    int returnCode() {
        return switch (this) {
            case MALFORMED_PACKET, PROTOCOL_ERROR, PACKET_TOO_LARGE, TOPIC_INVALID -> -1;
            case UNSUPPORTED_VERSION -> 1;
            case CLIENT_ID_INVALID -> 2;
            case NOT_AUTHORIZED, QOS_NOT_SUPPORTED -> 5;
            default -> 3;
        };
    }
}
