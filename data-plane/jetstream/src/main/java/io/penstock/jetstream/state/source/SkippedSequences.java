package io.penstock.jetstream.state.source;

import io.penstock.protocol.jetstream.StreamConfig;
import java.time.Duration;
import java.util.List;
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

    /** Standbys that are promoted apart begin at least so far from each other. */
    private static final long SLOT_SEQUENCES = 100_000_000;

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
        return parse(PromotionNote.SKIPPED.of(config));
    }

    /** What all promotions of the stream's line skipped, in order. */
    public static List<SkippedSequences> all(StreamConfig config) {
        if (!StreamRole.of(config).isPromoted()) {
            return List.of();
        }
        Stream<String> earlier =
                Stream.of(PromotionNote.SKIPPED_EARLIER.of(config).split(" "));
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

    /**
     * Widens the gap to the start of one of a region's slots. The slots go to the regions in turn from sequence 0 on, so they
     * do not depend on what a standby has copied or when it is promoted.
     *
     * @param rank of the region among all {@code regions}, from 0
     */
    public SkippedSequences toSlot(int rank, int regions) {
        long end = last + Math.floorMod(rank * SLOT_SEQUENCES - last, regions * SLOT_SEQUENCES);
        return last > MAX_JAVASCRIPT_INTEGER / 2 ? this : new SkippedSequences(first, end);
    }

    /** How many of them lie between two sequences, both included. */
    public long countBetween(long from, long to) {
        return isEmpty() ? 0 : Math.max(0, Math.min(to, last) - Math.max(from, first) + 1);
    }

    public boolean isEmpty() {
        return last == 0;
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
        StreamConfig noted = PromotionNote.SKIPPED.set(config, isEmpty() ? "" : first + "-" + last);
        noted = PromotionNote.SKIPPED_EARLIER.set(noted, earlier);
        return PromotionNote.STATE_AT.set(noted, stateAt == null ? "" : stateAt);
    }
}
