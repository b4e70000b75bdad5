package io.penstock.broker.metering;

/**
 * The billable use of one account on this node, without management connections. All values but {@code connections} only
 * grow. Bytes are headers and payloads.
 */
public record MeterReading(
        long inMessages, long inBytes, long outMessages, long outBytes, long connectionMillis, int connections) {
    public static final MeterReading ZERO = new MeterReading(0, 0, 0, 0, 0, 0);

    public MeterReading plus(MeterReading other) {
        return new MeterReading(
                inMessages + other.inMessages,
                inBytes + other.inBytes,
                outMessages + other.outMessages,
                outBytes + other.outBytes,
                connectionMillis + other.connectionMillis,
                connections + other.connections);
    }

    /** How much the counters grew after an earlier reading, with this reading's connections. */
    public MeterReading since(MeterReading earlier) {
        return new MeterReading(
                inMessages - earlier.inMessages,
                inBytes - earlier.inBytes,
                outMessages - earlier.outMessages,
                outBytes - earlier.outBytes,
                connectionMillis - earlier.connectionMillis,
                connections);
    }

    public MeterReading withoutConnections() {
        return new MeterReading(inMessages, inBytes, outMessages, outBytes, connectionMillis, 0);
    }
}
