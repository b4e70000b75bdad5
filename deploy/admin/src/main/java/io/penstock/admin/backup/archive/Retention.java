package io.penstock.admin.backup.archive;

import io.penstock.admin.backup.archive.Catalog.Entry;
import io.penstock.admin.backup.archive.Catalog.State;
import java.util.ArrayList;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;

/** Decides which backups are no longer needed. Pure. */
public final class Retention {
    private Retention() {}

    /**
     * Keeps the newest {@code keep} complete backups, and as many partial and as many incomplete ones that are newer than the
     * oldest of these.
     * Backups of another installation and unreadable ones always stay. Call it only while no other backup runs.
     *
     * @param entries newest first
     * @param keep 0 keeps all that were finished
     */
    public static List<String> expired(List<Entry> entries, String operator, int keep) {
        List<String> expired = new ArrayList<>();
        Map<State, Integer> kept = new EnumMap<>(State.class);
        for (Entry entry : entries) {
            if (!operator.equals(entry.operator())) {
                continue;
            }
            boolean enough =
                    kept.getOrDefault(State.COMPLETE, 0) >= keep || kept.getOrDefault(entry.state(), 0) >= keep;
            if (entry.state() == State.UNFINISHED || (keep > 0 && enough)) {
                expired.add(entry.id());
            } else {
                kept.merge(entry.state(), 1, Integer::sum);
            }
        }
        return expired;
    }
}
