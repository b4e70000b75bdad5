package io.penstock.connectors.stream;

/** The stream's answer to an inbound message. */
public sealed interface Outcome<T> {
    /** What the caller passed with the message. */
    T token();

    record Stored<T>(T token, boolean duplicate) implements Outcome<T> {}

    /** The stream will never take this message. The caller passes it to {@link StreamWriter#reject}. */
    record Rejected<T>(T token, InboundMessage message, String reason) implements Outcome<T> {}

    /** The producer's previous message is not stored, so this one must be sent again. */
    record OutOfOrder<T>(T token, InboundMessage message) implements Outcome<T> {}
}
