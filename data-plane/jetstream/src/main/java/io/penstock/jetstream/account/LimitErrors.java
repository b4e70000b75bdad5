package io.penstock.jetstream.account;

import io.penstock.broker.internal.JetStreamLimits;
import io.penstock.jetstream.config.MetadataFlag;
import io.penstock.jetstream.config.StateLimits;
import io.penstock.jetstream.quota.QuotaKey;
import io.penstock.protocol.jetstream.ApiError;
import io.penstock.protocol.jetstream.ArchivePolicy;
import io.penstock.protocol.jetstream.JsError;
import io.penstock.protocol.jetstream.JsException;
import io.penstock.protocol.jetstream.StorageType;
import io.penstock.protocol.jetstream.StreamConfig;
import java.math.BigDecimal;
import java.math.RoundingMode;

/**
 * Refusals by an account's limits. An account with pooled limits gets figures and a remedy after nats-server's text. Any
 * other account gets that text alone.
 */
public final class LimitErrors {
    private static final String[] UNITS = {"B", "KiB", "MiB", "GiB", "TiB", "PiB", "EiB"};
    private static final String RAISE = ", or raise the account's limit in the console";

    /** Has no figures, because the publisher may belong to an importing account. */
    private static final ApiError FULL = explain(
            JsError.ACCOUNT_RESOURCES_EXCEEDED,
            "stored messages and reserved max_bytes fill the account's limit (see nats account info); delete messages"
                    + RAISE);

    private static final ApiError UPLOADS_STALLED = explain(
            JsError.STORAGE_RESOURCES_EXCEEDED,
            "uploads to the archive have stalled and the stream holds twice its " + ArchivePolicy.LOCAL_BYTES_KEY
                    + "; try again later, or raise that value");

    private static final ApiError ARCHIVE_FULL = explain(
            JsError.STORAGE_RESOURCES_EXCEEDED,
            "the account's archive_bytes limit is reached and the stream holds twice its "
                    + ArchivePolicy.LOCAL_BYTES_KEY + "; delete messages" + RAISE);

    private static final ApiError UNREPUBLISHED = explain(
            JsError.STORAGE_RESOURCES_EXCEEDED,
            "the stream that this one republishes into takes no messages, and no more can be kept for it;"
                    + " try again later, or remove republish");

    /** Has no figures, because they are those of other tenants. */
    private static final String FREE_PLAN_CAUSE =
            "the room that this cluster gives to accounts on a free plan is used up;"
                    + " delete messages, or upgrade the plan";

    private static final ApiError FREE_PLAN_FULL = explain(JsError.INSUFFICIENT_RESOURCES, FREE_PLAN_CAUSE);

    private LimitErrors() {}

    /** The refusal of a publish by the {@link PlanRoom}. It has the code of a node that is full. */
    public static ApiError freePlanFull() {
        return FREE_PLAN_FULL;
    }

    /** The refusal of a restore or a move by the {@link PlanRoom}. */
    public static JsException freePlanFull(boolean memory) {
        return new JsException(explain(
                memory ? JsError.MEMORY_RESOURCES_EXCEEDED : JsError.STORAGE_RESOURCES_EXCEEDED, FREE_PLAN_CAUSE));
    }

    /** The refusal of a publish to a stream with too many unarchived bytes. */
    public static ApiError unarchived(boolean archiveFull) {
        return archiveFull ? ARCHIVE_FULL : UPLOADS_STALLED;
    }

    /** The refusal of a publish to a stream whose outbox is full. */
    public static ApiError unrepublished() {
        return UNREPUBLISHED;
    }

    /** The refusal of a publish. */
    public static ApiError full(JetStreamLimits limits) {
        return isPooled(limits) ? FULL : JsError.ACCOUNT_RESOURCES_EXCEEDED.of();
    }

    public static ApiError payload(int limit) {
        return explain(
                JsError.STREAM_MESSAGE_EXCEEDS_MAXIMUM,
                "the payload limit is " + limit + " bytes; use an object bucket" + RAISE);
    }

