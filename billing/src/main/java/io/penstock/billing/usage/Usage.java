package io.penstock.billing.usage;

import static java.math.BigInteger.ZERO;

import java.math.BigInteger;
import java.util.function.Function;

/**
 * A quantity for each meter, in raw units.
 *
 * @param connections the maximum for one hour, the 95th percentile of the hourly maxima for a range of hours
 * @param estimated whether some of it was spread over a gap between reports
 */
public record Usage(
        BigInteger egressBytes,
        BigInteger ingressBytes,
        BigInteger messagesOut,
        BigInteger messagesIn,
        BigInteger storageByteSeconds,
        BigInteger archiveByteSeconds,
        long connections,
        boolean estimated) {
    public static final Usage NONE = new Usage(ZERO, ZERO, ZERO, ZERO, ZERO, ZERO, 0, false);

    public static Usage from(Function<Meter, BigInteger> quantities, boolean estimated) {
        return new Usage(
                quantities.apply(Meter.EGRESS_BYTES),
                quantities.apply(Meter.INGRESS_BYTES),
                quantities.apply(Meter.MESSAGES_OUT),
                quantities.apply(Meter.MESSAGES_IN),
                quantities.apply(Meter.STORAGE_BYTE_SECONDS),
                quantities.apply(Meter.ARCHIVE_BYTE_SECONDS),
                quantities.apply(Meter.CONNECTIONS_MAX).longValueExact(),
                estimated);
    }

    public static Usage only(String meterKey, BigInteger quantity) {
        Meter wanted = Meter.of(meterKey);
        return from(meter -> meter == wanted ? quantity : ZERO, false);
    }

    public BigInteger of(String meterKey) {
        return of(Meter.of(meterKey));
    }

    public BigInteger of(Meter meter) {
        return switch (meter) {
            case EGRESS_BYTES -> egressBytes;
            case INGRESS_BYTES -> ingressBytes;
            case MESSAGES_OUT -> messagesOut;
            case MESSAGES_IN -> messagesIn;
            case STORAGE_BYTE_SECONDS -> storageByteSeconds;
            case ARCHIVE_BYTE_SECONDS -> archiveByteSeconds;
            case CONNECTIONS_MAX -> BigInteger.valueOf(connections);
        };
    }

    /** Adds the additive meters and keeps the larger number of connections. */
    public Usage plus(Usage other) {
        return from(
                meter -> meter.additive()
                        ? of(meter).add(other.of(meter))
                        : of(meter).max(other.of(meter)),
                estimated || other.estimated);
    }

    /** Subtracts the additive meters and keeps this number of connections. */
    public Usage minus(Usage other) {
        return from(meter -> meter.additive() ? of(meter).subtract(other.of(meter)) : of(meter), estimated);
    }

    /**
     * The share of the additive meters that falls on [start, end) of an interval [0, length). The shares of adjacent
     * parts add up to the whole exactly.
     */
    public Usage share(long start, long end, long length) {
        if (start == 0 && end == length) {
            return this;
        }
        return from(
                meter -> meter.additive()
                        ? upTo(of(meter), end, length).subtract(upTo(of(meter), start, length))
                        : of(meter),
                estimated);
    }

    private static BigInteger upTo(BigInteger whole, long position, long length) {
        return whole.multiply(BigInteger.valueOf(position)).divide(BigInteger.valueOf(length));
    }

    public Usage withConnections(long number) {
        return new Usage(
                egressBytes,
                ingressBytes,
                messagesOut,
                messagesIn,
                storageByteSeconds,
                archiveByteSeconds,
                number,
                estimated);
    }

    public Usage withEstimated(boolean flag) {
        return new Usage(
                egressBytes,
                ingressBytes,
                messagesOut,
                messagesIn,
                storageByteSeconds,
                archiveByteSeconds,
                connections,
                flag);
    }

    public boolean isEmpty() {
        return withEstimated(false).equals(NONE);
    }
}
