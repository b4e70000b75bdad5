package io.penstock.jetstream.account;

import io.penstock.broker.internal.InboundMessage;
import io.penstock.jetstream.state.header.Headers;

/** Copies the parts of a message that the broker lends for the time of a call. */
public final class Messages {
    private Messages() {}

    public static byte[] headers(InboundMessage message) {
        if (message.headersLength() == 0) {
            return Headers.NONE;
        }
        byte[] bytes = new byte[message.headersLength()];
        message.copyHeaders(bytes, 0);
        return bytes;
    }

    public static byte[] payload(InboundMessage message) {
        if (message.payloadLength() == 0) {
            return Headers.NONE;
        }
        byte[] bytes = new byte[message.payloadLength()];
        message.copyPayload(bytes, 0);
        return bytes;
    }
}
