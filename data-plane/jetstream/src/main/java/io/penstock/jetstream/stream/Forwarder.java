package io.penstock.jetstream.stream;

/** Takes what is still published here for a stream that another group has by now. Called on the loop. */
public interface Forwarder {
    void take(Incoming command);

    /** The stream was removed from this group. */
    void gone();
}
