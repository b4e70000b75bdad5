package io.penstock.jetstream.state.source;

import io.penstock.protocol.jetstream.StreamConfig;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * The sequences that a promoted failover mirror leaves unused, because its origin may have given them to other messages.
 * A mirror that was still copying can have the origin's messages for the first few. Pure.
 */
public record SkippedSequences(long first, long last) {
    public static final SkippedSequences NONE = new SkippedSequences(0, 0);

    /** Only the server sets it. */
    private static final String KEY = "penstock.skipped_sequences";

    /** The ranges that earlier promotions of the same line skipped, with spaces between them. Only the server sets it. */
    private static final String EARLIER_KEY = "penstock.skipped_earlier";
    /** When the origin last had the state that the stream went on from. Only the server sets it. */
    private static final String STATE_AT_KEY = "penstock.promoted_state_at";

    private static final int MAX_EARLIER_RANGES = 8;
    private static final long MIN_MEASURED_SECONDS = 60;
    private static final long UNHEARD_MESSAGES_PER_SECOND = 1_000_000;
    /** Even 9,000 such gaps stay below {@link #MAX_JAVASCRIPT_INTEGER}. */
    private static final long MAX_UNHEARD_SECONDS = 1_000_000;

    private static final long MAX_JAVASCRIPT_INTEGER = (1L << 53) - 1;
    private static final Pattern FORM = Pattern.compile("([0-9]{1,18})-([0-9]{1,18})");

    /** @param known the origin's last sequence of a moment ago */
    public static SkippedSequences after(long copied, long known) {
        return after(copied, known, 1);
    }

    /**
     * The gap grows with the silence. A huge fixed one would harm mirrors on nats-server, which in a cluster write a log
     * entry for each skipped sequence.
     *
     * @param known the highest sequence that the origin is known to have used
     * @param unheardSeconds how long the origin may have taken messages since
     */
    public static SkippedSequences after(long copied, long known, long unheardSeconds) {
        long gap = Math.clamp(unheardSeconds, 1, MAX_UNHEARD_SECONDS) * UNHEARD_MESSAGES_PER_SECOND;
        long room = MAX_JAVASCRIPT_INTEGER - known;
        return new SkippedSequences(copied + 1, known + (room > 1 ? Math.min(gap, room / 2) : gap));
    }

    /** The unheard seconds whose gap lasts a day for an origin that has used these sequences within {@code span}. */
    public static long secondsForADay(StreamConfig origin, long from, long to, Duration span) {
        long skipped = all(origin).stream()
                .mapToLong(range -> range.countBetween(from, to))
                .sum();
        long perSecond = (to - from - skipped) / Math.max(MIN_MEASURED_SECONDS, span.toSeconds());
        return Math.clamp(perSecond, 0, UNHEARD_MESSAGES_PER_SECOND)
                * Duration.ofDays(1).toSeconds()
                / UNHEARD_MESSAGES_PER_SECOND;
    }

    /** What the stream's own promotion skipped. */
    public static SkippedSequences of(StreamConfig config) {
        return parse(config.metadata().getOrDefault(KEY, ""));
    }

    /** What all promotions of the stream's line skipped, in order. */
    public static List<SkippedSequences> all(StreamConfig config) {
        if (!StreamRole.of(config).isPromoted()) {
            return List.of();
        }
        Stream<String> earlier =
                Stream.of(config.metadata().getOrDefault(EARLIER_KEY, "").split(" "));
        return Stream.concat(earlier.map(SkippedSequences::parse), Stream.of(of(config)))
                .filter(range -> !range.isEmpty())
                .toList();
    }

    private static SkippedSequences parse(String text) {
        Matcher parts = FORM.matcher(text);
        return parts.matches()
                ? new SkippedSequences(Long.parseLong(parts.group(1)), Long.parseLong(parts.group(2)))
                : NONE;
    }

    /** {@code to} with all that {@code from} says about skipped sequences. */
    public static StreamConfig copy(StreamConfig from, StreamConfig to) {
        Map<String, String> metadata = new HashMap<>(to.metadata());
        for (String key : List.of(KEY, EARLIER_KEY, STATE_AT_KEY)) {
            metadata.compute(key, (_, _) -> from.metadata().get(key));
        }
        return to.toBuilder().metadata(metadata).build();
    }

    /** How many of them lie between two sequences, both included. */
    public long countBetween(long from, long to) {
        return isEmpty() ? 0 : Math.max(0, Math.min(to, last) - Math.max(from, first) + 1);
    }

    public boolean isEmpty() {
        return last == 0;
    }

    public StreamConfig setIn(StreamConfig config) {
        return setIn(config, List.of(), null);
    }

    /**
     * @param ofOrigin the ranges that the origin had skipped
     * @param stateAt when the origin had the promoted state; null if that is its final state, or not known
     */
    public StreamConfig setIn(StreamConfig config, List<SkippedSequences> ofOrigin, String stateAt) {
        String earlier = ofOrigin.stream()
                .skip(Math.max(0, ofOrigin.size() - MAX_EARLIER_RANGES))
                .filter(range -> isEmpty() || range.last < first)
                .map(range -> range.first + "-" + range.last)
                .collect(Collectors.joining(" "));
        Map<String, String> metadata = new HashMap<>(config.metadata());
        metadata.compute(KEY, (_, _) -> isEmpty() ? null : first + "-" + last);
        metadata.compute(EARLIER_KEY, (_, _) -> earlier.isEmpty() ? null : earlier);
        metadata.compute(STATE_AT_KEY, (_, _) -> stateAt);
        return config.toBuilder().metadata(metadata).build();
    }
}
