package io.penstock.broker;

import io.penstock.broker.ratelimit.RateLimit;
import io.penstock.broker.userbound.RollCall;

/** Is told what happens to connections. Calls come on the connection's event loop and must not block. */
public interface BrokerEvents {
    /** Authentication succeeded; {@code account()} and {@code identity()} are set. */
    default void connected(Connection connection) {}

    /** A connection that had been authenticated ended. */
    default void disconnected(Connection connection, ClosedReason reason) {}

    /** Authentication failed. */
    default void authenticationFailed(Connection connection, AuthResult.Rejected rejected) {}

    /**
     * A user of the account was refused a subject, a subscription or a place under a limit.
     *
     * @param error the text of the {@code -ERR} that it gets
     */
    default void refused(Account account, Connection connection, String error) {}

    /** A connection is about to be closed because it does not read fast enough. */
    default void slowConsumer(Connection connection, ClosedReason reason) {}

    /** A rate limit delays or refuses a connection. Called at most every ten seconds for one account and rate. */
    default void rateLimited(Account account, Connection connection, RateLimit limit) {}

    /** Connections were bound to or left the account. */
    default void accountConnectionsChanged(Account account) {}

    /** The other nodes must be told how many connections a bounded user has here. From any thread. */
    default void userConnectionsChanged(Account account, String user) {}

    /** A login waits at its user's bound. */
    default void rollCalled(Account account, RollCall call) {}

    default void lameDuckStarted() {}

    default void stopping() {}
}
