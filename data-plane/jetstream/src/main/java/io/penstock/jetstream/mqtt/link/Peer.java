package io.penstock.jetstream.mqtt.link;

/** The leader's end of one link. A closed peer drops what it is given. Called on the stream's loop. */
public interface Peer {
    /** The server's name, a slash and a random part. It stays the same over a client's links, and ends with its process. */
    String node();

    /** Sends a message that answers no request, in order with the replies. */
    void push(byte[] message);

    /** False while too much is on its way to the node; {@link LinkServer.Handler#drained} follows. */
    boolean hasRoom();

    boolean isOpen();

    /** When the node's last frame arrived, by the loop's steady clock. */
    long lastHeard();

    /** Closes the link, so that the node opens another and repeats its unanswered requests. */
    void reset();
}
