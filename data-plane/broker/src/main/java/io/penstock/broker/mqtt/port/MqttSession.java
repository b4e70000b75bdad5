package io.penstock.broker.mqtt.port;

import java.util.List;
import java.util.function.Consumer;

/**
 * One connection's attachment to its session. The connection's loop calls, and requests to the same stream take effect
 * in that order. Until the session ends, each callback runs exactly once and in bounded time, on any thread.
 */
public interface MqttSession {

    /**
     * Adds or replaces subscriptions of any QoS, all or none.
     *
     * @param done gets the first sequence of the queue to which the change applies, or 0 if that is not known
     */
    void subscribe(List<TopicSubscription> subscriptions, Consumer<Result<Long>> done);

    /** @param done as for {@link #subscribe} */
    void unsubscribe(List<String> filters, Consumer<Result<Long>> done);

    /** Stores a retained message until the expiry in its headers. An empty payload deletes the subject's message. */
    void retain(MqttMessage message, Consumer<Result<Void>> done);

    /**
     * Makes reads of retained messages wait for one that is routed before it is retained. Otherwise a new subscriber
     * could miss both copies.
     *
     * @param needsRoom unless null, the request fails if there is no room to retain this message; it reserves none
     * @param done gets what ends the wait, which any thread may run; without that it ends after two seconds
     */
    void delayRetainedReads(MqttMessage needsRoom, Consumer<Result<Runnable>> done);

    /** Stores a dead letter. It fails with {@link Failure#LIMIT} if there is no room. */
    void keep(DeadLetter letter, Consumer<Result<Void>> done);

    /** Adds a message to the queue. At QoS 2 the packet id stays open until {@link #release}. */
    void publish(MqttMessage message, int qos, int packetId, Consumer<Result<Queued>> done);

    /** Frees the packet id of a QoS 2 publish, and tells whether it was open. */
    void release(int packetId, Consumer<Result<Boolean>> done);

    void acknowledge(int packetId, Acknowledgement kind);

    /** Reads a page, of bounded size, of the retained messages that match a subject pattern. */
    void readRetained(String pattern, RetainedPage.Cursor from, Consumer<Result<RetainedPage>> done);

    /**
     * Whether this node knows of a stream that takes this subject and acknowledges publishes, even without a leader.
     * Called for each publish at QoS 1 or 2.
     */
    boolean hasStream(String subject);

    /** Counts a dropped message; from any thread. */
    void count(Loss loss);

    /** Forgets the will, because the user has lost the right to publish it. */
    void dropWill();

    /** Ends the attachment. Always the last request, also while the attach is under way and after {@code ended}. */
    void detach(boolean publishWill, long expirySeconds);
}
