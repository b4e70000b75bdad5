package io.penstock.jetstream.mqtt.leader;

import io.penstock.broker.mqtt.port.Failure;
import io.penstock.broker.mqtt.port.MqttMessage;
import io.penstock.broker.mqtt.port.Queued;
import io.penstock.jetstream.mqtt.wire.Reply;
import io.penstock.jetstream.mqtt.wire.Request;
import io.penstock.jetstream.state.index.LayoutBound;
import io.penstock.jetstream.state.mqtt.MqttOutcome;
import io.penstock.jetstream.state.mqtt.MqttRecord;
import io.penstock.jetstream.state.mqtt.MqttSessionState;
import io.penstock.jetstream.state.mqtt.MqttSubscription;
import io.penstock.protocol.jetstream.ApiError;
import io.penstock.protocol.mqtt.TopicFilter;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;

/** Answers the requests of a connection that owns its session. */
record Connection(QueueContext queue, Recipient recipient, Outbox outbox, String clientId, long session, long epoch) {
    /** A generous estimate of a subscription's heap, to ask the account's memory for. */
    private static final int SUBSCRIPTION_BYTES = 2_048;

    /** The QoS 2 publishes that may await PUBREL while the queue's state is at its bound. */
    private static final int MAX_OPEN_IDS_WHEN_FULL = 8;

    void publish(Request.Publish request, Consumer<Reply> reply) {
        int packetId = request.qos() == 2 ? request.packetId() : 0;
        MqttMessage message = request.message();
        MqttRecord record = new MqttRecord.Publish(
                session,
                epoch,
                request.serial(),
                packetId,
                MqttRecord.Message.of(message.subject(), message.headers(), message.payload()));
        boolean grows = packetId != 0
                && ownsSession()
                && state().openPacketIds() >= MAX_OPEN_IDS_WHEN_FULL
                && !state().isRepeat(request.serial(), packetId);
        ApiError full = grows ? queue.trafficRefusal(0) : null;
        if (full != null) {
            reply.accept(Replies.refused(full));
            return;
        }
        queue.topics().published(message.subject());
        queue.write(record, outcome -> {
            if (outcome instanceof MqttOutcome.Refused
                    && ownsSession()
                    && state().isRepeat(request.serial(), packetId)) {
                // A refusal would tell the client that a stored message is missing.
                queue.propose(record, repeated -> reply.accept(published(repeated, packetId)));
            } else {
                reply.accept(published(outcome, packetId));
            }
        });
    }

    private Reply published(MqttOutcome outcome, int packetId) {
        if (!(outcome instanceof MqttOutcome.Published(long sequence, boolean duplicate))) {
            return Replies.of(outcome, "the MQTT queue refused the message");
        }
        String messageId = packetId == 0 ? null : "mqtt-" + Long.toHexString(queue.id()) + "-" + sequence;
        // The connection's node looks for the tenant's stream itself.
        return new Reply.Published(new Queued(packetId != 0 && duplicate, messageId, false, sequence));
    }

    void release(int packetId, Consumer<Reply> reply) {
        queue.propose(
                new MqttRecord.Release(session, epoch, packetId),
                outcome -> reply.accept(
                        outcome == MqttOutcome.Status.STALE
                                ? Replies.DETACHED
                                : new Reply.Released(outcome == MqttOutcome.Status.DONE)));
    }

    void subscribe(Request.Subscribe request, Consumer<Reply> reply) {
        List<MqttSubscription> wanted = request.subscriptions().stream()
                .map(each -> new MqttSubscription(
                        each.filter(),
                        TopicFilter.parse(each.filter()).patterns(),
                        each.qos(),
                        each.noLocal(),
                        each.retainAsPublished(),
                        each.identifier(),
                        0))
                .toList();
        long bytes = growth(wanted);
        ApiError noMemory = bytes == 0 ? null : queue.growthRefusal(bytes);
        if (noMemory != null) {
            reply.accept(Replies.refused(noMemory));
            return;
        }
        Runnable applied = queue.admitFilters(wanted.stream()
                .filter(each -> each.qos() > 0)
                .flatMap(each -> each.patterns().stream())
                .toList());
        if (applied == null) {
            reply.accept(new Reply.Failed(
                    Failure.LIMIT,
                    "the account's filters at QoS 1 and 2 can have at most " + LayoutBound.MOST
                            + " different positions of wildcards"));
            return;
        }
        changeSubscriptions(
                new MqttRecord.Change(session, epoch, wanted, List.of(), request.maxSessions()), outcome -> {
                    applied.run();
                    reply.accept(outcome);
                });
    }

    /** A subscription that falls to QoS 0 counts as new, because the session keeps the old one for a while. */
    private long growth(List<MqttSubscription> wanted) {
        Map<String, Integer> held = new HashMap<>();
        state().subscriptions().forEach(each -> held.put(each.filter(), each.qos()));
        return wanted.stream()
                .filter(each -> !held.containsKey(each.filter()) || (each.qos() == 0 && held.get(each.filter()) > 0))
                .mapToLong(each ->
                        SUBSCRIPTION_BYTES + 3L * each.patterns().getFirst().length())
                .sum();
    }

    void unsubscribe(List<String> filters, Consumer<Reply> reply) {
        changeSubscriptions(new MqttRecord.Change(session, epoch, List.of(), filters, 0), reply);
    }

    private void changeSubscriptions(MqttRecord record, Consumer<Reply> reply) {
        queue.propose(record, outcome -> {
            outbox.subscriptionsChanged();
            reply.accept(Replies.of(
                    outcome, "the session has too many filters, or the account too many sessions and shared groups"));
        });
    }

    void dropWill(Consumer<Reply> reply) {
        queue.propose(new MqttRecord.DropWill(session, epoch), _ -> reply.accept(Replies.DONE));
    }

    boolean ownsSession() {
        MqttSessionState state = state();
        return state != null && state.epoch() == epoch && state.owner() != null;
    }

    private MqttSessionState state() {
        return queue.table().get(session);
    }
}
