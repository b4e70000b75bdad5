package io.penstock.broker.mqtt.port;

/**
 * One subscription of a session.
 *
 * @param filter the valid filter as the client wrote it, with any {@code $share/<group>/}; unique in its session
 * @param identifier 0 for none
 */
public record TopicSubscription(String filter, int qos, boolean noLocal, boolean retainAsPublished, int identifier) {
    public static final int MAX_PER_SESSION = 1_000;
}
