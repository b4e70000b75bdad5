package io.penstock.schema.format;

import io.penstock.schema.Incompatibility;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;

/** Collects the first incompatibilities of a comparison. */
public final class Findings {
    public static final int MAX_FINDINGS = 20;
    private static final int MAX_PATH_CHARS = 400;

    private final Set<Incompatibility> found = new LinkedHashSet<>();

    public void add(String path, String reason) {
        if (found.size() < MAX_FINDINGS) {
            found.add(new Incompatibility(path, reason));
        }
    }

    public void addAll(Findings other) {
        other.found.stream().limit(MAX_FINDINGS - found.size()).forEach(found::add);
    }

    public boolean isEmpty() {
        return found.isEmpty();
    }

    public List<Incompatibility> list() {
        return List.copyOf(found);
    }

    /** Extends a path, keeping only the end of a very long one. */
    public static String child(String path, String name) {
        String child = Mismatch.child(path, name);
        return child.length() > MAX_PATH_CHARS ? "..." + child.substring(child.length() - MAX_PATH_CHARS) : child;
    }
}
