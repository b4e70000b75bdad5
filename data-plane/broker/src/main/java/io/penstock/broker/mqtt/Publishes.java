package io.penstock.broker.mqtt;

import io.netty.handler.codec.mqtt.MqttMessageType;
import io.penstock.broker.Management;
import io.penstock.broker.client.Publisher;
import io.penstock.broker.client.UserConnection;
import io.penstock.broker.internal.ReadPause;
import io.penstock.broker.mqtt.port.Failure;
import io.penstock.broker.mqtt.port.MqttMessage;
import io.penstock.broker.mqtt.port.MqttSession;
import io.penstock.broker.mqtt.port.Queued;
import io.penstock.broker.mqtt.port.Result;
import io.penstock.broker.routing.Envelope;
import io.penstock.broker.transport.Slice;
import io.penstock.protocol.SubjectHash;
import io.penstock.protocol.mqtt.MqttHeaders;
import io.penstock.protocol.mqtt.MqttTopics;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;

/**
 * Takes a connection's publishes through storage, routing and acknowledgement. Many are under way at once, but they enter
 * each step in the order in which they arrived. On the connection's loop.
 */
final class Publishes {
    /** Input pauses above either bound, and resumes at half of both. */
    static final int MAX_UNANSWERED = 128;

    private static final int MAX_UNANSWERED_BYTES = 256 * 1024;
    private static final Refusal UNKNOWN_ID = new Refusal(Reason.PACKET_ID_NOT_FOUND, null);

    private enum Step {
        RETAIN,
        QUEUE,
        /** Routes the live copy, and waits for the tenant's stream if one takes it. */
        ROUTE,
        /** Frees the packet id of a refused QoS 2 publish, for which version 5 sends no PUBREL. */
        FREE_ID
    }

    private static final Step[] STEPS = Step.values();

    /** A publish, a PUBREL, or a task that waits for the publishes before it. */
    private static final class Pending {
        /** Null if there is nothing to store or route. */
        MqttMessage message;

        /** Null at QoS 0. */
        MqttMessageType answer;

        int qos;
        int packetId;
        boolean retain;
        String reply;
        Queued queued;
        Refusal refusal;
        Runnable task;
        boolean waiting;
    }

    private final AttachedClient client;
    private final UserConnection connection;
    private final Publisher publisher;
    private final MqttSession session;
    private final SubscriptionTable subscriptions;
    private final StreamAcks streams;
    private final List<ArrayDeque<Pending>> inStep = new ArrayList<>(STEPS.length);
    private int count;
    private long bytes;
    private ReadPause pause;
    private boolean advancing;

    Publishes(AttachedClient client, SubscriptionTable subscriptions) {
        this.client = client;
        this.connection = client.connection();
        this.publisher = connection.publisher;
        this.session = client.session();
        this.subscriptions = subscriptions;
        this.streams = new StreamAcks(client);
        for (int i = 0; i < STEPS.length; i++) {
            inStep.add(new ArrayDeque<>(1));
        }
    }

    void publish(PublishPacket packet) {
        publisher.count(packet.sentLength());
        if (packet.topicError != null) {
            connection.refuse("Invalid MQTT Topic: " + packet.topicError);
            add(packet, null, new Refusal(Reason.TOPIC_INVALID, packet.topicError));
            return;
        }
        Publisher.Verdict verdict;
        String subject;
        Envelope message = publisher.open();
        try {
            Slice given = packet.subject;
            message.setSubject(
                    given.bytes(),
                    given.offset(),
                    given.length(),
                    SubjectHash.of(given.bytes(), given.offset(), given.length()));
            message.setReply(packet.reply);
            message.content().set(packet.headers, packet.payload);
            verdict = publisher.admit(message);
            if (verdict == Publisher.Verdict.ROUTE
                    && packet.qos == 0
                    && !packet.retain
                    && packet.reply == null
                    && count == 0) {
                publisher.route(message);
                return;
            }
            subject = message.subject();
        } finally {
            publisher.end(message);
        }
        switch (verdict) {
            case ROUTE -> add(packet, new MqttMessage(subject, packet.headers, packet.payload.toArray()), null);
            case DROPPED -> add(packet, null, null);
            case DENIED ->
                add(
                        packet,
                        null,
                        new Refusal(
                                Reason.NOT_AUTHORIZED, "this user may not publish to " + MqttTopics.toTopic(subject)));
            case RESTRICTED ->
                add(packet, null, new Refusal(Reason.QUOTA_EXCEEDED, "the account is restricted and cannot publish"));
        }
    }

