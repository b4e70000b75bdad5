package io.penstock.controlplane.monitoring.summary;

import io.penstock.support.problem.ProblemException;
import java.util.Comparator;
import java.util.Map;
import java.util.TreeSet;
import java.util.function.Function;

/** The orders of a list by the names that the parameter {@code sort} takes. Pure. */
record Order<T>(Map<String, Key<T>> keys, Comparator<T> byName) {

    /** Gives the comparator for either direction. */
    interface Key<T> {
        Comparator<T> comparator(boolean descending);
    }

    /** Unknown values come last in both directions. */
    static <T, V extends Comparable<? super V>> Key<T> by(Function<T, V> value) {
        return descending -> Comparator.comparing(
                value, Comparator.nullsLast(descending ? Comparator.<V>reverseOrder() : Comparator.<V>naturalOrder()));
    }

    static <T> Key<T> by(Comparator<T> ascending) {
        return descending -> descending ? ascending.reversed() : ascending;
    }

    /** A leading minus sorts in descending order; equal rows follow their names. */
    Comparator<T> of(String sort) {
        boolean descending = sort.startsWith("-");
        Key<T> key = keys.get(descending ? sort.substring(1) : sort);
        if (key == null) {
            throw ProblemException.invalidQuery(
                    "sort",
                    "must be one of " + String.join(", ", new TreeSet<>(keys.keySet()))
                            + ", with a leading - for descending order");
        }
        return key.comparator(descending).thenComparing(byName);
    }

    static Long count(String digits) {
        return digits == null ? null : Long.valueOf(digits);
    }
}
