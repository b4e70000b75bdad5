package io.penstock.jetstream.node;

import io.penstock.jetstream.account.AccountContext;
import io.penstock.jetstream.account.AuditOutbox;
import io.penstock.jetstream.host.GroupHost;
import java.util.ArrayDeque;

/**
 * Publishes the audit events of deleted streams, which the metadata's log carries. A new leader repeats the last ones,
 * because the leader before may have failed first; the audit log takes each id once. Owned by the control loop.
 */
final class LoggedDeletions {
    /** A leader that has lasted this long after a deletion has published its event. */
    private static final long RECENT_NANOS = 30_000_000_000L;

    /** An event has less than 8 KiB. */
    private static final int MAX_EVENTS = 1_024;

    @SuppressWarnings("ArrayRecordComponent")
    private record Logged(String account, byte[] event, long appliedAt) {}

    private final GroupHost control;
    private final ArrayDeque<Logged> recent = new ArrayDeque<>();
    private boolean leading;
    private boolean hasLeader;

    LoggedDeletions(GroupHost control) {
        this.control = control;
    }

    void applied(String account, byte[] event) {
        Logged logged = new Logged(account, event, control.loop().steady());
        if (leading) {
            publish(logged);
            return;
        }
        if (recent.size() == MAX_EVENTS) {
            recent.remove();
        }
        recent.add(logged);
    }

    void leaderChanged(boolean nowLeading, boolean nowHasLeader) {
        if (hasLeader) {
            long now = control.loop().steady();
            recent.removeIf(logged -> now - logged.appliedAt > RECENT_NANOS);
        }
        leading = nowLeading;
        hasLeader = nowHasLeader;
        while (leading && !recent.isEmpty()) {
            publish(recent.remove());
        }
    }

    private void publish(Logged logged) {
        control.execute(() -> {
            AccountContext account = control.account(logged.account).context();
            account.shared().audit().publish(account, AuditOutbox.Kind.STREAM_DELETION, logged.event);
        });
    }
}
