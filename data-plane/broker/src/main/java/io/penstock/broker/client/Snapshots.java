package io.penstock.broker.client;

import io.penstock.broker.Account;
import io.penstock.broker.ClosedReason;
import io.penstock.broker.ConnectionSnapshot;
import io.penstock.broker.Subscription;
import io.penstock.broker.SubscriptionSnapshot;
import java.time.Instant;
import java.util.List;

/** Pictures of connections for monitoring. */
public final class Snapshots {
    /** Subscriptions that are remembered of a closed connection. */
    private static final int CLOSED_SUBSCRIPTIONS = 1000;

    private Snapshots() {}

    static ConnectionSnapshot ofOpen(UserConnection connection, boolean withSubscriptions) {
        return of(connection, null, null, withSubscriptions ? Integer.MAX_VALUE : 0);
    }

    static ConnectionSnapshot ofClosed(UserConnection connection, ClosedReason reason) {
        return of(connection, Instant.now(), reason, CLOSED_SUBSCRIPTIONS);
    }

    private static ConnectionSnapshot of(
            UserConnection connection, Instant stopped, ClosedReason reason, int mostSubscriptions) {
        Account account = connection.account();
        List<SubscriptionSnapshot> subscriptions = connection.subscriptions.all().stream()
                .limit(mostSubscriptions)
                .map(Snapshots::of)
                .toList();
        return new ConnectionSnapshot(
                connection.id(),
                connection.kind(),
                connection.type(),
                connection.info().remoteHost(),
                connection.info().remotePort(),
                connection.started(),
                connection.lastActivity(),
                stopped,
                reason,
                connection.roundTripNanos(),
                connection.pendingBytes(),
                connection.inMessages(),
                connection.outMessages(),
                connection.inBytes(),
                connection.outBytes(),
                account == null ? "" : account.name(),
                account == null ? "" : account.publicName(),
                connection.identity(),
                connection.request(),
                connection.info(),
                subscriptions);
    }

    private static SubscriptionSnapshot of(Subscription sub) {
        return new SubscriptionSnapshot(
                sub.account().name(),
                sub.account().publicName(),
                sub.pattern(),
                sub.queue(),
                sub.sid(),
                sub.delivered(),
                sub.max(),
                sub.connection() == null ? 0 : sub.connection().id());
    }
}
