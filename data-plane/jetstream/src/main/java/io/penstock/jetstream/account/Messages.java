package io.penstock.jetstream.account;

import io.penstock.broker.internal.InboundMessage;
import io.penstock.broker.internal.InternalClient.InternalHandler;
import io.penstock.jetstream.state.header.Headers;
import java.util.concurrent.Executor;

/** Copies the parts of a message that the broker lends for the time of a call. */
public final class Messages {
    /** Gets a copied message. The reply subject may be null. */
    public interface Receiver {
        void receive(String subject, String reply, byte[] payload);
    }

    private Messages() {}

    /** The handler for an inbox or a request subject whose messages a loop processes. */
    public static InternalHandler onLoop(Executor loop, Receiver receiver) {
        return message -> {
            String subject = message.subject();
            String reply = message.reply();
            byte[] payload = payload(message);
            loop.execute(() -> receiver.receive(subject, reply, payload));
        };
    }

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
