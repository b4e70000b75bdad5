package io.penstock.admin.backup.archive;

import io.penstock.admin.backup.archive.Catalog.Entry;
import io.penstock.admin.backup.archive.Catalog.State;
import java.util.ArrayList;
import java.util.List;

/** Decides which backups are no longer needed. Pure. */
public final class Retention {
    private Retention() {}

    /**
     * Keeps the newest {@code keep} complete backups, and as many incomplete ones that are newer than the oldest of these.
     * Backups of another installation and unreadable ones always stay. Call it only while no other backup runs.
     *
     * @param entries newest first
     * @param keep 0 keeps all that were finished
     */
    public static List<String> expired(List<Entry> entries, String operator, int keep) {
        List<String> expired = new ArrayList<>();
        int complete = 0;
        int incomplete = 0;
        for (Entry entry : entries) {
            if (!operator.equals(entry.operator())) {
                continue;
            }
            boolean enough = complete >= keep || (entry.state() == State.INCOMPLETE && incomplete >= keep);
            if (entry.state() == State.UNFINISHED || (keep > 0 && enough)) {
                expired.add(entry.id());
            } else if (entry.state() == State.COMPLETE) {
                complete++;
            } else {
                incomplete++;
            }
        }
        return expired;
    }
}
