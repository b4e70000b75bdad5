package io.penstock.jetstream.state.source;

import io.penstock.protocol.jetstream.StreamConfig;
import java.util.HashMap;
import java.util.Map;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * The sequences that a promoted failover mirror leaves unused, because its origin may have given them to other messages.
 * A mirror that was still copying can have the origin's messages for the first few. Pure.
 */
public record SkippedSequences(long first, long last) {
    public static final SkippedSequences NONE = new SkippedSequences(0, 0);

    /** Only the server sets it. */
    private static final String KEY = "penstock.skipped_sequences";

    /** How many messages the origin may have taken after the mirror last heard of it. */
    private static final long UNHEARD_MESSAGES = 1_000_000;

    private static final Pattern FORM = Pattern.compile("([0-9]{1,18})-([0-9]{1,18})");

    /** @param known the highest sequence that the origin is known to have used */
    public static SkippedSequences after(long copied, long known) {
        return new SkippedSequences(copied + 1, known + UNHEARD_MESSAGES);
    }

    public static SkippedSequences of(StreamConfig config) {
        Matcher parts = FORM.matcher(config.metadata().getOrDefault(KEY, ""));
        return parts.matches()
                ? new SkippedSequences(Long.parseLong(parts.group(1)), Long.parseLong(parts.group(2)))
                : NONE;
    }

    public boolean isEmpty() {
        return last == 0;
    }

    public StreamConfig setIn(StreamConfig config) {
        Map<String, String> metadata = new HashMap<>(config.metadata());
        metadata.compute(KEY, (_, _) -> isEmpty() ? null : first + "-" + last);
        return config.toBuilder().metadata(metadata).build();
    }
}
