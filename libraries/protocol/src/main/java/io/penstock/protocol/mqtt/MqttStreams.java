package io.penstock.protocol.mqtt;

import java.util.List;

/**
 * The streams that hold an account's MQTT data. They take no subjects, and stream lists leave them out. No other
 * stream can have a slash in its name, so these never collide with a tenant's.
 */
public final class MqttStreams {
    /** Holds the sessions and their QoS 1 and 2 messages. */
    public static final String QUEUE = "$MQTT/queue";

    public static final String RETAINED = "$MQTT/retained";

    /** Holds refused messages whose publishers could not be told. The first one creates it. */
    public static final String DEAD_LETTERS = "$MQTT/dead-letters";

    public static final List<String> NAMES = List.of(QUEUE, RETAINED, DEAD_LETTERS);

    /** A key of the queue's metadata. While its value equals {@code max_bytes}, the size follows the account's limits. */
    public static final String DEFAULT_SIZE_KEY = "penstock.default_max_bytes";

    public static final long DEFAULT_QUEUE_BYTES = 256L << 20;
    public static final int MAX_DEFAULT_REPLICAS = 3;
    public static final int MAX_RETAINED_TOPICS = 100_000;

    private MqttStreams() {}

    /**
     * At most half of the account's storage, so that an absent device fills the queue before it fills the account.
     *
     * @param storageBytes the account's limit; not positive if it has none, like {@code maxStreamBytes}
     * @param countedReplicas how often a stored byte counts towards that limit
     */
    public static long defaultQueueBytes(long storageBytes, long maxStreamBytes, int countedReplicas) {
        long half = storageBytes / 2 / countedReplicas;
        long bytes = half > 0 ? Math.min(half, DEFAULT_QUEUE_BYTES) : DEFAULT_QUEUE_BYTES;
        return maxStreamBytes > 0 ? Math.min(bytes, maxStreamBytes) : bytes;
    }

    /** @param name a stream's name, or null */
    public static boolean isMqtt(String name) {
        return QUEUE.equals(name) || RETAINED.equals(name) || DEAD_LETTERS.equals(name);
    }
}
