package io.penstock.broker.options;

import io.penstock.broker.tls.TlsOptions;
import java.time.Duration;

/**
 * The MQTT listener and the limits of its sessions.
 *
 * @param port 0 for a random free port
 * @param tls null for plain TCP
 * @param noAuthUser user of connections without credentials, or null
 * @param authTimeout time for CONNECT; null for that of the server
 * @param maxAckPending QoS 1 and 2 deliveries that one session may leave unacknowledged
 * @param apiTimeout how long a connection waits for the leader of its account's sessions
 * @param streamReplicas replicas of an account's MQTT streams; 0 to follow the cluster's size, up to three
 * @param maxSessionExpiry the longest time that a session outlives its connection
 */
public record MqttOptions(
        String host,
        int port,
        TlsOptions tls,
        String noAuthUser,
        Duration authTimeout,
        int maxAckPending,
        Duration apiTimeout,
        int streamReplicas,
        boolean rejectQos2Publish,
        boolean downgradeQos2Subscribe,
        Duration maxSessionExpiry) {

    public static final int DEFAULT_MAX_ACK_PENDING = 1024;
    public static final Duration DEFAULT_API_TIMEOUT = Duration.ofSeconds(5);
    public static final Duration DEFAULT_MAX_SESSION_EXPIRY = Duration.ofDays(30);

    /** Plain TCP with the default limits. */
    public static MqttOptions plain(String host, int port) {
        return new MqttOptions(
                host,
                port,
                null,
                null,
                null,
                DEFAULT_MAX_ACK_PENDING,
                DEFAULT_API_TIMEOUT,
                0,
                false,
                false,
                DEFAULT_MAX_SESSION_EXPIRY);
    }
}
