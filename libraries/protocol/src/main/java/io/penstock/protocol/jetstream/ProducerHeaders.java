package io.penstock.protocol.jetstream;

/** The headers with which a publisher has a stream store its messages once and in order. The stream removes them. */
public final class ProducerHeaders {
    /** The producer's name. */
    public static final String PRODUCER = "Penstock-Producer";

    /** A number from 1 that rises with each message of the producer. It may have gaps. */
    public static final String SEQUENCE = "Penstock-Producer-Sequence";

    /** The sequence that must be stored first; absent or 0 for none. */
    public static final String PREVIOUS = "Penstock-Producer-Previous";

    private ProducerHeaders() {}
}
