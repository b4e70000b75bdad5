package io.penstock.broker.internal;

import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.List;

/**
 * A client inside the server, bound to one account: how JetStream and the system services take part in routing.
 *
 * <p>Every method may be called from any thread. Deliveries keep the order of the calls of one thread. Content is copied
 * before a call returns, so the caller may reuse its arrays and buffers.
 */
public interface InternalClient {
    /** Account this client is bound to. */
    String account();

    /** The account's stream, in any region, that takes this subject, or null. */
    default StreamSubjects streamFor(String subject) {
        return null;
    }

    /** The descriptions of the account's exports whose subjects begin with these wire bytes. */
    default List<String> exportsBelow(String prefix) {
        return List.of();
    }

    /** The account's limit of connections, or -1 for none. */
    default long maxConnections() {
        return -1;
    }

    /** Meters bytes that one of the account's streams is given to store. */
    default void countWrite(long bytes) {}

    /** Counts a consumer's message against the egress rate, and returns the nanoseconds until its next one is due. */
    default long paceDelivery(long bytes) {
        return 0;
    }

    /** The account's egress rate in bytes a second, or -1 for none. */
    default long egressRate() {
        return -1;
    }

    /** Subscribes. The handler runs on the publisher's event loop and must not block. */
    InternalSubscription subscribe(String pattern, InternalHandler handler);

    /** Subscribes as a member of a queue group. */
    InternalSubscription subscribeQueue(String pattern, String queue, InternalHandler handler);

    /**
     * Subscribes without telling the other nodes of the cluster. Takes only what was published on this node, nothing that
     * came over a route. Without a cluster the same as {@link #subscribe}.
     */
    default InternalSubscription subscribeLocal(String pattern, InternalHandler handler) {
        return subscribe(pattern, handler);
    }

    /**
     * Publishes with ordinary routing in the account, as a {@link Authority#REPLY}. That is safe for any subject.
     *
     * @param reply reply subject or null
     * @param headers complete header block or an empty array
     * @return whether anybody received it
     */
    boolean publish(String subject, String reply, byte[] headers, byte[] payload);

    /** Publishes with more authority. A {@link Authority#COMMAND} must not go to a subject that a user chose. */
    default boolean publish(Authority authority, String subject, String reply, byte[] headers, byte[] payload) {
        return publish(subject, reply, headers, payload);
    }

    /**
     * Publishes a stored message again. In a cluster, this node keeps it for importers' streams, and without a
     * reply subject also for the account's own.
     */
    default void republish(String subject, String reply, byte[] headers, byte[] payload) {
        publish(Authority.DATA, subject, reply, headers, payload);
    }

    /**
     * Delivers to the subscribers of {@code route} a message that shows {@code subject}: how a consumer hands out
     * stream messages on an inbox.
     *
     * @return whether anybody received it
     */
    boolean deliver(String route, String subject, String reply, byte[] headers, byte[] payload);

    /**
     * Delivers the remaining bytes of two buffers, which may be slices of a stored record, on or off the heap. The
     * buffers' positions stay as they are.
     */
    default boolean deliver(String route, String subject, String reply, ByteBuffer headers, ByteBuffer payload) {
        byte[] headerBytes = new byte[headers.remaining()];
        headers.get(headers.position(), headerBytes);
        byte[] payloadBytes = new byte[payload.remaining()];
        payload.get(payload.position(), payloadBytes);
        return deliver(route, subject, reply, headerBytes, payloadBytes);
    }

    /** What became of a delivery. */
    enum Outcome {
        RECEIVED,
        /** Somebody listens, but a permission or a size limit keeps this message from them. */
        WITHHELD,
        NO_RECEIVER
    }

    /** As {@code deliver} with a given authority and {@link Recipient}, and tells why nobody received it. */
    default Outcome offer(
            Authority authority,
            long recipient,
            String route,
            String subject,
            String reply,
            byte[] headers,
            ByteBuffer payload) {
        return deliver(route, subject, reply, ByteBuffer.wrap(headers), payload)
                ? Outcome.RECEIVED
                : Outcome.NO_RECEIVER;
    }

    /** Tells the sender of a request that nobody took it, if its connection has asked for such notices. */
    default void noResponders(String subject, String reply) {
        String status = "NATS/1.0 503\r\nNats-Subject: " + subject + "\r\n\r\n";
        publish(reply, null, status.getBytes(StandardCharsets.ISO_8859_1), new byte[0]);
    }

    /**
     * Publishes an event about this account in the system account, on {@code $SYS.ACCOUNT.<account>.<suffix>}.
     *
     * @return whether anybody subscribes
     */
    boolean publishSystemEvent(String suffix, byte[] payload);

    /** Whether anybody subscribes to these {@linkplain #publishSystemEvent events}. */
    default boolean hasSystemInterest(String suffix) {
        return true;
    }

    /** Subscribes to {@code $SYS.ACCOUNT.<account>.<suffix>} in the system account, if there is one. */
    default InternalSubscription subscribeSystem(String suffix, InternalHandler handler) {
        return () -> {};
    }

    /** Whether a subscription in the account (or behind it) matches this literal subject. */
    boolean hasInterest(String subject);

    /**
     * Whether somebody in the account, on any node, subscribed to just this literal subject. Clients have subscriptions to
     * all their inboxes at once, which tell nothing of a single one.
     */
    default boolean hasSubscription(String subject) {
        return hasInterest(subject);
    }

    /**
     * Whether a push consumer may deliver to this subject: somebody subscribes to just this subject, or one of the account's
     * streams or imported services takes it. Any other subscription with a wildcard only watches.
     *
     * @param group if not empty, only the members of this queue group count
     */
    default boolean hasReceiver(String subject, String group) {
        return hasInterest(subject);
    }

    /** As {@link #watchInterest}, for {@link #hasReceiver}. */
    default InternalSubscription watchReceivers(String subject, String group, InterestWatcher watcher) {
        return watchInterest(subject, watcher);
    }

    /** Whether a push consumer's {@link WorkerLink#PROBE} on this subject gets an answer. */
    default boolean answersProbes(String subject) {
        return false;
    }

    /**
     * Watches a literal subject: the watcher is told, on an arbitrary thread, each time interest appears or vanishes,
     * and once at the start.
     */
    InternalSubscription watchInterest(String subject, InterestWatcher watcher);

    /** Sends what publish and deliver have gathered on this thread; called at the end of a batch. */
    void flush();

    /** Receives messages of a subscription. */
    interface InternalHandler {
        void onMessage(InboundMessage message);
    }

    /** The handler of a stream. It must call {@link InboundMessage#traceStream}, for it also gets trace-only messages. */
    interface StreamHandler extends InternalHandler {}

    /** The handler of a mirror or source. It gets only what a stream would store. */
    interface CopyHandler extends InternalHandler {}

    /** Is told of interest coming and going. */
    interface InterestWatcher {
        void onInterest(boolean present);
    }

    /** A live subscription or watch. */
    interface InternalSubscription extends AutoCloseable {
        @Override
        void close();
    }
}
