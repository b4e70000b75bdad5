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
    /** A leader that has lasted this long after a change has published its event, and has it on disk. */
    private static final long RECENT_NANOS = 30_000_000_000L;

    /** The leader keeps an event while nobody subscribes, so the other replicas keep theirs longer. */
    private static final long UNHEARD_NANOS = 24 * 3_600_000_000_000L;

    /** Room for about 2,500 usual events. A leader publishes each as it applies it, so only the newest can be missing. */
    private static final int MAX_BYTES = 1 << 20;

    private record Logged(AuditEvent event, long keptUntil) {}

    private final GroupLoop loop;
    private final boolean replicated;
    private final Function<String, AccountContext> accounts;
    private final ArrayDeque<Logged> recent = new ArrayDeque<>(0);
    private long bytes;
    private boolean leading;
    private boolean hasLeader;

    /** @param accounts gives an account on the loop */
    public LoggedEvents(GroupLoop loop, boolean replicated, Function<String, AccountContext> accounts) {
        this.loop = loop;
        this.replicated = replicated;
        this.accounts = accounts;
    }

    public void applied(AuditEvent event) {
        if (leading) {
            publish(event);
            return;
        }
        boolean unheard = AuditOutbox.lacksSubscriber(accounts.apply(event.account()));
        recent.add(new Logged(event, loop.steady() + (unheard ? UNHEARD_NANOS : RECENT_NANOS)));
        bytes += event.json().length;
        while (bytes > MAX_BYTES || isOver(recent.element())) {
            bytes -= recent.remove().event.json().length;
        }
    }

    public void leaderChanged(boolean nowLeading, boolean nowHasLeader) {
        recent.removeIf(this::isOver);
        leading = nowLeading;
        hasLeader = nowHasLeader;
        while (leading && !recent.isEmpty()) {
            publish(recent.remove().event);
        }
        bytes = recent.stream().mapToLong(logged -> logged.event.json().length).sum();
    }

    private boolean isOver(Logged logged) {
        return hasLeader && loop.steady() > logged.keptUntil;
    }

    private void publish(AuditEvent event) {
        AccountContext account = accounts.apply(event.account());
        account.shared().audit().publish(account, event, replicated);
    }
}
