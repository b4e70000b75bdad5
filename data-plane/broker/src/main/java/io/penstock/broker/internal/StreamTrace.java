package io.penstock.broker.internal;

/** A stream's step in the trace of a message. The trace is sent once the stream has reported; the first report counts. */
public interface StreamTrace {
    /** Whether the stream must only check the message, and not store it. */
    boolean isOnly();

    /**
     * @param subject after the stream's transform
     * @param noInterest whether interest retention drops the message
     */
    void taken(String subject, boolean noInterest);

    void refused(String error);
}
