package io.penstock.jetstream.consumer.delivery;

import io.penstock.broker.internal.Recipient;
import io.penstock.broker.internal.WorkerLink;
import io.penstock.jetstream.state.header.Headers;

/**
 * What the client's node says about the sender of a pull request.
 *
 * @param recipient see {@link Recipient}
 * @param link null if nobody would answer a probe
 */
public record Puller(long recipient, WorkerLink link) {
    public static Puller of(byte[] headers) {
        return new Puller(
                Recipient.parse(Headers.value(headers, Recipient.HEADER)),
                WorkerLink.parse(Headers.value(headers, WorkerLink.HEADER)));
    }

    /** The header lines that {@link #of} reads. */
    String lines() {
        return (recipient == Recipient.ANY ? "" : Recipient.HEADER + ": " + Recipient.text(recipient) + "\r\n")
                + (link == null ? "" : WorkerLink.HEADER + ": " + link.text() + "\r\n");
    }
}
