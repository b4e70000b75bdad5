package io.penstock.broker.mqtt.port;

import java.util.List;

/** A connection as its session sees it. Any thread may call, but one at a time; calls take effect in their order. */
public interface SessionListener {

    /**
     * @param present whether an earlier session was resumed
     * @param queueId identifies the account's queue, for {@code MqttHeaders.queuedMark}
     * @param subscriptions those of the resumed session
     */
    void attached(boolean present, long queueId, List<TopicSubscription> subscriptions);

    /** Called once for each delivery of this attachment, in order. */
    void deliver(Delivery delivery);

    /** Sends PUBREL, after a logged PUBREC or for one that a resumed session still owes. */
    void release(int packetId);

    /** The attach failed or the session is lost. The connection closes. */
    void ended(Failure failure, String reason);
}