    /** Handles a PUBREL. */
    void release(int packetId) {
        Pending pending = new Pending();
        pending.answer = MqttMessageType.PUBCOMP;
        pending.packetId = packetId;
        add(pending);
    }

    /** Runs a task once all publishes so far are answered, unless the connection closes first. */
    void then(Runnable task) {
        Pending pending = new Pending();
        pending.task = task;
        add(pending);
    }

    private void add(PublishPacket packet, MqttMessage message, Refusal refusal) {
        Pending pending = new Pending();
        pending.message = message;
        pending.refusal = refusal;
        pending.qos = packet.qos;
        pending.packetId = packet.packetId;
        pending.retain = packet.retain;
        pending.reply = packet.reply;
        if (packet.qos > 0) {
            pending.answer = packet.qos == 1 ? MqttMessageType.PUBACK : MqttMessageType.PUBREC;
        }
        add(pending);
    }

    private void add(Pending pending) {
        if (connection.isClosing()) {
            return;
        }
        connection.lane.spend(16);
        count++;
        bytes += pending.message == null ? 0 : pending.message.size();
        enter(0, pending);
        advance();
        if (pause == null && (count > MAX_UNANSWERED || bytes > MAX_UNANSWERED_BYTES)) {
            pause = connection.pauseInput();
        }
    }

    private void advance() {
        if (advancing) {
            // A write that fails during a step ends the input, which adds a task.
            client.events().execute(this::advance);
            return;
        }
        advancing = true;
        for (int step = 0; step < STEPS.length; step++) {
            ArrayDeque<Pending> queue = inStep.get(step);
            while (!queue.isEmpty() && !queue.peek().waiting) {
                enter(step + 1, queue.remove());
            }
        }
        advancing = false;
        if (pause != null && count <= MAX_UNANSWERED / 2 && bytes <= MAX_UNANSWERED_BYTES / 2) {
            pause.resume();
            pause = null;
        }
    }

    private void enter(int step, Pending pending) {
        if (step == STEPS.length) {
            answer(pending);
            return;
        }
        inStep.get(step).add(pending);
        // At QoS 0 a message that could not be retained still reaches the present subscribers.
        boolean proceeds = pending.message != null && (pending.refusal == null || pending.qos == 0);
        switch (STEPS[step]) {
            case RETAIN -> {
                if (proceeds && pending.retain) {
                    session.retain(pending.message, await(pending, _ -> {}));
                }
            }
            case QUEUE -> {
                if (proceeds && pending.qos > 0) {
                    session.publish(
                            withSender(pending.message),
                            pending.qos,
                            pending.packetId,
                            await(pending, queued -> pending.queued = queued));
                } else if (pending.answer == MqttMessageType.PUBCOMP) {
                    release(pending, open -> pending.refusal = open ? null : UNKNOWN_ID);
                }
            }
            case ROUTE -> {
                if (proceeds) {
                    route(pending);
                }
            }
            case FREE_ID -> {
                if (pending.qos == 2
                        && pending.refusal != null
                        && client.terms().version5()
                        && !closes(pending)) {
                    release(pending, _ -> {});
                }
            }
        }
    }

    private <T> Consumer<Result<T>> await(Pending pending, Consumer<T> onDone) {
        pending.waiting = true;
        return client.events().callback(result -> {
            switch (result) {
                case Result.Done<T> done -> onDone.accept(done.value());
                case Result.Failed<T> failed -> pending.refusal = Refusal.of(failed);
            }
            pending.waiting = false;
            advance();
        });
    }

