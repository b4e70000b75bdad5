package io.penstock.jetstream.mqtt.leader;

import io.penstock.broker.internal.InboundMessage;
import io.penstock.broker.mqtt.port.MqttMessage;
import io.penstock.consensus.GroupLoop;
import io.penstock.jetstream.account.Interest;
import io.penstock.jetstream.account.Messages;
import io.penstock.jetstream.state.header.HeaderEdits;
import io.penstock.jetstream.state.header.Headers;
import io.penstock.jetstream.state.mqtt.MqttDrop;
import io.penstock.jetstream.state.mqtt.MqttOutcome;
import io.penstock.jetstream.stream.PubAcks;
import io.penstock.jetstream.stream.mqtt.UnheardRefusals;
import io.penstock.jetstream.stream.usage.Ingest;
import io.penstock.protocol.Subjects;
import io.penstock.protocol.binary.ByteWriter;
import io.penstock.protocol.jetstream.ApiError;
import io.penstock.protocol.jetstream.JsError;
import io.penstock.protocol.mqtt.InvalidTopicException;
import io.penstock.protocol.mqtt.MqttHeaders;
import io.penstock.protocol.mqtt.MqttTopics;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Map;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Consumer;

/** Publishes at QoS 1 what NATS clients send to {@code $MQTT.send.<subject>}, and answers as a stream does. */
final class Sends {
    private static final String PREFIX = MqttTopics.SEND_PREFIX;
    private static final String MESSAGE_ID = "Nats-Msg-Id";
    private static final long COUNT_INTERVAL_NANOS = 1_000_000_000L;
    /** The server routes the live copy with its own rights, so it must reach no API or inbox. */
    private static final List<String> RESERVED_SUBJECTS = List.of("$", "_INBOX.", "_INBOX_", "_GR_.", "_R_.");

    private static final List<String> REMOVED_HEADERS = List.of(
            "Nats-",
            "Nmqtt-",
            "Penstock-Producer",
            MqttHeaders.LOCAL,
            MqttHeaders.QUEUED,
            MqttHeaders.SEQUENCE,
            MqttHeaders.REPEATED,
            MqttHeaders.SENDER,
            MqttHeaders.RETAIN);

    private final QueueContext queue;
    private final GroupLoop loop;
    private final Interest interest;
    private final Ingest ingest;
    private final PubAcks acks;
    private final LiveCopies copies;
    /** Refusals that no sender has heard of and the log does not have yet. Any thread adds to it. */
    private final AtomicLong uncounted = new AtomicLong();

    Sends(QueueContext queue) {
        this.queue = queue;
        this.copies = new LiveCopies(queue);
        this.loop = queue.stream().group().loop();
        this.interest = new Interest(queue.account(), queue.stream().group());
        this.ingest = queue.stream().ingest();
        this.acks = new PubAcks(
                queue.stream().name(), queue.stream().group().options().domain());
    }

    void start() {
        copies.start();
        interest.only(Map.of(PREFIX + ">", this::receive, UnheardRefusals.SUBJECT, this::countUnheard));
    }

    /** Takes a report of one of the account's streams, on any thread. */
    private void countUnheard(InboundMessage inbound) {
        if (!inbound.subject().equals(UnheardRefusals.SUBJECT)) {
            return;
        }
        UnheardRefusals.Report report = UnheardRefusals.Report.decode(Messages.payload(inbound));
        loop.execute(() -> {
            if (report.rejected() > 0) {
                queue.countDropped(MqttDrop.PUBLISH_REJECTED, report.rejected());
            }
            if (report.limited() > 0) {
                queue.countDropped(MqttDrop.PUBLISH_LIMIT, report.limited());
            }
        });
    }

    void stop() {
        copies.stop();
        interest.none();
    }

