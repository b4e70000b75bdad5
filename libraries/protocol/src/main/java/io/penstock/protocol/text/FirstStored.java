package io.penstock.protocol.text;

import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * Where a message was stored before a failover left it behind. It gets this header when it is published again.
 *
 * @param identity of the stream that stored it, or {@link #NO_STREAM}
 * @param sequence in that stream
 * @param timeNanos when that stream stored it, since the epoch
 */
public record FirstStored(String identity, long sequence, long timeNanos) {
    /** The header's name. */
    public static final String HEADER = "Penstock-First-Stored";

    /** The identity of no stream, so that no mirror or source skips the message. */
    public static final String NO_STREAM = "-";

    private static final Pattern FORM = Pattern.compile("([^ ]+) ([0-9]{1,18}) ([0-8]?[0-9]{1,18})");

    /**
     * Reads the header.
     *
     * @param value the header's value
     * @return empty if it has another form
     */
    public static Optional<FirstStored> parse(String value) {
        Matcher parts = FORM.matcher(value);
        return parts.matches()
                ? Optional.of(
                        new FirstStored(parts.group(1), Long.parseLong(parts.group(2)), Long.parseLong(parts.group(3))))
                : Optional.empty();
    }

    /** {@return the header's value} */
    public String value() {
        return identity + " " + sequence + " " + timeNanos;
    }
}
