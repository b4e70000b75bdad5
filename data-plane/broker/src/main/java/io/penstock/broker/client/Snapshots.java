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
    private Snapshots() {}

    public static ConnectionSnapshot of(
            ClientConnection connection, Instant stopped, ClosedReason reason, boolean withSubscriptions) {
        Account account = connection.account();
        List<SubscriptionSnapshot> subscriptions = withSubscriptions
                ? connection.subscriptions().stream().map(Snapshots::of).toList()
                : List.of();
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