    /** Runs on the sender's event loop. */
    private void receive(InboundMessage inbound) {
        // A consumer's delivery shows its stored subject, which may be any.
        if (!inbound.subject().startsWith(PREFIX)) {
            return;
        }
        String reply = inbound.reply();
        byte[] headers = Messages.headers(inbound);
        MqttMessage message = new MqttMessage(
                inbound.subject().substring(PREFIX.length()),
                inbound.isFromHub() ? HeaderEdits.set(headers, MqttHeaders.FROM_HUB, "1") : headers,
                Messages.payload(inbound));
        if (ingest.admit(message.size())) {
            loop.execute(() -> {
                ingest.done(message.size());
                publish(message, reply);
            });
            ingest.slowDown(inbound);
        } else if (reply == null) {
            count();
        } else {
            loop.execute(() -> refuse(reply, JsError.STREAM_TOO_MANY_REQUESTS.of()));
        }
    }

    private void publish(MqttMessage sent, String reply) {
        String problem = problem(sent.subject());
        if (problem != null) {
            refuse(reply, new ApiError(400, JsError.BAD_REQUEST.code(), problem));
            return;
        }
        if (reply != null && copies.isFull()) {
            refuse(reply, JsError.STREAM_TOO_MANY_REQUESTS.of());
            return;
        }
        MqttMessage message = new MqttMessage(sent.subject(), headers(sent.headers()), sent.payload());
        queue.write(message, outcome -> {
            if (outcome instanceof MqttOutcome.Published(long sequence, boolean duplicate)) {
                MqttMessage live = local(QueueContext.withSequence(message, sequence));
                if (reply != null) {
                    routeAndAnswer(live, reply, sequence, duplicate);
                } else if (!duplicate) {
                    queue.route(live, true, null);
                }
            } else if (outcome instanceof MqttOutcome.Refused(ApiError error)) {
                refuse(reply, error);
            }
        });
    }

    private void routeAndAnswer(MqttMessage message, String reply, long sequence, boolean duplicate) {
        Runnable release = copies.hold(
                reply.length() + (duplicate ? message.size() : message.subject().length()));
        Consumer<ApiError> answer = error -> {
            release.run();
            if (error == null) {
                queue.account().send(reply, null, Headers.NONE, acks.accepted(sequence, duplicate));
            } else {
                refuse(reply, error);
            }
        };
        if (duplicate) {
            // The first attempt may have reached only the queue.
            copies.repeat(message, answer);
        } else {
            copies.route(message, true, answer);
        }
    }

    private static MqttMessage local(MqttMessage message) {
        String block = new String(message.headers(), StandardCharsets.ISO_8859_1);
        String marked = MqttHeaders.localStart(message.subject()) + block.substring(block.indexOf('\n') + 1);
        return new MqttMessage(message.subject(), marked.getBytes(StandardCharsets.ISO_8859_1), message.payload());
    }

    /** Why devices cannot be sent this subject, or null. */
    private static String problem(String subject) {
        if (RESERVED_SUBJECTS.stream().anyMatch(subject::startsWith)) {
            return "the subject after " + PREFIX + " cannot begin with " + String.join(" or ", RESERVED_SUBJECTS);
        }
        try {
            String expected = MqttTopics.toSubject(MqttTopics.toTopic(subject));
            return expected.equals(subject)
                    ? null
                    : "no topic has this subject; send to " + PREFIX + Subjects.toUtf8(expected);
        } catch (InvalidTopicException e) {
            return e.getMessage();
        }
    }

    private static byte[] headers(byte[] sent) {
        ByteWriter out = new ByteWriter(sent.length + 32);
        HeaderEdits.copyWithout(out, sent, 0, sent.length, REMOVED_HEADERS);
        String id = Headers.value(sent, MESSAGE_ID);
        if (id != null) {
            HeaderEdits.line(out, MESSAGE_ID, id);
        }
        HeaderEdits.endLine(HeaderEdits.text(out, MqttHeaders.QOS + ":1"));
        return HeaderEdits.endLine(out).toBytes();
    }

    private void refuse(String reply, ApiError error) {
        if (reply == null) {
            count();
        } else {
            queue.account().send(reply, null, Headers.NONE, acks.refused(error));
        }
    }

    private void count() {
        if (uncounted.getAndIncrement() == 0) {
            loop.execute(() -> queue.later(
                    COUNT_INTERVAL_NANOS, () -> queue.countDropped(MqttDrop.PUBLISH_REJECTED, uncounted.getAndSet(0))));
        }
    }
}
