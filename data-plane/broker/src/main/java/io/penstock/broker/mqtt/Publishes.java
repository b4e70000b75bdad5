package io.penstock.broker.mqtt;

import io.netty.handler.codec.mqtt.MqttMessageType;
import io.penstock.broker.Management;
import io.penstock.broker.client.Publisher;
import io.penstock.broker.client.UserConnection;
import io.penstock.broker.internal.Authority;
import io.penstock.broker.internal.ReadPause;
import io.penstock.broker.mqtt.port.DeadLetter;
import io.penstock.broker.mqtt.port.Failure;
import io.penstock.broker.mqtt.port.MqttMessage;
import io.penstock.broker.mqtt.port.MqttSession;
import io.penstock.broker.mqtt.port.Queued;
import io.penstock.broker.mqtt.port.Result;
import io.penstock.broker.routing.Envelope;
import io.penstock.broker.transport.Slice;
import io.penstock.protocol.SubjectHash;
import io.penstock.protocol.mqtt.MqttHeaders;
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
        /** Waits for the answer to an earlier resend. */
        TURN,
        /** Retains the message, or delays reads of retained messages if a stream may yet refuse it. */
        RETAIN,
        QUEUE,
        /** Routes the live copy, and waits for the tenant's stream if one takes it. */
        ROUTE,
        /** Retains a message that waited for its stream, unless that refused it. */
        RETAIN_ACCEPTED,
        /** Keeps a refused message as a dead letter if the client cannot be told. */
        KEEP,
        /** Frees the packet id of a refused QoS 2 publish, for which version 5 sends no PUBREL. */
        FREE_ID
    }

    private static final Step[] STEPS = Step.values();

    /** A publish, a PUBREL, or a task that waits for the publishes before it. */
    private static final class Pending {
        /** Null if there is nothing to store, route or keep. */
        MqttMessage message;

        /** A topic that has no subject, or null. */
        String invalidTopic;

        /** Null at QoS 0. */
        MqttMessageType answer;

        int qos;
        int packetId;
        boolean retain;

        /** Whether a client of version 3.1.1 sends this again, perhaps because it was refused by a close. */
        boolean resent;

        String reply;
        Authority authority = Authority.REPLY;
        boolean untrustedReply;
        Queued queued;
        Refusal refusal;
        Runnable task;
        boolean waiting;

        /** Not null while the message waits for {@link Step#RETAIN_ACCEPTED}. */
        Runnable resumeReads;

        /** Whether the message passed the checks on arrival, which report their own refusals. */
        boolean admitted;

        boolean removesRetained() {
            return retain && message.payload().length == 0;
        }

        long bytes() {
            return message == null ? 0 : message.size() + (invalidTopic == null ? 0 : 2L * invalidTopic.length());
        }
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

    /** The retained messages that wait for a stream. Later ones wait too, so that they are retained in order. */
    private int retainedLater;

    /**
     * Whether a resend is under way. If it closes the connection, its client sends all later messages again too, so storing
     * them now would add a copy of each at every reconnect.
     */
    private boolean resending;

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
            refuse(packet, "", new Refusal(Reason.TOPIC_INVALID, packet.topicError));
            return;
        }
        Publisher.Verdict verdict;
        String subject;
        Pending pending = new Pending();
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
            pending.authority = message.authority();
            pending.untrustedReply = message.hasUntrustedReply();
        } finally {
            publisher.end(message);
        }
        switch (verdict) {
            case ROUTE ->
                add(pending, packet, new MqttMessage(subject, packet.headers, packet.payload.toArray()), null);
            case DROPPED -> add(pending, packet, null, null);
            case DENIED ->
                refuse(packet, subject, Refusal.denied(connection.permissions(), "publish", subject, packet.reply));
            case RESTRICTED ->
                add(
                        pending,
                        packet,
                        null,
                        new Refusal(Reason.QUOTA_EXCEEDED, "the account is restricted and cannot publish"));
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

    private void refuse(PublishPacket packet, String subject, Refusal refusal) {
        MqttMessage kept =
                hidesRefusal(packet.qos) ? new MqttMessage(subject, packet.headers, packet.payload.toArray()) : null;
        add(new Pending(), packet, kept, refusal);
    }

    /** Version 3.1.1 has no negative acknowledgement. */
    private boolean hidesRefusal(int qos) {
        return qos > 0 && !client.terms().version5();
    }

    private void add(Pending pending, PublishPacket packet, MqttMessage message, Refusal refusal) {
        pending.message = message;
        pending.invalidTopic = packet.topicError == null ? null : packet.invalidTopic;
        pending.refusal = refusal;
        pending.admitted = message != null && refusal == null;
        pending.qos = packet.qos;
        pending.packetId = packet.packetId;
        pending.retain = packet.retain && isStored(pending);
        pending.resent = packet.duplicate && hidesRefusal(packet.qos);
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
        bytes += pending.bytes();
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
            while (!queue.isEmpty() && !queue.peek().waiting && !(resending && STEPS[step] == Step.TURN)) {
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
            case TURN -> {}
            case RETAIN -> {
                resending = pending.resent;
                if (proceeds && pending.retain) {
                    retainOrDelay(pending);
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
            case RETAIN_ACCEPTED -> {
                if (pending.resumeReads != null) {
                    retainAccepted(pending);
                }
            }
            case KEEP -> {
                if (pending.refusal != null && hidesRefusal(pending.qos) && !closes(pending)) {
                    session.keep(deadLetter(pending), await(pending, _ -> {}));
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

    private void retainOrDelay(Pending pending) {
        if (retainedLater == 0 && !hasStream(pending.message.subject(), null)) {
            session.retain(pending.message, await(pending, _ -> {}));
            return;
        }
        retainedLater++;
        pending.resumeReads = () -> {};
        // Such a client resends until the message is retained, and its stream would store every attempt.
        boolean needsRoom = hidesRefusal(pending.qos) && !pending.removesRetained();
        session.delayRetainedReads(
                needsRoom ? pending.message : null, await(pending, resume -> pending.resumeReads = resume));
    }

    private void retainAccepted(Pending pending) {
        retainedLater--;
        if (pending.refusal == null) {
            session.retain(pending.message, await(pending, _ -> {}));
        }
        // Reads follow the writes that were requested before them.
        pending.resumeReads.run();
        pending.resumeReads = null;
    }

    private DeadLetter deadLetter(Pending pending) {
        MqttMessage message = pending.message;
        byte[] headers = withMessageId(message.headers(), pending.queued);
        return new DeadLetter(
                pending.refusal.loss(),
                pending.refusal.text(),
                client.terms().clientId(),
                pending.invalidTopic,
                new MqttMessage(message.subject(), headers, message.payload()));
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
        boolean needsAnswer = pending.qos > 0 || pending.resumeReads != null;
        if ((needsAnswer || reply != null) && isStored(pending) && hasStream(subject, pending.queued)) {
            // The stream would send its acknowledgement to a response topic, so that travels only as a header.
            pending.waiting = needsAnswer;
            reply = pending.waiting ? streams.expect(refusal -> stored(pending, refusal)) : null;
        }
        Envelope message = publisher.open();
        try {
            message.setSubject(subject);
            message.setReply(reply);
            message.setAuthority(pending.authority);
            message.setUntrustedReply(pending.untrustedReply);
            message.content().set(liveHeaders(pending), pending.message.payload());
            if (publisher.route(message) == 0 && pending.waiting) {
                streams.settle(reply, StreamAcks.NO_ANSWER);
            }
        } finally {
            publisher.end(message);
        }
    }

    private boolean isStored(Pending pending) {
        return pending.authority.isStored() || !connection.account().isManaged();
    }

    /** On an API subject, the reserved reply would make the message pass for a request of the control plane. */
    private boolean hasStream(String subject, Queued queued) {
        return !Management.isApi(subject) && ((queued != null && queued.hasStream()) || session.hasStream(subject));
    }

    /** QoS 0 promises nothing about the stream, and the removal of a retained message has nothing for it to lose. */
    private void stored(Pending pending, Refusal refusal) {
        boolean ignored = refusal != null && (refusal.isUncertain() ? pending.qos == 0 : pending.removesRetained());
        pending.refusal = ignored ? null : refusal;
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
        headers = PublishHeaders.with(headers, MqttHeaders.SEQUENCE, Long.toString(pending.queued.sequence()));
        headers = withMessageId(headers, pending.queued);
        return pending.queued.repeated() ? PublishHeaders.with(headers, MqttHeaders.REPEATED, "1") : headers;
    }

    private static byte[] withMessageId(byte[] headers, Queued queued) {
        return queued == null || queued.messageId() == null
                ? headers
                : PublishHeaders.with(headers, "Nats-Msg-Id", queued.messageId());
    }

    /** Only a close makes a client of version 3.1.1 try again. */
    private boolean closes(Pending pending) {
        return pending.refusal.isUncertain()
                || (hidesRefusal(pending.qos) && pending.refusal.reason() == Reason.QUOTA_EXCEEDED);
    }

    private void answer(Pending pending) {
        count--;
        bytes -= pending.bytes();
        Refusal refusal = pending.refusal;
        if (refusal != null && !refusal.isUncertain() && pending.answer != MqttMessageType.PUBCOMP) {
            session.count(refusal.loss());
            if (pending.admitted) {
                client.reportRefused("Publish", pending.message.subject(), refusal.text());
            }
        }
        if (refusal != null && closes(pending)) {
            client.closer().accept(refusal);
        } else if (pending.answer != null) {
            connection.send(client.codec().acknowledgement(pending.answer, pending.packetId, refusal));
            if (pending.resent) {
                resending = false;
                client.events().execute(this::advance);
            }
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
        for (ArrayDeque<Pending> queue : inStep) {
            queue.stream().filter(pending -> pending.resumeReads != null).forEach(pending -> pending.resumeReads.run());
            queue.clear();
        }
        streams.close();
    }
}
