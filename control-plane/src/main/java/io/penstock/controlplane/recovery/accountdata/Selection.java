package io.penstock.controlplane.recovery.accountdata;

import io.penstock.support.problem.ProblemException;
import java.util.List;
import java.util.regex.Pattern;

/**
 * The streams that a caller wants. A pattern is a name, or the beginning of names and a star. Pure.
 *
 * @param only empty for all
 */
record Selection(List<String> only, List<String> except) {
    private static final Pattern SEPARATOR = Pattern.compile("[,\\s]+");

    /** Each text may be null. */
    static Selection of(String only, String except) {
        return new Selection(patterns(only), patterns(except));
    }

    private static List<String> patterns(String text) {
        return text == null
                ? List.of()
                : SEPARATOR.splitAsStream(text).filter(one -> !one.isEmpty()).toList();
    }

    boolean isEverything() {
        return only.isEmpty() && except.isEmpty();
    }

    boolean has(String name) {
        return (only.isEmpty() || only.stream().anyMatch(pattern -> matches(pattern, name)))
                && except.stream().noneMatch(pattern -> matches(pattern, name));
    }

    /** A typing error must not give an export that lacks a stream. */
    void requireFoundIn(List<String> names) {
        for (String pattern : only) {
            if (names.stream().noneMatch(name -> matches(pattern, name))) {
                throw ProblemException.invalidQuery(
                        "streams", "no stream matches " + pattern + "; a bucket's name begins with KV_ or OBJ_");
            }
        }
    }

    private static boolean matches(String pattern, String name) {
        return pattern.endsWith("*")
                ? name.startsWith(pattern.substring(0, pattern.length() - 1))
                : name.equals(pattern);
    }
}
