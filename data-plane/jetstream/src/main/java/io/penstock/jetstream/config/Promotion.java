package io.penstock.jetstream.config;

import io.penstock.protocol.jetstream.StreamConfig;
import java.util.HashMap;
import java.util.Map;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * A stream's place in a line of promoted mirrors. The server keeps it in the stream's metadata, as {@code <root>/<count>}.
 * Pure.
 *
 * @param root the name of the stream that the line began with
 * @param count promotions since then; 0 for a stream that was never promoted
 */
public record Promotion(String root, int count) {
    public static final String KEY = "penstock.promotion";

    private static final Pattern FORM = Pattern.compile("([^/]+)/([1-9][0-9]{0,8})");

    public static Promotion of(StreamConfig config) {
        String value = config.metadata().get(KEY);
        Matcher parts = value == null ? null : FORM.matcher(value);
        return parts != null && parts.matches()
                ? new Promotion(parts.group(1), Integer.parseInt(parts.group(2)))
                : new Promotion(config.name(), 0);
    }

    /** Whether an update makes the mirror of one of the account's own streams take publishes. */
    public static boolean isMadeBy(StreamConfig before, StreamConfig asked) {
        return before.mirror() != null && before.mirror().external() == null && asked.mirror() == null;
    }

    /** That of a mirror of this stream, once it is promoted. */
    public Promotion next() {
        return new Promotion(root, count + 1);
    }

    public boolean supersedes(Promotion other) {
        return root.equals(other.root) && count > other.count;
    }

    /** The configuration with this promotion, whichever one it had. */
    public StreamConfig setIn(StreamConfig config) {
        Map<String, String> metadata = new HashMap<>(config.metadata());
        if (count == 0) {
            metadata.remove(KEY);
        } else {
            metadata.put(KEY, root + "/" + count);
        }
        return config.toBuilder().metadata(metadata).build();
    }
}
