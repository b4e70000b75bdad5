package io.penstock.server.metering;

import io.penstock.jetstream.LedStream;
import java.math.BigInteger;
import java.util.HashMap;
import java.util.IdentityHashMap;
import java.util.List;
import java.util.Map;

/**
 * Turns successive measurements of streams into stored bytes times time. A span counts only if this node led the stream
 * throughout, so no two nodes count the same span. It counts with the smaller of its two sizes.
 */
final class StorageMeter {
    /**
     * An account's storage.
     *
     * @param bytes stored now
     * @param byteNanos used since the previous measurement
     * @param archiveByteNanos the same for object storage
     */
    record Stored(long bytes, BigInteger byteNanos, BigInteger archiveByteNanos) {
        static final Stored NONE = new Stored(0, BigInteger.ZERO, BigInteger.ZERO);

        Stored plus(Stored other) {
            return new Stored(
                    bytes + other.bytes, byteNanos.add(other.byteNanos), archiveByteNanos.add(other.archiveByteNanos));
        }
    }

    private IdentityHashMap<Object, LedStream> previous = new IdentityHashMap<>();

    /** Takes the next measurement, and returns the storage by account. */
    Map<String, Stored> advance(List<LedStream> streams) {
        IdentityHashMap<Object, LedStream> current = new IdentityHashMap<>(streams.size());
        Map<String, Stored> accounts = new HashMap<>();
        for (LedStream stream : streams) {
            current.put(stream.leadership(), stream);
            LedStream before = previous.getOrDefault(stream.leadership(), stream);
            BigInteger span = BigInteger.valueOf(stream.nanos() - before.nanos());
            Stored used = new Stored(
                    stream.bytes(),
                    span.multiply(BigInteger.valueOf(Math.min(before.bytes(), stream.bytes()))),
                    span.multiply(BigInteger.valueOf(Math.min(before.archivedBytes(), stream.archivedBytes()))));
            accounts.merge(stream.account(), used, Stored::plus);
        }
        previous = current;
        return accounts;
    }

    /** The last measurement again, for a round without a new one. The next measurement covers the time between. */
    Map<String, Stored> repeat() {
        return advance(List.copyOf(previous.values()));
    }
}
