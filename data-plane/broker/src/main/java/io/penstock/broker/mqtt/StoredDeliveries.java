package io.penstock.broker.mqtt;

import io.netty.handler.codec.mqtt.MqttMessageType;
import io.penstock.broker.client.UserConnection;
import io.penstock.broker.mqtt.port.Acknowledgement;
import io.penstock.broker.mqtt.port.Delivery;
import io.penstock.broker.mqtt.port.Loss;
import io.penstock.broker.mqtt.port.MqttMessage;
import io.penstock.broker.mqtt.port.TopicSubscription;
import io.penstock.protocol.mqtt.MqttTopics;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/**
 * Sends queued and retained messages within the client's receive maximum and as fast as its socket drains, and follows
 * their acknowledgements. On the connection's loop.
 */
final class StoredDeliveries {
    private static final int FIRST_RETAINED_ID = Delivery.LAST_SHARED_ID + 1;
    private static final int LAST_RETAINED_ID = 0xFFFF;
    private static final int MAX_RETAINED_IN_FLIGHT = 1024;

    /** Sending waits while this much output is pending. It is above the level at which live publishers are slowed. */
    private static final long MAX_PENDING_BYTES = 2 * 1024 * 1024;

    private static final Duration DRAIN_CHECK = Duration.ofMillis(10);
    private static final Match UNSUBSCRIBED = new Match(1, false, List.of());

    /** What an open packet id waits for. QoS 2 passes the last three in order. */
    private enum Awaiting {
        PUBACK,
        /** The session assigned QoS 2, but the message was sent at QoS 1. */
        LOWERED_PUBACK,
        PUBREC,
        RELEASE,
        PUBCOMP
    }

    final RetainedReplay replay;

    private final AttachedClient client;
    private final UserConnection connection;
    private final SubscriptionTable table;
    private final SubscriptionChanges changes;
    private final WaitingMessages waitingLive;
    private final PublishEncoder encoder;
    private final int window;

    /** The session's own window bounds this queue. */
    private final ArrayDeque<Delivery> waiting = new ArrayDeque<>(1);

    private final Map<Integer, Awaiting> inFlight = new HashMap<>();
    private long waitingBytes;
    private int retainedId = LAST_RETAINED_ID;
    private boolean sendScheduled;

    /** Bytes that the current round of sending may still add. */
    private long room;

    StoredDeliveries(
            AttachedClient client,
            SubscriptionTable table,
            SubscriptionChanges changes,
            WaitingMessages waitingLive,
            int window) {
        this.client = client;
        this.connection = client.connection();
        this.table = table;
        this.changes = changes;
        this.waitingLive = waitingLive;
        this.window = window;
        this.encoder = new PublishEncoder(client);
        this.replay = new RetainedReplay(client, this::scheduleSend);
    }

    void deliver(Delivery delivery) {
        waiting.add(delivery);
        waitingBytes += delivery.message().size();
        scheduleSend();
    }

    void release(int packetId) {
        inFlight.put(packetId, Awaiting.PUBCOMP);
        connection.send(PacketCodec.success(MqttMessageType.PUBREL, packetId));
    }

    /** Ignores ids that are not in flight. A resumed session sends those again, and the client then answers again. */
    void acknowledge(Acknowledgement kind, int packetId) {
        Awaiting awaited = inFlight.get(packetId);
        Awaiting answered = switch (kind) {
            case PUBACK -> awaited == Awaiting.LOWERED_PUBACK ? awaited : Awaiting.PUBACK;
            case PUBREC, DISCARD -> Awaiting.PUBREC;
            case PUBCOMP -> Awaiting.PUBCOMP;
        };
        if (awaited != answered) {
            if (kind == Acknowledgement.PUBREC && awaited == Awaiting.PUBCOMP) {
                release(packetId);
            }
            return;
        }
        if (kind == Acknowledgement.PUBREC) {
            inFlight.put(packetId, Awaiting.RELEASE);
        } else {
            inFlight.remove(packetId);
        }
        if (packetId < FIRST_RETAINED_ID) {
            client.session().acknowledge(packetId, awaited == Awaiting.LOWERED_PUBACK ? Acknowledgement.DISCARD : kind);
        }
        scheduleSend();
    }

    private boolean canSendQueued() {
        return !waiting.isEmpty() && inFlight.size() < window;
    }

    private boolean canSendRetained() {
        return replay.hasPage() && inFlight.size() < Math.min(window, MAX_RETAINED_IN_FLIGHT);
    }

    private void scheduleSend() {
        if (!sendScheduled && (canSendQueued() || canSendRetained())) {
            sendScheduled = true;
            client.events().execute(this::send);
        }
    }

