package io.penstock.controlplane.clients.command;

import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;

/**
 * What a change did to an object: how it was shown before and after, null where there is none, and what else is touched. `affected` and
 * `warnings` are for a dry run. {@link Commands} writes the audit events.
 */
public record Outcome<T>(
        T before,
        T after,
        Map<String, Object> affected,
        List<String> warnings,
        Instant restorableUntil,
        List<Event> events) {

    record Event(String action, String resource, Map<String, ?> details) {}

    /** A new object, or the result of an action. */
    public static <T> Outcome<T> of(T after) {
        return changed(null, after);
    }

    public static <T> Outcome<T> changed(T before, T after) {
        return new Outcome<>(before, after, Map.of(), List.of(), null, List.of());
    }

    public static <T> Outcome<T> deleted(T before) {
        return changed(before, null);
    }

    public Outcome<T> affecting(Map<String, Object> what) {
        return new Outcome<>(before, after, what, warnings, restorableUntil, events);
    }

    public Outcome<T> warning(String... sentences) {
        return new Outcome<>(before, after, affected, List.of(sentences), restorableUntil, events);
    }

    public Outcome<T> restorableUntil(Instant end) {
        return new Outcome<>(before, after, affected, warnings, end, events);
    }

    /** Adds an audit event, which is written only if this outcome reaches a transaction of {@link Commands}. */
    public Outcome<T> audited(String action, String resource, Map<String, ?> details) {
        List<Event> all = new ArrayList<>(events);
        all.add(new Event(action, resource, details));
        return new Outcome<>(before, after, affected, warnings, restorableUntil, all);
    }
}
