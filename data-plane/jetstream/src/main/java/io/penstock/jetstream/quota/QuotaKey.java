package io.penstock.jetstream.quota;

import io.penstock.broker.internal.JetStreamLimits;
import io.penstock.protocol.jetstream.StorageType;
import io.penstock.protocol.jetstream.StreamConfig;

/**
 * One limit of an account, and how streams count towards it.
 *
 * @param tier the replicas of the streams that count, 0 for an account without tiers
 */
public record QuotaKey(Resource resource, int tier) {
    /** Sums stop here, so that adding or subtracting a few of them cannot overflow. */
    public static final long MAX_AMOUNT = 1L << 60;

    /** What is limited. */
    public enum Resource {
        /** Bytes of memory streams. */
        MEMORY,
        /** Bytes of file streams. */
        STORAGE,
        /** Consumers of all streams. */
        CONSUMERS
    }

    public static QuotaKey bytes(JetStreamLimits limits, StreamConfig stream) {
        return new QuotaKey(resource(stream), tier(limits, stream));
    }

    public static QuotaKey consumers(JetStreamLimits limits, StreamConfig stream) {
        return new QuotaKey(Resource.CONSUMERS, tier(limits, stream));
    }

    private static Resource resource(StreamConfig stream) {
        return stream.storage() == StorageType.MEMORY ? Resource.MEMORY : Resource.STORAGE;
    }

    private static int tier(JetStreamLimits limits, StreamConfig stream) {
        return limits.tiers().isEmpty() ? 0 : stream.numReplicas();
    }

    /** The limit, or -1 when there is none or the account's limits are not pooled. {@code limits} may be null. */
    public long limit(JetStreamLimits limits) {
        if (limits == null || !limits.pooled()) {
            return -1;
        }
        JetStreamLimits own = tier == 0 ? limits : limits.tiers().get("R" + tier);
        if (own == null) {
            return -1;
        }
        long limit = switch (resource) {
            case MEMORY -> own.memoryBytes();
            case STORAGE -> own.storageBytes();
            case CONSUMERS -> own.consumers() > 0 ? own.consumers() : -1;
        };
        return limit < 0 || limit >= MAX_AMOUNT ? -1 : limit;
    }

    /** What a stream counts for when one replica of it has so many bytes or consumers. */
    public long count(StreamConfig stream, long amount) {
        return weigh(stream, resource == Resource.CONSUMERS ? amount : Math.max(amount, stream.reservedBytes()));
    }

    /** What so many more bytes or consumers of a stream count for. */
    public long weigh(StreamConfig stream, long amount) {
        if (tier != 0 && tier != stream.numReplicas()) {
            return 0;
        }
        if (resource == Resource.CONSUMERS) {
            return amount;
        }
        return resource == resource(stream) ? times(amount, tier == 0 ? stream.numReplicas() : 1) : 0;
    }

    /** The product, at most {@link #MAX_AMOUNT}. */
    public static long times(long amount, int replicas) {
        return Math.min(MAX_AMOUNT, Math.min(MAX_AMOUNT, amount) * replicas);
    }

    /** The sum of two amounts, at most {@link #MAX_AMOUNT}. */
    public static long plus(long one, long other) {
        return Math.min(MAX_AMOUNT, one + other);
    }
}
