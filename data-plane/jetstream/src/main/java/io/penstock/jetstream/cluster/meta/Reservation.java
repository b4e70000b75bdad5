package io.penstock.jetstream.cluster.meta;

import io.penstock.jetstream.quota.QuotaKey;
import io.penstock.protocol.jetstream.StreamConfig;
import java.math.BigInteger;

/** A number of streams and the sum of their {@code max_bytes}, which may exceed a long. */
record Reservation(int streams, BigInteger bytes) {
    static final Reservation NONE = new Reservation(0, BigInteger.ZERO);

    /** @param sign 1 adds the stream, -1 takes it away */
    Reservation plus(StreamConfig stream, int sign) {
        return new Reservation(streams + sign, bytes.add(BigInteger.valueOf(sign * stream.reservedBytes())));
    }

    /** The bytes, at most {@link QuotaKey#MAX_AMOUNT}. */
    long clamped() {
        return bytes.min(BigInteger.valueOf(QuotaKey.MAX_AMOUNT)).longValue();
    }
}
