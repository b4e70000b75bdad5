package io.penstock.broker.mqtt.port;

/**
 * What a CONNECT asks of its session.
 *
 * @param expirySeconds how long the session outlives the connection, already capped by the configuration
 * @param window most deliveries that may be unacknowledged
 * @param will null for none
 * @param userKey the subject of the client's JWT; empty without one
 */
public record Attach(
        String clientId,
        boolean cleanStart,
        long expirySeconds,
        int window,
        Will will,
        String userKey,
        UserName userName) {
    public Attach(String clientId, boolean cleanStart, long expirySeconds, int window, Will will) {
        this(clientId, cleanStart, expirySeconds, window, will, "", UserName.UNKNOWN);
    }
}
