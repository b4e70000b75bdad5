package io.penstock.jetstream.state.feature;

/** State that decides, in place of the consumers, which messages its stream still needs. It removes the others. */
public interface MessageHolder {
    boolean needs(long sequence, String subject);

    /** A limit is about to remove this message, needed or not. */
    void discarding(long sequence);

    /** Whether the stream may hold messages that are no longer needed. */
    boolean sweepUnfinished();

    /** Checks the next of those messages. */
    void sweep(int messages);
}