    /**
     * Adds to a placement error how many replicas a managed account can have, and the account's minimum if that may be what
     * asks for so many nodes.
     */
    public static ApiError placement(JetStreamLimits limits, StreamConfig stream, int mostReplicas, ApiError error) {
        String text = error.description();
        if (limits.managed() && mostReplicas > 0 && mostReplicas < stream.numReplicas()) {
            text += ", num_replicas can be at most " + mostReplicas;
        }
        if (stream.numReplicas() > 1 && stream.numReplicas() == limits.minReplicas()) {
            text += minimum(limits);
        }
        return new ApiError(error.code(), error.errCode(), text);
    }

    private static String minimum(JetStreamLimits limits) {
        return ". Streams of this account get at least " + limits.minReplicas() + " replicas unless their metadata has "
                + MetadataFlag.SINGLE_REPLICA.key() + "=true";
    }

    public static ApiError streams(JetStreamLimits limits, long limit) {
        return count(
                JsError.MAXIMUM_STREAMS_LIMIT,
                limits,
                limit,
                "delete a stream or bucket for good (those that can be restored in the console still count)");
    }

    public static ApiError consumers(JetStreamLimits limits, long limit) {
        return count(JsError.MAXIMUM_CONSUMERS_LIMIT, limits, limit, "use fewer consumers");
    }

    private static ApiError count(JsError error, JetStreamLimits limits, long limit, String remedy) {
        return isPooled(limits)
                ? explain(error, "the account's limit is " + limit + "; " + remedy + RAISE)
                : error.of();
    }

    /** The refusal of a stream that needs more bytes than are left. Both amounts are counted as the limit is. */
    public static ApiError bytes(JetStreamLimits limits, StreamConfig stream, long needed, long left) {
        JsError error = stream.storage() == StorageType.MEMORY
                ? JsError.MEMORY_RESOURCES_EXCEEDED
                : JsError.STORAGE_RESOURCES_EXCEEDED;
        if (!isPooled(limits)) {
            return error.of();
        }
        QuotaKey key = QuotaKey.bytes(limits, stream);
        boolean perReplica = key.tier() == 0 && stream.numReplicas() > 1;
        String text = (perReplica ? stream.numReplicas() + " replicas need " : "the stream needs ")
                + (needed > 1 ? size(needed, RoundingMode.UP) : "room") + ", and at most "
                + size(left, RoundingMode.DOWN)
                + " of the account's " + size(key.limit(limits), RoundingMode.HALF_UP)
                + " is left; " + (stream.reservedBytes() > 0 ? "lower max_bytes, " : "") + "shrink another stream"
                + RAISE;
        if (perReplica && stream.numReplicas() == limits.minReplicas()) {
            text += minimum(limits);
        }
        return explain(error, text);
    }

    /** The error with a cause after its usual text. */
    static ApiError explain(JsError error, String cause) {
        return new ApiError(error.httpCode(), error.code(), error.template() + ": " + cause);
    }

    /** Null while the encoded state of an MQTT queue is within a bound. */
    public static ApiError sessionState(long bytes, long maxBytes) {
        return bytes <= maxBytes
                ? null
                : explain(
                        JsError.INSUFFICIENT_RESOURCES,
                        "the MQTT sessions have reached their total size of " + (maxBytes >> 20)
                                + " MiB; remove sessions, or use smaller wills and fewer filters");
    }

    /** Null while the encoded state of a stream is within its bound. */
    static ApiError streamState(long bytes) {
        return bytes <= StateLimits.MAX_STATE_BYTES
                ? null
                : explain(
                        JsError.INSUFFICIENT_RESOURCES,
                        "the stream's consumers, message ids and TTLs have reached "
                                + (StateLimits.MAX_STATE_BYTES >> 20)
                                + " MiB; shorten duplicate_window or delete consumers");
    }

    private static boolean isPooled(JetStreamLimits limits) {
        return limits != null && limits.pooled();
    }

    private static String size(long bytes, RoundingMode rounding) {
        int power = (63 - Long.numberOfLeadingZeros(Math.max(1, bytes))) / 10;
        BigDecimal amount =
                BigDecimal.valueOf(Math.max(0, bytes)).divide(BigDecimal.valueOf(1L << (10 * power)), 2, rounding);
        return amount.stripTrailingZeros().toPlainString() + " " + UNITS[power];
    }
}
