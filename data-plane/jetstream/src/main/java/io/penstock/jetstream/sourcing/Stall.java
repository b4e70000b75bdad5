package io.penstock.jetstream.sourcing;

import io.penstock.jetstream.config.MetadataFlag;
import io.penstock.protocol.jetstream.ApiError;
import io.penstock.protocol.jetstream.JsError;
import io.penstock.protocol.jetstream.StreamConfig;

/**
 * Why a mirror or source does not advance.
 *
 * @param error null when the stream's owner asked for it
 */
public record Stall(Reason reason, ApiError error) {
    public enum Reason {
        ORIGIN_MISSING,
        ORIGIN_UNREACHABLE,
        ORIGIN_REFUSED,
        ORIGIN_RECREATED,
        FLOW_CONTROL_UNANSWERED,
        STREAM_FULL,
        ACCOUNT_LIMIT,
        STORAGE_FULL,
        MESSAGE_REFUSED,
        SUSPENDED,
        SEALED
    }

    /** The origin answered a request with an error. */
    static Stall ofOrigin(ApiError error) {
        if (is(error, JsError.STREAM_NOT_FOUND)) {
            return new Stall(Reason.ORIGIN_MISSING, error);
        }
        return new Stall(
                is(error, JsError.CLUSTER_NOT_AVAIL) || error.meansOffline()
                        ? Reason.ORIGIN_UNREACHABLE
                        : Reason.ORIGIN_REFUSED,
                error);
    }

    /** A record was kept from the log. */
    public static Stall ofLimit(ApiError error) {
        boolean account = is(error, JsError.ACCOUNT_RESOURCES_EXCEEDED) || is(error, JsError.NO_LIMITS);
        return new Stall(account ? Reason.ACCOUNT_LIMIT : Reason.STORAGE_FULL, error);
    }

    /** The stream refused a message. */
    static Stall ofMessage(ApiError error) {
        return new Stall(is(error, JsError.STREAM_STORE_FAILED) ? Reason.STREAM_FULL : Reason.MESSAGE_REFUSED, error);
    }

    /** Why a stream with this configuration copies nothing; null when it does. */
    static Stall ofConfig(StreamConfig config) {
        if (config.sealed()) {
            return new Stall(Reason.SEALED, null);
        }
        return MetadataFlag.SUSPENDED.isSet(config) ? new Stall(Reason.SUSPENDED, null) : null;
    }

    static boolean is(ApiError error, JsError kind) {
        return error.errCode() == kind.code();
    }
}
