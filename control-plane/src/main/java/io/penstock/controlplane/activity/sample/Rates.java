package io.penstock.controlplane.activity.sample;

import java.time.Instant;
import java.util.HashMap;
import java.util.Map;

/**
 * How fast the counters of a stream or consumer grew, per second. A rate is null when it is unknown, as after a reset. Pure.
 *
 * @param messages what a stream stored, or what a consumer delivered
 */
public record Rates(Double messages, Double acks, Double redeliveries) {
    static final Rates UNKNOWN = new Rates(null, null, null);

    /** By {@link SeriesKey#text}. */
    static Map<String, Rates> between(Snapshot earlier, Sample sample, Map<String, Counters> counters, double seconds) {
        Map<String, Rates> all = new HashMap<>();
        Map<String, Long> held = new HashMap<>();
        sample.streams().forEach(stream -> held.put(stream.name(), stream.info().messages()));
        counters.forEach((key, now) -> {
            Counters before = baseline(earlier.counters().get(key), now, earlier.time(), held.get(key));
            if (before != null) {
                boolean sameLeader =
                        now.countedSince() != null && now.countedSince().equals(before.countedSince());
                all.put(
                        key,
                        new Rates(
                                rate(now.messages() - before.messages(), seconds),
                                sameLeader ? rate(now.acks() - before.acks(), seconds) : null,
                                sameLeader ? rate(now.redeliveries() - before.redeliveries(), seconds) : null));
            }
        });
        return all;
    }

    /**
     * The counters at the earlier time; null when they are unknown.
     *
     * @param held the messages of a stream, whose sequence need not begin at 1; null for a consumer
     */
    private static Counters baseline(Counters before, Counters now, Instant earlier, Long held) {
        if (before != null && before.created().equals(now.created())) {
            return before;
        }
        if (now.created().isBefore(earlier)) {
            return null;
        }
        return new Counters(
                now.created(), held == null ? 0 : now.messages() - held, now.countedSince(), 0, 0, Map.of());
    }

    private static Double rate(long grown, double seconds) {
        return grown < 0 ? null : grown / seconds;
    }
}
