package io.penstock.broker.routing;

import io.penstock.broker.MessageTarget;
import java.nio.charset.StandardCharsets;

/** Who receives the messages of a subscription. */
public sealed interface SubscriptionTarget {

    /**
     * A client of this node.
     *
     * @param sidField the sid between two blanks, as it stands in a delivery
     * @param management whether the client is the control plane
     */
    record Client(ClientEndpoint client, byte[] sidField, boolean management) implements SubscriptionTarget {

        public static Client of(ClientEndpoint client, String sid, boolean management) {
            return new Client(client, (" " + sid + " ").getBytes(StandardCharsets.ISO_8859_1), management);
        }

        public String sid() {
            return new String(sidField, 1, sidField.length - 2, StandardCharsets.ISO_8859_1);
        }
    }

    /** A function of this server. */
    record Handler(MessageTarget function, Scope scope) implements SubscriptionTarget {}

    /**
     * Another server that has subscribers.
     *
     * @param leafCluster the cluster behind one of its leaf links if the subscribers are there, else null
     * @param passedOn whether it is a region that told this node, which tells the other nodes of its cluster
     */
    record Remote(RemoteServer server, String leafCluster, boolean passedOn) implements SubscriptionTarget {}

    /** The server at the other end of a leaf link. */
    record Leaf(LeafEndpoint link) implements SubscriptionTarget {}

    /** Which messages a handler receives. */
    enum Scope {
        /** Those published on this node. Other servers are not told of the subscription. */
        NODE,
        /** Those published on any node. */
        CLUSTER,
        /** Those published on any node, and those that the account imports, as a client would. */
        IMPORTS
    }
}
