package io.penstock.broker.internal;

import static java.nio.charset.StandardCharsets.US_ASCII;

/** What a node says to a {@link LinkProbe}, in the header {@link WorkerLink#HEADER}. */
public sealed interface LinkAnswer {
    /** How often a node repeats {@link Waiting} and {@link Full}. */
    long REPEAT_NANOS = 1_000_000_000L;

    /** For a receiver inside the server, which has no output to wait for. */
    static LinkAnswer noOutput() {
        return new Room(new WorkerLink(WorkerLink.SUBSCRIBERS, WorkerLink.MAX_WINDOW));
    }

    /** The connection has written what came before the probe, and offers this window. */
    record Room(WorkerLink link) implements LinkAnswer {}

    /** The connection still has the probe. */
    record Waiting() implements LinkAnswer {}

    /** The same, and the consumer must wait for this connection even if its other subscribers have room. */
    record Full(long link) implements LinkAnswer {}

    /** Returns null for null, and for any other text that is no answer. */
    static LinkAnswer parse(String text) {
        if ("waiting".equals(text)) {
            return new Waiting();
        }
        if (text != null && text.startsWith("full ")) {
            try {
                return new Full(Long.parseUnsignedLong(text, "full ".length(), text.length(), 16));
            } catch (NumberFormatException _) {
                return null;
            }
        }
        WorkerLink link = WorkerLink.parse(text);
        return link == null ? null : new Room(link);
    }

    default String text() {
        return switch (this) {
            case Room(WorkerLink link) -> link.text();
            case Waiting _ -> "waiting";
            case Full(long link) -> "full " + Long.toHexString(link);
        };
    }

    /** Sends it in the consumer's account; the caller flushes. */
    default void send(InternalClient client, LinkProbe probe) {
        byte[] headers = ("NATS/1.0\r\n" + WorkerLink.HEADER + ": " + text() + "\r\n\r\n").getBytes(US_ASCII);
        client.publish(Authority.COMMAND, probe.subject(), null, headers, new byte[0]);
    }
}
