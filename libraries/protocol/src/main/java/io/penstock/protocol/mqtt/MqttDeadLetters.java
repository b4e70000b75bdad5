package io.penstock.protocol.mqtt;

/** The headers and the size of {@link MqttStreams#DEAD_LETTERS}. Header values are UTF-8. */
public final class MqttDeadLetters {
    public static final String HEADER_PREFIX = "Penstock-Dead-";

    /** The reason under which the message is counted, such as {@code publish_rejected}. */
    public static final String REASON = HEADER_PREFIX + "Reason";

    public static final String DETAIL = HEADER_PREFIX + "Detail";

    /** The message's subject after the account's mappings. Missing if its topic has none. */
    public static final String SUBJECT = HEADER_PREFIX + "Subject";

    /** The start of a topic that has no subject. */
    public static final String TOPIC = HEADER_PREFIX + "Topic";

    /** The publisher's client id. Missing for a will. */
    public static final String CLIENT = HEADER_PREFIX + "Client";

    private static final int PARTS_OF_QUEUE = 8;

    private MqttDeadLetters() {}

    /**
     * The most that one replica holds: 32 MiB, or less if all replicas would take over a sixteenth of the storage.
     *
     * @param defaultQueueBytes see {@link MqttStreams#defaultQueueBytes}
     */
    public static long maxBytes(long defaultQueueBytes) {
        return defaultQueueBytes / PARTS_OF_QUEUE;
    }
}
