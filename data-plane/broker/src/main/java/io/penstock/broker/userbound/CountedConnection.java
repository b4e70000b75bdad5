package io.penstock.broker.userbound;

/** A connection under its user's bound. Every method is safe from any thread. */
public interface CountedConnection {
    /** The digest of its MQTT client id, or empty. */
    String session();

    /** When its last input came, by {@link System#nanoTime}. */
    long lastHeard();

    /** Asks for a sign of life, if its protocol can. */
    void ping();

    /** Closes it, because its user may have only {@code most} connections. */
    void giveWay(int most);

    /** Closes it, because a login wants its MQTT session. */
    void handOver();
}
