package io.penstock.chaos.check;

import java.util.Collection;
import java.util.Comparator;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.ToLongFunction;

/** The highest number that was known before a time. */
final class HighWater {
    private final TreeMap<Long, Long> steps = new TreeMap<>();

    <T> HighWater(Collection<T> events, ToLongFunction<T> time, ToLongFunction<T> number) {
        long highest = 0;
        for (T event : events.stream().sorted(Comparator.comparingLong(time)).toList()) {
            if (number.applyAsLong(event) > highest) {
                highest = number.applyAsLong(event);
                steps.put(time.applyAsLong(event), highest);
            }
        }
    }

    /** 0 when none was. */
    long before(long time) {
        Map.Entry<Long, Long> step = steps.lowerEntry(time);
        return step == null ? 0 : step.getValue();
    }
}
