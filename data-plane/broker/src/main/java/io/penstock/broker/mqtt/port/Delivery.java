package io.penstock.broker.mqtt.port;

/**
 * A queued message for a client. The connection applies permissions, message expiry and subscription options to it.
 *
 * @param packetId up to {@link #LAST_SESSION_ID}, or above that and up to {@link #LAST_SHARED_ID} for a shared group
 * @param qos 1 or 2; always 1 for a shared group, whose members at QoS 0 acknowledge as they send
 * @param sharedFilter the {@code $share/} filter that it is delivered for, or null
 */
public record Delivery(
        int packetId, long sequence, int qos, boolean duplicate, String sharedFilter, MqttMessage message) {
    public static final int LAST_SESSION_ID = 32_767;

    /** The connection uses the higher ids for retained messages. */
    public static final int LAST_SHARED_ID = 49_151;
}
