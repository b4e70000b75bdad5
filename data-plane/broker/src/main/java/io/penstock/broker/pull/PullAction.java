package io.penstock.broker.pull;

import io.penstock.broker.internal.PullBody;
import io.penstock.broker.internal.Resent;

/** What a client's node does about a lost pull request. */
public sealed interface PullAction {
    /** Sends a request in the client's name. */
    record Resend(String subject, String reply, byte[] body, Resent kind, PullTicket ticket) implements PullAction {}

    /** Sends the client a header block without a payload. */
    record Status(String reply, String block) implements PullAction {
        static Status heartbeat(String reply) {
            return new Status(reply, "NATS/1.0 100 Idle Heartbeat\r\n\r\n");
        }

        /** Every client library pulls again after this status. */
        static Status timeout(String reply, long messages, long bytes) {
            return new Status(
                    reply, "NATS/1.0 408 Request Timeout\r\n" + PullBody.pendingHeaders(messages, bytes) + "\r\n");
        }
    }
}
