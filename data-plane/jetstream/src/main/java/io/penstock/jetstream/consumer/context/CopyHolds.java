package io.penstock.jetstream.consumer.context;

import java.util.ArrayList;
import java.util.List;

/**
 * The backups and exports that have yet to copy one stream. Meanwhile the stream keeps its redriven dead letters, because
 * the copy of their receiver may be older. Only this leader knows the holds, so their owners check that none has lapsed.
 * Times are by the steady clock. Owned by the loop.
 */
public final class CopyHolds {
    /** The cause that a waiting redrive or dead letter shows. */
    public static final String CAUSE = "it waits until a backup or export has copied stream ";

    private record Hold(String id, long until, boolean deadLetters, boolean sourced) {}

    private final List<Hold> holds = new ArrayList<>(0);

    /**
     * Begins, renews or ends a hold, and returns whether it was in force until now.
     *
     * @param deadLetters whether the stream also keeps the messages that its own consumers have stored as dead letters
     * @param sourced whether the stream also keeps the messages that its sources and mirrors have stored
     */
    public boolean set(String id, long now, long nanos, boolean deadLetters, boolean sourced) {
        holds.removeIf(hold -> hold.until - now <= 0);
        boolean held = holds.removeIf(hold -> hold.id.equals(id));
        if (nanos > 0) {
            holds.add(new Hold(id, now + nanos, deadLetters, sourced));
        }
        return held;
    }

    public boolean keepsRedriven(long now) {
        return holds.stream().anyMatch(hold -> hold.until - now > 0);
    }

    public boolean keepsDeadLetters(long now) {
        return holds.stream().anyMatch(hold -> hold.deadLetters && hold.until - now > 0);
    }

    public boolean keepsSourced(long now) {
        return holds.stream().anyMatch(hold -> hold.sourced && hold.until - now > 0);
    }

    /** Another leader may act before this one does again. */
    public void clear() {
        holds.clear();
    }
}
