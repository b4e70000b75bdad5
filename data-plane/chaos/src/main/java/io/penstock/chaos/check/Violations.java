package io.penstock.chaos.check;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/** What a run found to be wrong: violations of safety, and apart from them misses of liveness (I13). Thread-safe. */
public final class Violations {
    /** Of each invariant, so that a thousand of one do not hide the one of another. */
    private static final int KEPT = 20;

    private final List<String> found = new ArrayList<>();
    private final Map<String, Integer> counts = new HashMap<>();
    private final List<String> misses = new ArrayList<>();
    private boolean stuck;

    /**
     * @param invariant its number, for instance {@code I1}
     * @param what what was seen and what should have been
     */
    public synchronized void add(String invariant, String what) {
        if (counts.merge(invariant, 1, Integer::sum) <= KEPT) {
            found.add(invariant + ": " + what);
        }
    }

    /** Something took longer than it should. A busy machine does that too, so the run passes. */
    public synchronized void slow(String what) {
        misses.add("I13: " + what);
    }

    /** Something did not come about at all. The run fails: what depends on it could not be checked. */
    public synchronized void stuck(String what) {
        stuck = true;
        misses.add("I13: " + what);
    }

    /** Violations of safety. */
    public synchronized int count() {
        return counts.values().stream().mapToInt(Integer::intValue).sum();
    }

    /** The first violations of each invariant. */
    public synchronized List<String> list() {
        return List.copyOf(found);
    }

    /** What was slow or stuck. */
    public synchronized List<String> misses() {
        return List.copyOf(misses);
    }

    public synchronized boolean passed() {
        return counts.isEmpty() && !stuck;
    }
}
