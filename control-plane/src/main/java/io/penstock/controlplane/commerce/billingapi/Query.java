package io.penstock.controlplane.commerce.billingapi;

import io.penstock.support.problem.ProblemException;
import jakarta.ws.rs.core.UriInfo;
import java.time.Instant;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Function;

/** Checks the query parameters of one request and collects those that billing gets. An empty value counts as left out. */
public final class Query {
    private static final int MAX_TEXT_CHARACTERS = 200;

    private final Map<String, List<String>> given;
    private final Set<String> known = new TreeSet<>();
    private final Map<String, String> checked = new HashMap<>();

    public Query(UriInfo uri) {
        given = uri.getQueryParameters();
    }

    public Query id(String name) {
        return take(name, "must be an id or a key", value -> Optional.of(value).filter(BillingPaths::isSegment));
    }

    public Query oneOf(String name, List<String> values) {
        return take(
                name,
                "must be one of " + String.join(", ", values),
                value -> Optional.of(value.toLowerCase(Locale.ROOT)).filter(values::contains));
    }

    public Query currency(String name) {
        return take(
                name,
                "must be a currency code such as USD",
                value -> Optional.of(value.toUpperCase(Locale.ROOT)).filter(code -> code.matches("[A-Z]{3}")));
    }

    public Query time(String name) {
        return take(name, Times.RULE, value -> Times.parse(value).map(Instant::toString));
    }

    public Query bytes(String name) {
        return take(
                name,
                "must be a number of bytes, at most 17 digits without a unit or separators",
                value -> Optional.of(value).filter(digits -> digits.matches("[0-9]{1,17}")));
    }

    public Query text(String name) {
        return take(
                name,
                "must have at most " + MAX_TEXT_CHARACTERS + " characters and no control characters",
                value -> Optional.of(value)
                        .filter(text -> text.length() <= MAX_TEXT_CHARACTERS)
                        .filter(text -> text.chars().noneMatch(Character::isISOControl)));
    }

    /** Admits a parameter that the caller reads itself, and returns its values. Billing does not get it. */
    List<String> texts(String name) {
        return texts(name, given.getOrDefault(name, List.of()), 1);
    }

    /** The same for a parameter that may be repeated, with {@code all} its values. */
    List<String> texts(String name, List<String> all, int most) {
        known.add(name);
        if (all.size() > most) {
            throw ProblemException.invalidQuery(
                    name, most == 1 ? "may be given only once" : "may be given at most " + most + " times");
        }
        if (all.stream().anyMatch(text -> text.length() > MAX_TEXT_CHARACTERS)) {
            throw ProblemException.invalidQuery(name, "must have at most " + MAX_TEXT_CHARACTERS + " characters");
        }
        return all.stream().filter(text -> !text.isBlank()).toList();
    }

    /** Gives billing a value that the caller has derived. */
    void put(String name, long value) {
        checked.put(name, Long.toString(value));
    }

    /** Refuses the request unless a parameter that was declared before is there. */
    public Query required(String name) {
        if (!checked.containsKey(name)) {
            throw ProblemException.invalidQuery(name, "is required");
        }
        return this;
    }

    /** Admits the parameters that {@link Paging} reads. */
    public Query paged() {
        known.addAll(List.of("page[size]", "page[after]"));
        return this;
    }

    /** Refuses parameters that were not declared: a misspelt filter must not widen the answer. */
    public Map<String, String> values() {
        for (String name : given.keySet()) {
            if (!known.contains(name)) {
                throw ProblemException.invalidQuery(name, "there is no such parameter; known are " + known);
            }
        }
        return Map.copyOf(checked);
    }

    private Query take(String name, String rule, Function<String, Optional<String>> check) {
        known.add(name);
        List<String> all = given.getOrDefault(name, List.of());
        if (all.size() > 1) {
            throw ProblemException.invalidQuery(name, "may be given only once");
        }
        if (!all.isEmpty() && !all.getFirst().isBlank()) {
            checked.put(
                    name,
                    check.apply(all.getFirst().strip()).orElseThrow(() -> ProblemException.invalidQuery(name, rule)));
        }
        return this;
    }
}
