package io.penstock.broker.leafnode;

import com.fasterxml.jackson.databind.node.ObjectNode;
import java.io.IOException;
import java.time.Duration;

/** The part of a link's protocol in which the accepting and the dialling side differ. On the link's loop. */
interface Handshake {
    /** Begins, and returns the time after which a link that is not open is closed. */
    Duration start(LeafConnection link);

    /** An INFO has come, during the handshake or later. */
    void onInfo(LeafConnection link, ObjectNode info) throws IOException;

    void onConnect(LeafConnection link, byte[] bytes, int offset, int length) throws IOException;

    /** The link has sent or received this error. */
    default void onError(String text) {}

    /** The addresses under which leaf nodes reach the cluster have changed. */
    default void urlsChanged(LeafConnection link) {}
}
