package io.penstock.broker.mqtt;

import io.penstock.broker.mqtt.SubscriptionChanges.Source;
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
    /** Stands for the sequence of a copy that has none, which is taken to follow every settled change. */
    private static final long LATEST = Long.MAX_VALUE - 1;

    private final AttachedClient client;
    private final SubscriptionTable table;
    private final SubscriptionChanges changes;
    private final WaitingMessages waitingLive;
    private final RetainedReplay replay;
    private final PublishEncoder encoder;

    LiveDeliveries(
            AttachedClient client,
            SubscriptionTable table,
            SubscriptionChanges changes,
            WaitingMessages waitingLive,
            RetainedReplay replay) {
        this.client = client;
        this.table = table;
        this.changes = changes;
        this.waitingLive = waitingLive;
        this.replay = replay;
        this.encoder = new PublishEncoder(client);
    }

    /** Adds MQTT's rules for wildcards to the user's denials, which may be null. The router caches the answers. */
    static DenyFilter filter(String pattern, DenyFilter denied) {
        if (!Subjects.hasWildcard(pattern)) {
            return denied;
        }
        boolean skipsDollar = new TopicFilter(null, List.of(pattern)).startsWithWildcard();
        return new DenyFilter(subject -> (skipsDollar && subject.startsWith("$")) || !MqttTopics.hasTopic(subject))
                .or(denied);
    }

    void deliver(Lane from, Envelope message, SubscriptionTarget.Client target, Slice subject) {
        SubscriptionTable.Entry entry = table.find(target);
        boolean own = message.connection() == client.connection();
        if (entry == null || (own && entry.subscription().noLocal())) {
            return;
        }
        // A push consumer shows the stored subject, which the subscription's filter has not seen.
        boolean pushed = !message.shownSlice().isEmpty();
        if (pushed && !(entry.takesPushed() && MqttTopics.hasTopic(subject.text()))) {
            return;
        }
        Match match = entry.match();
        if (entry.overlaps()) {
            if (!message.isFirstFor(client.connection())) {
                return;
            }
            from.spend(16 + table.size());
            Match all = pushed ? null : table.match(subject.text(), own);
            match = all == null ? match : all;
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
            boolean queued = (match.qos() > 0 || entry.isShared() || changes.affects(sequenceOf(properties)))
                    && properties.isQueuedIn(client.queueId(), subject);
            if (entry.isShared() ? queued : skipsOrHolds(from, message, match, queued ? properties : null)) {
                return;
            }
        }
        int firstByte = PublishEncoder.firstByte(0, false, match.retainAsPublished() && properties.retain());
        encoder.write(
                from,
                firstByte,
                0,
                subject,
                encoder.properties(
                        from,
                        subject,
                        properties,
                        message.reply(),
                        message.answerAuthority(client.connection().account()),
                        match),
                message.content());
    }

    private static long sequenceOf(MessageProperties properties) {
        return properties.sequence() > 0 ? properties.sequence() : LATEST;
    }

    /** @param queued null unless the queue may deliver the message */
    private boolean skipsOrHolds(Lane from, Envelope message, Match match, MessageProperties queued) {
        if (queued == null) {
            return waitingLive.add(from, message, match, 0);
        }
        long sequence = sequenceOf(queued);
        Source source = match.qos() > 0 ? Source.QUEUE : Source.LIVE;
        if (changes.affects(sequence)) {
            from.spend(16 + table.size() + changes.size());
            source = changes.sourceOf(message.subject(), sequence, message.connection() == client.connection());
        }
        if (source == Source.QUEUE) {
            waitingLive.expect(queued.sequence());
            return true;
        }
        return waitingLive.add(from, message, match, source == Source.UNDECIDED && sequence != LATEST ? sequence : 0);
    }
}
