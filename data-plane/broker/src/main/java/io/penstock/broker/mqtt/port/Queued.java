package io.penstock.broker.mqtt.port;

/**
 * A publish that the queue has taken.
 *
 * @param repeated whether its QoS 2 packet id was open already, so that nothing was stored
 * @param messageId at QoS 2, a {@code Nats-Msg-Id} that only repeats of this packet share; else null
 */
public record Queued(boolean repeated, String messageId) {
    public static final Queued AT_LEAST_ONCE = new Queued(false, null);
}
