package io.penstock.storage.subject;

import java.io.IOException;
import java.util.List;

/** Merges levels; where several have a subject, the newest counts. */
final class MergingCursor implements SubjectCursor {
    private final List<SubjectCursor> levels;
    private final Subject[] heads;

    /** @param levels newest first */
    MergingCursor(List<SubjectCursor> levels) throws IOException {
        this.levels = levels;
        this.heads = new Subject[levels.size()];
        for (int i = 0; i < heads.length; i++) {
            heads[i] = levels.get(i).next();
        }
    }

    @Override
    public Subject next() throws IOException {
        int least = -1;
        for (int i = 0; i < heads.length; i++) {
            if (heads[i] == null) {
                continue;
            }
            int order = least < 0 ? -1 : heads[i].name().compareTo(heads[least].name());
            if (order < 0) {
                least = i;
            } else if (order == 0) {
                heads[i] = levels.get(i).next();
            }
        }
        if (least < 0) {
            return null;
        }
        Subject found = heads[least];
        heads[least] = levels.get(least).next();
        return found;
    }
}
