package io.penstock.controlplane.tenants.plan;

import java.util.Arrays;
import java.util.EnumMap;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.ToLongFunction;

/**
 * An amount for each limit; one that is left out is 0. Unlimited is the largest number here, so that amounts compare as numbers, and
 * sums and products stop at it.
 */
public record Amounts(Map<Limit, Long> values) {
    public static final long UNLIMITED = Long.MAX_VALUE;
    public static final Amounts NONE = new Amounts(Map.of());

    public Amounts {
        values = Map.copyOf(values);
    }

    public static Amounts of(ToLongFunction<Limit> amount) {
        Map<Limit, Long> values = new EnumMap<>(Limit.class);
        for (Limit limit : Limit.values()) {
            values.put(limit, amount.applyAsLong(limit));
        }
        return new Amounts(values);
    }

    /** Reads the form of the APIs: limits by name, -1 for unlimited. */
    public static Amounts fromWire(Map<String, Long> named) {
        return of(limit -> fromWire(named.getOrDefault(limit.code(), 0L)));
    }

    public static long fromWire(long amount) {
        return amount < 0 ? UNLIMITED : amount;
    }

    public static long toWire(long amount) {
        return amount == UNLIMITED ? -1 : amount;
    }

    public Map<String, Long> toWire() {
        Map<String, Long> named = new TreeMap<>();
        for (Limit limit : Limit.values()) {
            named.put(limit.code(), toWire(get(limit)));
        }
        return named;
    }

    public long get(Limit limit) {
        return values.getOrDefault(limit, 0L);
    }

    /** Adds the pooled amounts and takes the larger of each ceiling. */
    public Amounts plus(Amounts other) {
        return of(limit -> limit.pooled() ? sum(get(limit), other.get(limit)) : Math.max(get(limit), other.get(limit)));
    }

    public Amounts max(Amounts other) {
        return of(limit -> Math.max(get(limit), other.get(limit)));
    }

    /** The pooled amounts, without the ceilings. */
    public Amounts pooled() {
        return of(limit -> limit.pooled() ? get(limit) : 0);
    }

    /** By how much each amount lies above the other's. */
    public Amounts above(Amounts other) {
        return of(limit -> get(limit) <= other.get(limit) ? 0 : left(get(limit), other.get(limit)));
    }

    public boolean exceeds(Amounts other) {
        return Arrays.stream(Limit.values()).anyMatch(limit -> get(limit) > other.get(limit));
    }

    public static long sum(long one, long other) {
        return one > UNLIMITED - other ? UNLIMITED : one + other;
    }

    public static long product(long amount, int times) {
        return amount > UNLIMITED / times ? UNLIMITED : amount * times;
    }

    static long left(long allowed, long used) {
        return allowed == UNLIMITED ? UNLIMITED : Math.max(0, allowed - used);
    }
}
