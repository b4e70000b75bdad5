package io.penstock.broker;

import io.penstock.broker.internal.MessageOrigin;
import io.penstock.broker.permission.Permissions;
import io.penstock.protocol.Subjects;
import java.time.Instant;
import java.util.Collection;
import java.util.List;
import java.util.Set;

/**
 * The server's view of one connection. Reading is safe from any thread and may lag; changes are carried out on the
 * connection's event loop, in the order they were asked for.
 */
public interface Connection {
    String PULL_PREFIX = "$JS.API.CONSUMER.MSG.NEXT.";

    /** {@link #PULL_PREFIX} as a client writes it that names a JetStream domain. */
    static String pullPrefix(String domain) {
        return "$JS." + Subjects.fromUtf8(domain) + PULL_PREFIX.substring("$JS".length());
    }

    /** The cid: unique on this server, rising from 1. */
    long id();

    ConnectionKind kind();

    ConnectionType type();

    ConnectionInfo info();

    /** The CONNECT in force; {@link ConnectRequest#IMPLICIT} before one arrived. */
    ConnectRequest request();

    /** The account it is bound to, or null before authentication. */
    Account account();

    Identity identity();

    Permissions permissions();

    UserLimits limits();

    Instant started();

    Instant lastActivity();

    /** Time from PING to PONG, 0 when not yet measured. */
    long roundTripNanos();

    /** Messages the client published. */
    long inMessages();

    long inBytes();

    /** Messages delivered to the client. */
    long outMessages();

    long outBytes();

    /** Bytes waiting to be written. */
    long pendingBytes();

    int subscriptionCount();

    /** A snapshot. */
    Collection<Subscription> subscriptions();

    /**
     * Tells it that the pull requests that were taken on these patterns may be lost.
     *
     * @param node the node that had them, or null for another region
     */
    default void leadersLost(Set<String> patterns, String node) {}

    /** The consumers that it pulled from last, as {@code stream.consumer} in wire bytes. */
    default List<String> pulledConsumers() {
        return List.of();
    }

    boolean isClosed();

    /** Who its messages come from. */
    MessageOrigin origin();

    /** Sends {@code -ERR 'text'} and goes on. */
    void sendError(String text);

    /** Runs a task on the connection's event loop, after the changes that this thread has asked for. */
    void onLoop(Runnable task);

    /**
     * Stops its input and output at once, without work for its event loop. A NATS client may still get the answer to its last
     * request. The caller must close it later.
     */
    void silence();

    boolean isSilenced();

    /** Closes without a word. */
    void close(ClosedReason reason);

    /** Sends {@code -ERR 'text'}, then closes. */
    void close(ClosedReason reason, String error);

    /**
     * Replaces the permissions; subscriptions that are no longer allowed are removed, each with its error, and tracked
     * replies are forgotten.
     */
    void updatePermissions(Permissions permissions);

    /** Replaces the limits; a changed payload limit is announced by INFO. */
    void updateLimits(UserLimits limits);

    /** Replaces the identity and sets the expiry timer anew. */
    void updateIdentity(Identity identity);

    /** Tells the client alone that this server goes into lame duck mode. */
    void sendLameDuck();
}
