package io.penstock.broker.internal;

import static java.nio.charset.StandardCharsets.US_ASCII;

/** Whether a pull request is the rest of an earlier one, which its node or a former leader sends. A header carries the name. */
public enum Resent {
    NO,
    ADDS,
    /** It cancels its user's waiting requests with the same reply subject. */
    REPLACES,
    /** The former leader sends it. Older releases take it for {@link #ADDS}. */
    HANDED_OVER;

    public static final String HEADER = "Penstock-Resent";

    /** On a request that the client's node sends again: how many of the consumer's deliveries the reply subject has received. */
    public static final String RECEIVED_HEADER = "Penstock-Received";

    /** @param value the header's value, or null */
    public static Resent parse(String value) {
        return switch (value) {
            case null -> NO;
            case "REPLACES" -> REPLACES;
            case "HANDED_OVER" -> HANDED_OVER;
            default -> ADDS;
        };
    }

    public byte[] headers() {
        return ("NATS/1.0\r\n" + HEADER + ": " + name() + "\r\n\r\n").getBytes(US_ASCII);
    }
}
