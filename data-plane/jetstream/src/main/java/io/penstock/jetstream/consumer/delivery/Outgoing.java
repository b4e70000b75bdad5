package io.penstock.jetstream.consumer.delivery;

import io.penstock.broker.internal.Authority;
import io.penstock.broker.internal.HoldMark;
import io.penstock.broker.internal.InternalClient.Outcome;
import io.penstock.jetstream.account.AccountContext;
import io.penstock.jetstream.state.consumer.ConsumerState;
import io.penstock.jetstream.state.header.Headers;
import io.penstock.storage.MessageView;
import java.nio.ByteBuffer;

/**
 * A stored message as a receiver gets it.
 *
 * @param reply where it is acknowledged
 * @param payload may be in the store's read buffer; see {@link #copy}
 */
record Outgoing(String subject, String reply, byte[] headers, ByteBuffer payload) {
    static final ByteBuffer EMPTY = ByteBuffer.allocate(0);

    /**
     * The message with its ack subject.
     *
     * @param names stream and consumer as tokens of a subject
     * @param pending messages left behind this one
     * @param headersOnly leave the payload out and tell its size in a header
     */
    static Outgoing of(
            MessageView message,
            String names,
            int deliveries,
            long consumerSequence,
            long pending,
            boolean headersOnly) {
        String reply = "$JS.ACK." + names + "." + deliveries + "." + message.sequence() + "." + consumerSequence + "."
                + message.timestampNanos() + "." + pending;
        if (!headersOnly) {
            return new Outgoing(message.subject(), reply, message.headers(), message.payload());
        }
        byte[] headers = Headers.append(
                message.headers(), "Nats-Msg-Size: " + message.payload().remaining() + "\r\n");
        return new Outgoing(message.subject(), reply, headers, EMPTY);
    }

    /** The headers of a status message that shows the receiver how far the consumer has come. */
    static byte[] idleHeartbeat(ConsumerState consumer, String moreLines) {
        return Headers.status(
                "100 Idle Heartbeat",
                "Nats-Last-Consumer: " + consumer.deliveredConsumer() + "\r\nNats-Last-Stream: "
                        + consumer.highestDelivered() + "\r\n" + moreLines);
    }

    /** The same message with other names in its ack subject. A worker may only be allowed to ack under the name that it pulls by. */
    Outgoing renamed(String names, String wanted) {
        return names.equals(wanted)
                ? this
                : new Outgoing(
                        subject,
                        "$JS.ACK." + wanted + reply.substring("$JS.ACK.".length() + names.length()),
                        headers,
                        payload);
    }

    /** The same message for a pinned client; {@code id} is empty when there is none. */
    Outgoing pinned(String id) {
        return id.isEmpty()
                ? this
                : new Outgoing(subject, reply, Headers.append(headers, "Nats-Pin-Id: " + id + "\r\n"), payload);
    }

    /** The same message with a mark that asks the worker's node to hold it. */
    Outgoing marked(HoldMark mark) {
        return new Outgoing(subject, reply, mark.addTo(headers), payload);
    }

    /** The same message with a payload that outlives the next read from the store. */
    Outgoing copy() {
        byte[] own = new byte[payload.remaining()];
        payload.get(payload.position(), own);
        return new Outgoing(subject, reply, headers, ByteBuffer.wrap(own));
    }

    /** Hands it to the subscribers of {@code route}. */
    Outcome deliver(AccountContext account, Authority authority, long recipient, String route) {
        return account.deliver(authority, recipient, route, subject, reply, headers, payload);
    }

    /** What it counts for in limits of bytes. */
    long size() {
        return (long) subject.length() + reply.length() + headers.length + payload.remaining();
    }
}
