package io.penstock.server.metering;

import io.penstock.broker.metering.MeterReading;
import java.math.BigInteger;

/** The values that a report carries for one account. */
record AccountUsage(
        long inBytes,
        long inMessages,
        long outBytes,
        long outMessages,
        BigInteger storageByteSeconds,
        BigInteger archiveByteSeconds,
        long connectionSeconds,
        int connections,
        long storedBytes) {
    static final AccountUsage NONE = of(MeterReading.ZERO, BigInteger.ZERO, BigInteger.ZERO, 0);

    /** Fractions of a second are left for a later report. */
    static AccountUsage of(
            MeterReading reading, BigInteger storageByteNanos, BigInteger archiveByteNanos, long storedBytes) {
        return new AccountUsage(
                reading.inBytes(),
                reading.inMessages(),
                reading.outBytes(),
                reading.outMessages(),
                storageByteNanos.divide(BigInteger.valueOf(1_000_000_000)),
                archiveByteNanos.divide(BigInteger.valueOf(1_000_000_000)),
                reading.connectionMillis() / 1000,
                reading.connections(),
                storedBytes);
    }

    /** Whether nothing has changed since {@code earlier} but the time for which the same bytes were stored. */
    boolean onlyStoredSince(AccountUsage earlier) {
        return earlier.equals(new AccountUsage(
                inBytes,
                inMessages,
                outBytes,
                outMessages,
                earlier.storageByteSeconds,
                earlier.archiveByteSeconds,
                connectionSeconds,
                connections,
                storedBytes));
    }
}