    /** Any failure closes the connection: the client must not reuse a packet id that may still be open. */
    private void release(Pending pending, Consumer<Boolean> onDone) {
        Consumer<Result<Boolean>> done = await(pending, onDone);
        session.release(
                pending.packetId,
                result -> done.accept(
                        result instanceof Result.Failed<Boolean> failed
                                        && !Refusal.of(failed).isUncertain()
                                ? new Result.Failed<>(Failure.UNAVAILABLE, failed.reason())
                                : result));
    }

    private MqttMessage withSender(MqttMessage message) {
        if (!subscriptions.hasNoLocal()) {
            return message;
        }
        byte[] headers = PublishHeaders.with(
                message.headers(),
                MqttHeaders.SENDER,
                PublishHeaders.escape(client.terms().clientId()));
        return new MqttMessage(message.subject(), headers, message.payload());
    }

    private void route(Pending pending) {
        String subject = pending.message.subject();
        String reply = pending.reply;
        if ((pending.qos > 0 || reply != null) && hasStream(subject, pending.queued)) {
            // The stream would send its acknowledgement to a response topic, so that travels only as a header.
            pending.waiting = pending.qos > 0;
            reply = pending.waiting ? streams.expect(refusal -> stored(pending, refusal)) : null;
        }
        Envelope message = publisher.open();
        try {
            message.setSubject(subject);
            message.setReply(reply);
            message.content().set(liveHeaders(pending), pending.message.payload());
            if (publisher.route(message) == 0 && pending.waiting) {
                pending.refusal = StreamAcks.NO_ANSWER;
                pending.waiting = false;
            }
        } finally {
            publisher.end(message);
        }
    }

    /** On an API subject, the reserved reply would make the message pass for a request of the control plane. */
    private boolean hasStream(String subject, Queued queued) {
        return !Management.isApi(subject) && ((queued != null && queued.hasStream()) || session.hasStream(subject));
    }

    private void stored(Pending pending, Refusal refusal) {
        pending.refusal = refusal;
        pending.waiting = false;
        advance();
    }

    private byte[] liveHeaders(Pending pending) {
        byte[] headers = pending.message.headers();
        if (pending.queued == null) {
            return headers;
        }
        headers = PublishHeaders.with(
                headers, MqttHeaders.QUEUED, MqttHeaders.queuedMark(client.queueId(), pending.message.subject()));
        if (pending.queued.messageId() != null) {
            headers = PublishHeaders.with(headers, "Nats-Msg-Id", pending.queued.messageId());
        }
        return pending.queued.repeated() ? PublishHeaders.with(headers, MqttHeaders.REPEATED, "1") : headers;
    }

    /** Version 3.1.1 has no negative acknowledgement, so only a close makes its client try again. */
    private boolean closes(Pending pending) {
        return pending.refusal.isUncertain()
                || (!client.terms().version5() && pending.qos > 0 && pending.refusal.reason() == Reason.QUOTA_EXCEEDED);
    }

    private void answer(Pending pending) {
        count--;
        bytes -= pending.message == null ? 0 : pending.message.size();
        Refusal refusal = pending.refusal;
        if (refusal != null && !refusal.isUncertain() && pending.answer != MqttMessageType.PUBCOMP) {
            session.count(refusal.loss());
        }
        if (refusal != null && closes(pending)) {
            client.closer().accept(refusal);
        } else if (pending.answer != null) {
            connection.send(client.codec().acknowledgement(pending.answer, pending.packetId, refusal));
        } else if (pending.task != null) {
            pending.task.run();
        }
    }

    boolean isIdle() {
        return count == 0;
    }

    long heldBytes() {
        return bytes;
    }

    void close() {
        inStep.forEach(ArrayDeque::clear);
        streams.close();
    }
}
