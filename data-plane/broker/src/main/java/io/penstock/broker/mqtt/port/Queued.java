package io.penstock.broker.mqtt.port;

/**
 * A publish that the queue has taken.
 *
 * @param repeated whether its QoS 2 packet id was open already, so that nothing was stored
 * @param messageId at QoS 2, a {@code Nats-Msg-Id} that only repeats of this packet share; else null
 * @param hasStream whether a stream acknowledges the subject, by the current catalogs of all reachable regions
 * @param sequence in the queue; 0 if it is not known
 */
public record Queued(boolean repeated, String messageId, boolean hasStream, long sequence) {

    public Queued(boolean repeated, String messageId, boolean hasStream) {
        this(repeated, messageId, hasStream, 0);
    }
}
