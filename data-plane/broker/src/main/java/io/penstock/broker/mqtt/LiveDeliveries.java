package io.penstock.broker.mqtt;

import io.penstock.broker.permission.DenyFilter;
import io.penstock.broker.routing.Envelope;
import io.penstock.broker.routing.SubscriptionTarget;
import io.penstock.broker.transport.Lane;
import io.penstock.broker.transport.Slice;
import io.penstock.protocol.Subjects;
import io.penstock.protocol.mqtt.MqttTopics;
import io.penstock.protocol.mqtt.TopicFilter;
import java.util.List;

/** Sends routed messages to a client at QoS 0, except those that its session gets from the queue. Any lane may call. */
final class LiveDeliveries {
    private final AttachedClient client;
    private final SubscriptionTable table;
    private final RetainedReplay replay;
    private final PublishEncoder encoder;

    LiveDeliveries(AttachedClient client, SubscriptionTable table, RetainedReplay replay) {
        this.client = client;
        this.table = table;
        this.replay = replay;
        this.encoder = new PublishEncoder(client);
    }

    /** Adds MQTT's rules for wildcards to the user's denials, which may be null. The router caches the answers. */
    static DenyFilter filter(String pattern, DenyFilter denied) {
        if (!Subjects.hasWildcard(pattern)) {
            return denied;
        }
        boolean skipsDollar = new TopicFilter(null, List.of(pattern)).startsWithWildcard();
        return new DenyFilter(subject -> (skipsDollar && subject.startsWith("$"))
                || !MqttTopics.hasTopic(subject)
                || (denied != null && denied.denies(subject)));
    }

    void deliver(Lane from, Envelope message, SubscriptionTarget.Client target, Slice subject) {
        SubscriptionTable.Entry entry = table.find(target);
        boolean own = message.connection() == client.connection();
        if (entry == null || (own && entry.subscription().noLocal())) {
            return;
        }
        // A push consumer shows the stored subject, which the subscription's filter has not seen.
        boolean pushed = !message.shownSlice().isEmpty();
        Match match = entry.match();
        if (pushed) {
            from.spend(16);
            match = table.takesPushed(message.route(), entry) ? match : null;
        } else if (entry.overlaps()) {
            from.spend(16);
            match = table.match(subject.text(), own, entry);
        }
        if (match == null || (pushed && !MqttTopics.hasTopic(subject.text()))) {
            return;
        }
        Slice headers = message.content().headers();
        from.spend(headers.length() / 32);
        MessageProperties properties = MessageProperties.of(headers.bytes(), headers.offset(), headers.length());
        if (!pushed) {
            if (properties.isRepeated()) {
                return;
            }
            if (properties.retain() && !entry.isShared()) {
                replay.supersede(subject.text());
            }
            if ((match.qos() > 0 || entry.isShared()) && properties.isQueuedIn(client.queueId(), subject)) {
                return;
            }
        }
        int firstByte = PublishEncoder.firstByte(0, false, match.retainAsPublished() && properties.retain());
        encoder.write(
                from,
                firstByte,
                0,
                subject,
                encoder.properties(from, subject, properties, message.reply(), match),
                message.content());
    }
}
