package io.penstock.broker.metering;

/** The billable traffic of one account on one event loop. Only that loop writes; a reader may lag. */
public final class TrafficMeter {
    private long inMessages;
    private long inBytes;
    private long outMessages;
    private long outBytes;

    /** A client published a message. */
    public void received(int bytes) {
        inMessages++;
        inBytes += bytes;
    }

    /** A client's socket took these messages in full. */
    void delivered(long messages, long bytes) {
        outMessages += messages;
        outBytes += bytes;
    }

    public MeterReading read() {
        return new MeterReading(inMessages, inBytes, outMessages, outBytes, 0, 0);
    }
}
