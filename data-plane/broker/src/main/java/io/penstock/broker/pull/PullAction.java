package io.penstock.broker.pull;

import io.penstock.broker.internal.PullBody;
import io.penstock.broker.internal.Resent;

/** What a client's node does about a lost pull request. */
public sealed interface PullAction {
    /** Sends a request in the client's name. */
    record Resend(String subject, String reply, byte[] body, Resent kind, PullTicket ticket) implements PullAction {}

    /** Sends the client a header block without a payload. */
    record Status(String reply, String block) implements PullAction {
        /** @param ackSubject of the last delivery. It ends in the stream sequence, the consumer sequence and two more numbers */
        static Status heartbeat(String reply, String ackSubject) {
            String[] tokens = ackSubject.split("\\.", -1);
            return new Status(
                    reply,
                    "NATS/1.0 100 Idle Heartbeat\r\nNats-Last-Consumer: " + tokens[tokens.length - 3]
                            + "\r\nNats-Last-Stream: " + tokens[tokens.length - 4] + "\r\n\r\n");
        }

        /** Every client library pulls again after this status. */
        static Status timeout(String reply, long messages, long bytes) {
            return new Status(
                    reply, "NATS/1.0 408 Request Timeout\r\n" + PullBody.pendingHeaders(messages, bytes) + "\r\n");
        }
    }
}
