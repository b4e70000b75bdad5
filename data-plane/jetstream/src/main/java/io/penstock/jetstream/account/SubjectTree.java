package io.penstock.jetstream.account;

import io.penstock.protocol.jetstream.JsError;
import io.penstock.protocol.jetstream.JsException;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeSet;
import java.util.function.Function;
import java.util.function.Predicate;

/** The subjects of an account's streams by their tokens: finds an overlap without looking at each. Not thread-safe. */
public final class SubjectTree {
    private static final String ANY = "*";
    private static final String REST = ">";

    /** What follows some tokens. */
    private static final class Level {
        /** Null while nothing follows. */
        private Map<String, Level> next;

        /** Streams with a subject that ends here; null for none. */
        private TreeSet<String> owners;

        private Level after(String token) {
            return next == null ? null : next.get(token);
        }

        private boolean isEmpty() {
            return next == null && owners == null;
        }
    }

    /** Bounds the comparison of a request's subjects, which takes one turn of a loop. */
    private static final long MAX_STEPS = 500_000;

    private final Level root = new Level();

    public void add(String subject, String stream) {
        Level level = root;
        for (String token : tokens(subject)) {
            if (level.next == null) {
                level.next = new HashMap<>(2);
            }
            level = level.next.computeIfAbsent(token, _ -> new Level());
        }
        if (level.owners == null) {
            level.owners = new TreeSet<>();
        }
        level.owners.add(stream);
    }

    public void remove(String subject, String stream) {
        remove(root, tokens(subject), 0, stream);
    }

    private static void remove(Level level, String[] tokens, int at, String stream) {
        if (at == tokens.length) {
            if (level.owners != null && level.owners.remove(stream) && level.owners.isEmpty()) {
                level.owners = null;
            }
            return;
        }
        Level child = level.after(tokens[at]);
        if (child != null) {
            remove(child, tokens, at + 1, stream);
            if (child.isEmpty()) {
                level.next.remove(tokens[at]);
                level.next = level.next.isEmpty() ? null : level.next;
            }
        }
    }

    /** A stream other than {@code without} that has a subject that overlaps with this one, or null. */
    public String overlapping(String subject, String without) {
        return overlapping(root, tokens(subject), 0, without);
    }

    /**
     * Whether another stream has a subject that overlaps with one that a request adds to this stream.
     *
     * @param bounded whether to throw a {@link JsException} after too many steps
     */
    public boolean overlapsAdded(List<String> subjects, String stream, boolean bounded) {
        List<String> added =
                subjects.stream().filter(subject -> !holds(subject, stream)).toList();
        return anyOverlapping(added, bounded, name -> !name.equals(stream));
    }

    private boolean holds(String subject, String stream) {
        Level level = root;
        for (String token : tokens(subject)) {
            level = level == null ? null : level.after(token);
        }
        return level != null && level.owners != null && level.owners.size() == 1 && level.owners.contains(stream);
    }

    /**
     * Whether a stream that overlaps with one of these subjects passes the test. A stream may be tested several times.
     *
     * @param bounded whether to throw a {@link JsException} after too many steps
     */
    public boolean anyOverlapping(List<String> subjects, boolean bounded, Predicate<String> test) {
        if (root.isEmpty()) {
            return false;
        }
        SubjectTree asked = new SubjectTree();
        subjects.forEach(subject -> asked.add(subject, ""));
        return new Comparison(bounded ? MAX_STEPS : Long.MAX_VALUE, test).overlap(asked.root, root);
    }

    /** Walks two trees together, so that subjects with the same wildcard share the visits of what it covers. */
    private static final class Comparison {
        private final Predicate<String> test;
        private long left;

        Comparison(long steps, Predicate<String> test) {
            this.left = steps;
            this.test = test;
        }

        boolean overlap(Level asked, Level held) {
            step();
            if (asked == null || held == null) {
                return false;
            }
            if (asked.owners != null && passes(held)) {
                return true;
            }
            if (asked.next == null || held.next == null) {
                return false;
            }
            if (asked.after(REST) != null) {
                return anyChild(held, this::anywhere);
            }
            Level askedAny = asked.after(ANY);
            Level heldAny = held.after(ANY);
            if (passes(held.after(REST))
                    || (askedAny != null && anyChild(held, child -> overlap(askedAny, child)))
                    || (heldAny != null && anyChild(asked, child -> child != askedAny && overlap(child, heldAny)))) {
                return true;
            }
            for (String token : (asked.next.size() < held.next.size() ? asked : held).next.keySet()) {
                if (!token.equals(ANY) && overlap(asked.after(token), held.after(token))) {
                    return true;
                }
            }
            return false;
        }

        private boolean anywhere(Level held) {
            step();
            return passes(held) || (held.next != null && anyChild(held, this::anywhere));
        }

        private static boolean anyChild(Level level, Predicate<Level> search) {
            for (Level child : level.next.values()) {
                if (search.test(child)) {
                    return true;
                }
            }
            return false;
        }

        private boolean passes(Level held) {
            return held != null && held.owners != null && held.owners.stream().anyMatch(test);
        }

        private void step() {
            if (--left < 0) {
                throw JsError.STREAM_INVALID_CONFIG.raise(
                        "too many comparisons with the subjects of the account's other"
                                + " streams, maximum allowed is " + MAX_STEPS
                                + ": use fewer wildcards or a common first token");
            }
        }
    }

    private static String overlapping(Level level, String[] tokens, int at, String without) {
        if (level == null || at == tokens.length) {
            return owner(level, without);
        }
        String found = owner(level.after(REST), without);
        if (found != null) {
            return found;
        }
        if (tokens[at].equals(REST)) {
            return inChildren(level, child -> anywhere(child, without));
        }
        if (tokens[at].equals(ANY)) {
            return inChildren(level, child -> overlapping(child, tokens, at + 1, without));
        }
        found = overlapping(level.after(tokens[at]), tokens, at + 1, without);
        return found != null ? found : overlapping(level.after(ANY), tokens, at + 1, without);
    }

    private static String owner(Level level, String without) {
        if (level == null || level.owners == null) {
            return null;
        }
        return level.owners.first().equals(without) ? level.owners.higher(without) : level.owners.first();
    }

    private static String anywhere(Level level, String without) {
        String found = owner(level, without);
        return found != null ? found : inChildren(level, child -> anywhere(child, without));
    }

    private static String inChildren(Level level, Function<Level, String> search) {
        return level.next == null
                ? null
                : level.next.values().stream()
                        .map(search)
                        .filter(Objects::nonNull)
                        .findFirst()
                        .orElse(null);
    }

    private static String[] tokens(String subject) {
        return subject.split("\\.", -1);
    }
}
