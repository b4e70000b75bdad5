package io.penstock.broker.tracing;

import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.regex.Pattern;

/** What the headers of a message say about tracing. Texts are wire bytes. Immutable. */
public final class TraceHeaders {
    public static final String DESTINATION = "Nats-Trace-Dest";
    public static final String ONLY = "Nats-Trace-Only";
    public static final String HOP = "Nats-Trace-Hop";

    /** The destination of a message that must not be traced any further. */
    public static final String DISABLED = "trace disabled";

    /** An event shows the headers within this many bytes from the start of the block. */
    static final int MAX_SHOWN_BYTES = 16 * 1024;

    private static final String PARENT = "traceparent";
    private static final byte[] DESTINATION_LINE = (DESTINATION + ":").getBytes(StandardCharsets.US_ASCII);
    private static final byte[] PARENT_LINE = (PARENT + ":").getBytes(StandardCharsets.US_ASCII);
    private static final Set<String> YES = Set.of("1", "true", "on");
    private static final Pattern SAMPLED = Pattern.compile("[^-]*+-[^-]*+-[^-]*+-[0-7][13579bdfBDF]");
    private static final Pattern HOPS = Pattern.compile("[0-9.]{1,128}");
    private static final int LOWER_CASE = 0x20;

    private final Map<String, List<String>> shown = new TreeMap<>();
    private String destination;
    private String only;
    private String hop;
    private String encoding;
    private boolean sampled;

    private TraceHeaders() {}

    /**
     * Whether a block has a header that can ask for a trace. It allocates nothing.
     *
     * @param parent whether {@code traceparent} counts
     */
    public static boolean mayAsk(byte[] bytes, int offset, int length, boolean parent) {
        int last = offset + length - DESTINATION_LINE.length;
        for (int i = offset; i < last; i++) {
            if (bytes[i] == '\n') {
                int line = i + 1;
                if (Arrays.equals(
                                bytes,
                                line,
                                line + DESTINATION_LINE.length,
                                DESTINATION_LINE,
                                0,
                                DESTINATION_LINE.length)
                        || (parent && isParent(bytes, line))) {
                    return true;
                }
            }
        }
        return false;
    }

    private static boolean isParent(byte[] bytes, int line) {
        for (int i = 0; i < PARENT_LINE.length; i++) {
            if ((bytes[line + i] | LOWER_CASE) != PARENT_LINE[i]) {
                return false;
            }
        }
        return true;
    }

    public static TraceHeaders read(byte[] block) {
        TraceHeaders headers = new TraceHeaders();
        String text = new String(block, StandardCharsets.ISO_8859_1);
        int start = text.indexOf("\r\n") + 2;
        for (int end; start > 1 && (end = text.indexOf("\r\n", start)) >= 0; start = end + 2) {
            String line = text.substring(start, end);
            int colon = line.indexOf(':');
            String value = line.substring(colon + 1).trim();
            if (colon > 0 && !value.isEmpty()) {
                headers.add(line.substring(0, colon), value, end <= MAX_SHOWN_BYTES);
            }
        }
        return headers;
    }

    private void add(String name, String value, boolean show) {
        switch (name) {
            case DESTINATION -> destination = destination == null ? value : destination;
            case ONLY -> only = only == null ? value : only;
            case HOP -> hop = hop == null ? value : hop;
            case "Accept-Encoding" -> encoding = encoding == null ? value : encoding;
            default ->
                sampled |=
                        name.equalsIgnoreCase(PARENT) && SAMPLED.matcher(value).matches();
        }
        if (show) {
            shown.computeIfAbsent(name, _ -> new ArrayList<>()).add(value);
        }
    }

    /** The value of {@link #DESTINATION}, or null. */
    public String destination() {
        return destination;
    }

    /** Whether the message is to be traced and not delivered. */
    public boolean isOnly() {
        return destination != null && only != null && YES.contains(only.toLowerCase(Locale.ROOT));
    }

    /** Whether a {@code traceparent} has its sampled flag. */
    public boolean isSampled() {
        return sampled;
    }

    /** The path of the message through servers, such as {@code 1.2}; null at the first. */
    String hop() {
        return hop != null && HOPS.matcher(hop).matches() ? hop : null;
    }

    ContentEncoding encoding() {
        return ContentEncoding.accepted(encoding);
    }

    Map<String, List<String>> shown() {
        return shown;
    }
}
