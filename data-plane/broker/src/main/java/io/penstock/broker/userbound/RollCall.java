package io.penstock.broker.userbound;

/**
 * What a login at its user's bound asks of every node.
 *
 * @param session the digest of the login's MQTT client id, or empty
 */
public record RollCall(Step step, String user, String session) {
    /** How long a connection has to answer. With the rest of the wait, it stays below the 2 s in which clients give up a connect. */
    public static final long ANSWER_MILLIS = 1_000;

    /** The steps come in this order. */
    public enum Step {
        /** Pings the user's connections, and closes the one whose MQTT session the login takes over. */
        ASK,
        /** Closes the connection that has been silent longest, unless all have been heard since they were asked. */
        CLOSE_SILENT
    }
}
