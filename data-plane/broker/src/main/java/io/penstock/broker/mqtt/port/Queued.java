package io.penstock.broker.mqtt.port;

/**
 * A publish that the queue has taken.
 *
 * @param repeated whether its QoS 2 packet id was open already, so that nothing was stored
 * @param messageId at QoS 2, a {@code Nats-Msg-Id} that only repeats of this packet share; else null
 * @param hasStream whether a stream acknowledges the subject, by the current catalogs of all reachable regions
 */
public record Queued(boolean repeated, String messageId, boolean hasStream) {}
