package io.penstock.broker.permission;

import io.penstock.broker.internal.PublishRights;
import io.penstock.broker.internal.StreamSubjects;
import java.nio.charset.StandardCharsets;
import java.util.HashSet;
import java.util.List;
import java.util.Set;

/** Checks the headers that make a stream act on other subjects than the message's own. */
public final class HeaderRights {
    private static final String HEADER = "Nats-Expected-Stream: *\r\n";
    private static final String VERSION = "NATS/1.0\r\n";
    private static final byte[] ONLY_HEADER = bytes(VERSION + HEADER + "\r\n");

    private static final String SOURCE = "Nats-Schedule-Source";
    private static final String ROLLUP = "Nats-Rollup";
    private static final List<String> CHECKED = List.of("Nats-Schedule-Target", "Nats-Scheduler", SOURCE, ROLLUP);

    /** Each different target or source is held against a whole permission list. A stream reads only the first of a name. */
    static final int MAX_CHECKED = 8;

    /** Beyond so many comparisons of a stream's subjects with permissions, a roll-up of all needs the right to purge. */
    static final int MAX_PAIRS = 100_000;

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
        Set<String> checked = new HashSet<>();
        boolean mayRollUp = false;
        for (int at = 0, end; at < headers.length(); at = end + 2) {
            end = headers.indexOf("\r\n", at);
            end = end < 0 ? headers.length() : end;
            String name = checkedName(headers, at);
            int from = name == null ? end : at + name.length() + 1;
            while (from < end && headers.charAt(from) == ' ') {
                from++;
            }
            if (from == end) {
                continue;
            }
            String value = headers.substring(from, end);
            if (!name.equals(ROLLUP) && !checked.add(name + ":" + value)) {
                continue;
            }
            boolean allowed = checked.size() <= MAX_CHECKED
                    && switch (name) {
                        case SOURCE -> subscribe.allows(value);
                        case ROLLUP -> {
                            boolean all = value.strip().equalsIgnoreCase("all");
                            mayRollUp = mayRollUp || (all && mayEmpty(stream, publish));
                            yield !all || mayRollUp;
                        }
                        default -> publish.allows(value);
                    };
            if (!allowed) {
                return name;
            }
        }
        return null;
    }

    private static String checkedName(String headers, int line) {
        for (int i = 0; i < CHECKED.size() && headers.startsWith("Nats-", line); i++) {
            String name = CHECKED.get(i);
            if (headers.startsWith(name, line) && headers.startsWith(":", line + name.length())) {
                return name;
            }
        }
        return null;
    }

    private static boolean mayEmpty(StreamSubjects stream, PublishRights publish) {
        long pairs = (long) stream.subjects().size()
                * (publish.allow().size() + publish.deny().size());
        return (pairs <= MAX_PAIRS ? stream : new StreamSubjects(stream.name(), List.of(">"))).mayBeEmptiedBy(publish);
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
