package io.penstock.protocol.mqtt;

import java.util.List;

/**
 * The two streams that hold an account's MQTT data. They take no subjects, and stream lists leave them out. No other
 * stream can have a slash in its name, so these never collide with a tenant's.
 */
public final class MqttStreams {
    /** Holds the sessions and their QoS 1 and 2 messages. */
    public static final String QUEUE = "$MQTT/queue";

    public static final String RETAINED = "$MQTT/retained";
    public static final List<String> NAMES = List.of(QUEUE, RETAINED);

    public static final long DEFAULT_QUEUE_BYTES = 256L << 20;
    public static final int MAX_RETAINED_TOPICS = 100_000;

    private MqttStreams() {}

    /** @param name a stream's name, or null */
    public static boolean isMqtt(String name) {
        return QUEUE.equals(name) || RETAINED.equals(name);
    }
}
