package io.penstock.controlplane.monitoring.history;

import io.penstock.controlplane.activity.sample.SeriesKey;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.Deque;
import java.util.List;
import java.util.Map;

/**
 * Which streams or consumers get the bounded number of series. Pure.
 *
 * @param evicted series that lose their place and their rows
 */
record SeriesChoice(List<SeriesKey> added, List<SeriesKey> evicted) {
    /** A series without traffic for so long gives way to one with traffic. */
    static final Duration EVICTABLE_AFTER = Duration.ofDays(1);

    /**
     * Free places go to the busiest first. When there are none, a series gives way if its stream or consumer is gone, or has long
     * been idle while the new one is not.
     *
     * @param recorded when each series last had traffic
     * @param present the activity of each stream or consumer in the sample
     * @param complete whether one that is not in the sample is known to be gone
     */
    static SeriesChoice of(
            Map<SeriesKey, Instant> recorded, Map<SeriesKey, Double> present, boolean complete, int most, Instant now) {
        Deque<SeriesKey> gone = new ArrayDeque<>();
        Deque<SeriesKey> idle = new ArrayDeque<>();
        recorded.entrySet().stream().sorted(Map.Entry.comparingByValue()).forEach(entry -> {
            SeriesKey key = entry.getKey();
            if (complete && !present.containsKey(key)) {
                gone.add(key);
            } else if (present.getOrDefault(key, 0.0) == 0
                    && entry.getValue().plus(EVICTABLE_AFTER).isBefore(now)) {
                idle.add(key);
            }
        });
        List<SeriesKey> waiting = present.keySet().stream()
                .filter(key -> !recorded.containsKey(key))
                .sorted(Comparator.<SeriesKey, Double>comparing(present::get)
                        .reversed()
                        .thenComparing(SeriesKey::text))
                .toList();

        List<SeriesKey> added = new ArrayList<>();
        List<SeriesKey> evicted = new ArrayList<>();
        for (SeriesKey key : waiting) {
            if (recorded.size() + added.size() - evicted.size() >= most) {
                SeriesKey loser = gone.isEmpty() && present.get(key) > 0 ? idle.poll() : gone.poll();
                if (loser == null) {
                    break;
                }
                evicted.add(loser);
            }
            added.add(key);
        }
        return new SeriesChoice(added, evicted);
    }
}
