package io.penstock.broker.permission;

import io.penstock.broker.internal.PublishRights;
import io.penstock.broker.internal.StreamSubjects;
import java.nio.charset.StandardCharsets;
import java.util.List;

/** Checks the headers that make a stream act on other subjects than the message's own. */
public final class HeaderRights {
    private static final String HEADER = "Nats-Expected-Stream: *\r\n";
    private static final String VERSION = "NATS/1.0\r\n";
    private static final byte[] ONLY_HEADER = bytes(VERSION + HEADER + "\r\n");

    private HeaderRights() {}

    /** Whether a header block may have such a header. Allocates nothing. */
    public static boolean needsCheck(byte[] bytes, int offset, int length) {
        int end = offset + length;
        for (int at = offset; at < end; at++) {
            if (bytes[at] == '\n'
                    && (has(bytes, at + 1, end, "Nats-Schedule") || has(bytes, at + 1, end, "Nats-Rollup:"))) {
                return true;
            }
        }
        return false;
    }

    /** Returns the name of a header that the rights do not cover, or null. */
    public static String denied(String headers, StreamSubjects stream, PublishRights publish, PublishRights subscribe) {
        for (String line : headers.split("\r\n")) {
            int colon = line.indexOf(':');
            String name = line.substring(0, Math.max(0, colon));
            String value = line.substring(colon + 1).replaceFirst("^ +", "");
            boolean allowed = value.isEmpty()
                    || switch (name) {
                        case "Nats-Schedule-Target", "Nats-Scheduler" -> publish.allows(value);
                        case "Nats-Schedule-Source" -> subscribe.allows(value);
                        case "Nats-Rollup" -> !value.strip().equalsIgnoreCase("all") || stream.mayBeEmptiedBy(publish);
                        default -> true;
                    };
            if (!allowed) {
                return name;
            }
        }
        return null;
    }

    /**
     * Whether the headers of another account's message act only on the subjects of a pattern.
     *
     * @param stream null if no stream takes the message
     */
    public static boolean stayWithin(String headers, StreamSubjects stream, String pattern) {
        PublishRights shared = new PublishRights(true, List.of(pattern), List.of());
        return stream == null || denied(headers, stream, shared, shared) == null;
    }

    /** Adds a header that expects a stream which cannot exist. */
    public static byte[] refusedByStreams(byte[] headers) {
        if (headers.length == 0) {
            return ONLY_HEADER;
        }
        // Streams read the first header of a name, so this one comes first. A malformed first line could hide it.
        String block = new String(headers, StandardCharsets.ISO_8859_1);
        int second = block.indexOf("\r\n") + 2;
        boolean wellFormed =
                second >= VERSION.length() && !block.substring(0, second).contains("Nats-");
        return wellFormed ? bytes(block.substring(0, second) + HEADER + block.substring(second)) : ONLY_HEADER;
    }

    private static byte[] bytes(String text) {
        return text.getBytes(StandardCharsets.ISO_8859_1);
    }

    private static boolean has(byte[] bytes, int at, int end, String text) {
        int matched = 0;
        while (matched < text.length() && at + matched < end && bytes[at + matched] == text.charAt(matched)) {
            matched++;
        }
        return matched == text.length();
    }
}
