package io.penstock.jetstream.stream;

import io.penstock.broker.internal.InboundMessage;

/** Takes requests that reach the subscriptions of a stream. Called on the sender's event loop. */
public interface RequestHandler {
    /** A request of the API. */
    void request(InboundMessage message);

    /** Takes the request as if it had come on another subject. */
    void request(InboundMessage message, String subject);

    /** An answer to a push consumer's flow control, for the stream with this own name. */
    void flowControl(InboundMessage message, String stream);
}
