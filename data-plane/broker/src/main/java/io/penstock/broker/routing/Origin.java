package io.penstock.broker.routing;

import io.penstock.broker.ConnectionKind;
import io.penstock.broker.internal.MessageOrigin;
import io.penstock.broker.transport.SocketConnection;

/** Where a message entered this node. An origin is made once for a connection, not for each message. */
public sealed interface Origin {

    /** A client of this node published the message. */
    record Client(ClientEndpoint client, SocketConnection socket) implements Origin {}

    /** A server at the other end of a leaf link sent the message, and has chosen the queue groups that get it. */
    record Leaf(LeafEndpoint link, SocketConnection socket) implements Origin {}

    /** The server itself published the message, or carried it over from a remote server into another account. */
    record Internal(ConnectionKind kind, String account) implements Origin {

        MessageOrigin describe() {
            return new MessageOrigin(kind.text(), 0, account, "", "", "", "", "", "", "", "", "", 0, 0);
        }
    }

    /** Another server sent the message, and has chosen the queue groups that get it here. */
    record Remote(RemoteServer server) implements Origin {}
}
