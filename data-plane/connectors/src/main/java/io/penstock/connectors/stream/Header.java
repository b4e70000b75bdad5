package io.penstock.connectors.stream;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static java.nio.charset.StandardCharsets.UTF_8;

import java.util.ArrayList;
import java.util.List;

/**
 * A message header. Names may repeat.
 *
 * @param value null only for a header that came from an external system without a value
 */
public record Header(String name, byte[] value) {
    public static final String CONTENT_TYPE = "Content-Type";
    public static final String ID = "Penstock-Id";
    public static final String SUBJECT = "Penstock-Subject";

    /** Lists the streams that a message has left, separated by commas. See {@link Loops}. */
    public static final String VIA = "Penstock-Via";

    /** Says where an inbound connector got a message. See {@link Loops}. */
    public static final String ORIGIN = "Penstock-Origin";

    /** Carries a header that cannot travel under its own name, as percent-encoded {@code name=value}. */
    public static final String ESCAPED = "Penstock-Header";

    public static Header of(String name, String value) {
        return new Header(name, value.getBytes(UTF_8));
    }

    public String text() {
        return value == null ? "" : new String(value, UTF_8);
    }

    /** Whether NATS clients and HTTP both carry this header unchanged. */
    public boolean isPlain() {
        if (name.isEmpty() || value == null) {
            return false;
        }
        for (int i = 0; i < name.length(); i++) {
            char c = name.charAt(i);
            if (c <= ' ' || c > '~' || "\"(),/:;<=>?@[\\]{}".indexOf(c) >= 0) {
                return false;
            }
        }
        for (byte b : value) {
            if (b < ' ' || b > '~') {
                return false;
            }
        }
        return value.length == 0 || (value[0] != ' ' && value[value.length - 1] != ' ');
    }

    /** This header as a value of {@link #ESCAPED}. */
    public String escape() {
        String escapedName = PercentEncoding.encode(name.getBytes(UTF_8), "=,");
        return value == null ? escapedName : escapedName + "=" + PercentEncoding.encode(value, ",");
    }

    /** @param headerBlock one character for each byte */
    static List<Header> parse(String headerBlock) {
        if (headerBlock.isEmpty()) {
            return List.of();
        }
        List<Header> headers = new ArrayList<>();
        headerBlock.lines().skip(1).forEach(line -> {
            int colon = line.indexOf(':');
            if (colon > 0) {
                headers.add(new Header(
                        new String(line.substring(0, colon).getBytes(ISO_8859_1), UTF_8),
                        line.substring(colon + 1).strip().getBytes(ISO_8859_1)));
            }
        });
        return headers;
    }

    /** The header that this one carries, if it is {@link #ESCAPED}. */
    Header restored() {
        if (!name.equals(ESCAPED)) {
            return this;
        }
        String[] parts = text().split("=", 2);
        return new Header(
                new String(PercentEncoding.decode(parts[0]), UTF_8),
                parts.length == 1 ? null : PercentEncoding.decode(parts[1]));
    }

    boolean hasPrefix(String prefix) {
        return name.regionMatches(true, 0, prefix, 0, prefix.length());
    }
}
