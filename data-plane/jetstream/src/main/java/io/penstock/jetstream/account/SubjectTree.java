package io.penstock.jetstream.account;

import java.util.HashMap;
import java.util.Map;
import java.util.Objects;
import java.util.TreeSet;
import java.util.function.Function;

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

    /** Whether a stream other than {@code without} has a subject that some subject matches together with this one. */
    public boolean overlaps(String subject, String without) {
        return overlapping(subject, without) != null;
    }

    /** The name of such a stream, or null. */
    public String overlapping(String subject, String without) {
        return overlapping(root, tokens(subject), 0, without);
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
