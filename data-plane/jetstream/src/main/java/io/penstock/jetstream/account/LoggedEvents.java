package io.penstock.jetstream.account;

import io.penstock.consensus.GroupLoop;
import io.penstock.jetstream.state.AuditEvent;
import java.util.ArrayDeque;
import java.util.function.Function;

/**
 * Publishes the audit events that one log carries. A new leader repeats the last ones, because the leader before may have
 * failed first; the audit log takes each id once. Owned by the log's loop.
 */
public final class LoggedEvents {
    /** A leader that has lasted this long after a change has published its event. */
    private static final long RECENT_NANOS = 30_000_000_000L;

    /** Room for about 2,500 usual events. A leader publishes each as it applies it, so only the newest can be missing. */
    private static final int MAX_BYTES = 1 << 20;

    private record Logged(AuditEvent event, long appliedAt) {}

    private final GroupLoop loop;
    private final Function<String, AccountContext> accounts;
    private final ArrayDeque<Logged> recent = new ArrayDeque<>(0);
    private long bytes;
    private boolean leading;
    private boolean hasLeader;

    /** @param accounts gives an account on the loop */
    public LoggedEvents(GroupLoop loop, Function<String, AccountContext> accounts) {
        this.loop = loop;
        this.accounts = accounts;
    }

    public void applied(AuditEvent event) {
        if (leading) {
            publish(event);
            return;
        }
        recent.add(new Logged(event, loop.steady()));
        bytes += event.json().length;
        forgetOld();
    }

    public void leaderChanged(boolean nowLeading, boolean nowHasLeader) {
        forgetOld();
        leading = nowLeading;
        hasLeader = nowHasLeader;
        while (leading && !recent.isEmpty()) {
            publish(removeOldest());
        }
    }

    private void forgetOld() {
        while (bytes > MAX_BYTES
                || (hasLeader && !recent.isEmpty() && loop.steady() - recent.element().appliedAt > RECENT_NANOS)) {
            var _ = removeOldest();
        }
    }

    private AuditEvent removeOldest() {
        AuditEvent oldest = recent.remove().event;
        bytes -= oldest.json().length;
        return oldest;
    }

    private void publish(AuditEvent event) {
        AccountContext account = accounts.apply(event.account());
        account.shared().audit().publish(account, event);
    }
}