    private void send() {
        long limit = Math.min(MAX_PENDING_BYTES, connection.context.options().maxPending() / 2);
        room = limit - connection.pendingBytes();
        while (room > 0 && !connection.isClosing()) {
            if (canSendRetained()) {
                RetainedReplay.Retained retained = replay.poll();
                if (retained != null) {
                    sendRetained(retained.subscription(), retained.message());
                }
            } else if (canSendQueued()) {
                sendQueued(waiting.remove());
            } else {
                break;
            }
        }
        // This also hands the output over, which keeps later live messages of other lanes behind these.
        waitingLive.release(false);
        sendScheduled = canSendQueued() || canSendRetained();
        if (sendScheduled) {
            var _ = client.events().after(DRAIN_CHECK, this::send);
        }
    }

    private void sendQueued(Delivery delivery) {
        MqttMessage message = delivery.message();
        waitingBytes -= message.size();
        MessageProperties properties = MessageProperties.of(message.headers());
        Match match = admit(delivery, properties);
        boolean shared = delivery.sharedFilter() != null;
        int qos = match != null && shared ? match.qos() : delivery.qos();
        // The session does not know the sender, so its QoS may be that of a No Local subscription.
        boolean lowered = qos == 2
                && match != null
                && match.qos() == 1
                && properties.isFrom(client.terms().clientId());
        qos = lowered ? 1 : qos;
        if (match != null && !shared && properties.retain()) {
            replay.supersede(message.subject());
        }
        boolean sent = match != null
                && write(
                        PublishEncoder.firstByte(
                                qos, qos > 0 && delivery.duplicate(), match.retainAsPublished() && properties.retain()),
                        qos == 0 ? 0 : delivery.packetId(),
                        message,
                        properties,
                        match);
        if (sent && qos > 0) {
            inFlight.put(
                    delivery.packetId(),
                    lowered ? Awaiting.LOWERED_PUBACK : qos == 1 ? Awaiting.PUBACK : Awaiting.PUBREC);
        } else {
            client.session().acknowledge(delivery.packetId(), sent ? Acknowledgement.PUBACK : Acknowledgement.DISCARD);
        }
        if (!shared) {
            waitingLive.delivered(delivery.sequence());
        }
    }

    /** Returns the options for a queued message, or null if the client must not get it. */
    private Match admit(Delivery delivery, MessageProperties properties) {
        String subject = delivery.message().subject();
        if (!connection.canSubscribe(subject, SubscriptionTable.queueOf(delivery.sharedFilter()))) {
            client.dropDelivery(Loss.DELIVERY_DENIED, subject, "this user may not subscribe to the topic");
            return null;
        }
        if (!MqttTopics.hasTopic(subject)) {
            client.session().count(Loss.PUBLISH_INVALID);
            return null;
        }
        if (!delivery.duplicate() && properties.isExpired(System.currentTimeMillis())) {
            return null;
        }
        if (delivery.sharedFilter() != null) {
            SubscriptionTable.Entry entry = table.find(delivery.sharedFilter());
            return entry == null ? UNSUBSCRIBED : entry.match();
        }
        boolean own = properties.isFrom(client.terms().clientId());
        connection.lane.spend(table.size());
        if (own && changes.sourceOf(subject, delivery.sequence(), true) == SubscriptionChanges.Source.LIVE) {
            return null;
        }
        Match match = table.match(subject, own);
        if (own && match == null) {
            return null;
        }
        return match == null ? UNSUBSCRIBED : match;
    }

    private void sendRetained(TopicSubscription subscription, MqttMessage message) {
        MessageProperties properties = MessageProperties.of(message.headers());
        if (!connection.canSubscribe(message.subject(), null)
                || !MqttTopics.hasTopic(message.subject())
                || properties.isExpired(System.currentTimeMillis())) {
            return;
        }
        int qos = Math.min(1, Math.min(subscription.qos(), properties.qos()));
        int packetId = qos == 0 ? 0 : nextRetainedId();
        if (write(PublishEncoder.firstByte(qos, false, true), packetId, message, properties, Match.of(subscription))
                && qos > 0) {
            inFlight.put(packetId, Awaiting.PUBACK);
        }
    }

    private int nextRetainedId() {
        do {
            retainedId = retainedId == LAST_RETAINED_ID ? FIRST_RETAINED_ID : retainedId + 1;
        } while (inFlight.containsKey(retainedId));
        return retainedId;
    }

    private boolean write(int firstByte, int packetId, MqttMessage message, MessageProperties properties, Match match) {
        room -= message.size();
        return encoder.write(firstByte, packetId, message, properties, null, match);
    }

    long heldBytes() {
        return waitingBytes + replay.heldBytes();
    }
}
