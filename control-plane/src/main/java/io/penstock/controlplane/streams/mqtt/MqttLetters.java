package io.penstock.controlplane.streams.mqtt;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.penstock.controlplane.clients.broker.JetStream;
import io.penstock.controlplane.clients.broker.Messaging;
import io.penstock.controlplane.clients.broker.MqttStorage;
import io.penstock.controlplane.clients.broker.NatsBroker;
import io.penstock.controlplane.clients.broker.Parallel;
import io.penstock.controlplane.clients.broker.RawMessage;
import io.penstock.controlplane.clients.broker.StreamInfo;
import io.penstock.controlplane.platform.audit.BrokerAudit;
import io.penstock.controlplane.streams.message.OwnSubjects;
import io.penstock.controlplane.streams.mqtt.MqttDeadLetterResource.MqttDeadLetter;
import io.penstock.controlplane.streams.mqtt.MqttDeadLetterResource.MqttSendRefusal;
import io.penstock.controlplane.streams.mqtt.MqttDeadLetterResource.MqttSendResult;
import io.penstock.controlplane.streams.stream.Browser;
import io.penstock.controlplane.streams.stream.Messages;
import io.penstock.controlplane.tenants.account.SubjectMapping;
import io.penstock.protocol.Subjects;
import io.penstock.protocol.mqtt.InvalidTopicException;
import io.penstock.protocol.mqtt.MqttDeadLetters;
import io.penstock.protocol.mqtt.MqttHeaders;
import io.penstock.protocol.mqtt.MqttStreams;
import io.penstock.protocol.mqtt.MqttTopics;
import io.penstock.support.problem.ErrorCode;
import io.penstock.support.problem.ProblemException;
import jakarta.enterprise.context.ApplicationScoped;
import java.util.ArrayList;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.function.LongSupplier;

/** Reads, sends and discards an account's MQTT dead letters. The caller has checked the permissions. */
@ApplicationScoped
class MqttLetters {
    static final int MAX_BATCH = 100;

    private static final String STREAM = MqttStreams.DEAD_LETTERS;
    private static final String MESSAGE_ID = "Nats-Msg-Id";

    private final JetStream jetStream;
    private final Browser browser;
    private final Messaging messaging;
    private final BrokerAudit audit;

    MqttLetters(JetStream jetStream, Browser browser, Messaging messaging, BrokerAudit audit) {
        this.jetStream = jetStream;
        this.browser = browser;
        this.messaging = messaging;
        this.audit = audit;
    }

    /** @param next where the search for further ones goes on, or null */
    record Batch(List<Long> sequences, String next) {}

    /** @param subject null to send each dead letter to its own */
    record Route(String subject, List<SubjectMapping> mappings) {
        static Route of(String topic, List<SubjectMapping> mappings) {
            try {
                return new Route(topic == null ? null : Subjects.toUtf8(MqttTopics.toSubject(topic)), mappings);
            } catch (InvalidTopicException malformed) {
                throw ProblemException.invalid("topic", "topic", malformed.getMessage());
            }
        }
    }

    static MqttDeadLetter view(Messages.Message letter) {
        String subject = letter.header(MqttDeadLetters.SUBJECT);
        return new MqttDeadLetter(
                letter.seq(),
                letter.time(),
                text(letter, MqttDeadLetters.REASON),
                text(letter, MqttDeadLetters.DETAIL),
                subject == null ? text(letter, MqttDeadLetters.TOPIC) : MqttTopics.toTopic(Subjects.fromUtf8(subject)),
                letter.header(MqttDeadLetters.CLIENT),
                letter.headersWithout(MqttDeadLetters.HEADER_PREFIX),
                letter.size(),
                letter.payload());
    }

    private static String text(Messages.Message letter, String header) {
        return Objects.requireNonNullElse(letter.header(header), "");
    }

    private Optional<StreamInfo> info(String account) {
        return new MqttStorage(jetStream, account).info(STREAM);
    }

    /** @param before 0 to start at the end */
    Browser.Result newest(String account, long before, int size) {
        return info(account).isEmpty()
                ? new Browser.Result(List.of(), null)
                : browser.backward(new Browser.Query(account, STREAM, ">", Messages.PREVIEW), before, size);
    }

    Optional<RawMessage> read(String account, long seq) {
        return JetStream.ifThere(() -> jetStream.message(account, STREAM, at(seq)))
                .flatMap(found -> found.map(RawMessage::of));
    }

    /** Leaves out denied publishes, so that sending all never gives a device a topic that it may not use. */
    Batch rejected(String account, long from) {
        if (info(account).isEmpty()) {
            return new Batch(List.of(), null);
        }
        Browser.Result page = browser.forward(new Browser.Query(account, STREAM, ">", 0), from, MAX_BATCH);
        return new Batch(
                page.messages().stream()
                        .filter(letter -> "publish_rejected".equals(letter.header(MqttDeadLetters.REASON)))
                        .map(letter -> Long.valueOf(letter.seq()))
                        .toList(),
                page.next());
    }

    /** Goes on after a refusal, but stops with a problem at a stream that does not answer. */
    MqttSendResult send(String account, Batch batch, Route route, boolean dryRun) {
        List<MqttSendRefusal> refused = new ArrayList<>();
        Map<String, Object> details = route.subject == null
                ? Map.of("messages", batch.sequences.size())
                : Map.of("messages", batch.sequences.size(), "subject", route.subject);
        long sent = audited(account, "sent", details, dryRun || batch.sequences.isEmpty(), () -> {
            long count = 0;
            for (long seq : batch.sequences) {
                Optional<RawMessage> letter = read(account, seq);
                if (letter.isPresent()) {
                    Optional<String> refusal = send(account, letter.get(), route, dryRun);
                    refusal.ifPresent(detail -> refused.add(new MqttSendRefusal(Long.toString(seq), detail)));
                    count += refusal.isEmpty() ? 1 : 0;
                }
            }
            return count;
        });
        return new MqttSendResult(sent, refused, batch.next);
    }

    /** Returns why the letter stays. */
    private Optional<String> send(String account, RawMessage letter, Route route, boolean dryRun) {
        Messages.Message shown = Messages.view(letter, 0);
        String subject = route.subject == null ? shown.header(MqttDeadLetters.SUBJECT) : route.subject;
        if (subject == null) {
            return Optional.of("Its topic is not valid. Send it to another topic.");
        }
        if (OwnSubjects.mayLeadToReserved(MqttTopics.SEND_PREFIX + subject, route.mappings)) {
            return Optional.of("Its topic may lead to a subject of the broker's own. Send it to another topic.");
        }
        if (dryRun) {
            return Optional.empty();
        }
        Map<String, List<String>> headers = shown.headersWithout(MqttDeadLetters.HEADER_PREFIX);
        headers.keySet().removeAll(List.of(MqttHeaders.EXPIRES, MqttHeaders.QOS, MqttHeaders.RETAIN, MESSAGE_ID));
        // With this id, another attempt reaches neither MQTT subscribers nor the stream a second time.
        String id = "mqtt-dead-%x-%x-%x".formatted(letter.time().toEpochMilli(), letter.seq(), subject.hashCode());
        try {
            Messaging.Outgoing message =
                    new Messaging.Outgoing(MqttTopics.SEND_PREFIX + subject, headers, letter.payload());
            if (store(account, message, id).isEmpty()) {
                throw ProblemException.of(
                        ErrorCode.UNAVAILABLE, "The MQTT queue has no leader. Try again in a moment.");
            }
        } catch (ProblemException problem) {
            if (problem.code() != ErrorCode.BROKER_REJECTED) {
                throw problem;
            }
            return Optional.of(problem.getMessage());
        }
        var _ = delete(account, letter.seq());
        return Optional.empty();
    }

    /** Leaves the id out if the account's payload limit has no room for it. */
    private Optional<JsonNode> store(String account, Messaging.Outgoing message, String id) {
        Map<String, List<String>> headers = new LinkedHashMap<>(message.headers());
        headers.put(MESSAGE_ID, List.of(id));
        try {
            return messaging.store(account, new Messaging.Outgoing(message.subject(), headers, message.payload()));
        } catch (ProblemException problem) {
            if (!NatsBroker.isTooLarge(problem)) {
                throw problem;
            }
            return messaging.store(account, message);
        }
    }

    long discard(String account, List<Long> sequences, boolean dryRun) {
        return audited(
                account,
                "discarded",
                Map.of("messages", sequences.size()),
                dryRun,
                () -> Collections.frequency(
                        Parallel.all(
                                sequences, seq -> dryRun ? read(account, seq).isPresent() : delete(account, seq)),
                        true));
    }

    long discardAll(String account, boolean dryRun) {
        long held = info(account).map(StreamInfo::messages).orElse(0L);
        if (dryRun || held == 0) {
            return held;
        }
        return audited(
                account,
                "discarded",
                Map.of("messages", held),
                false,
                () -> jetStream
                        .call(account, "STREAM.PURGE." + STREAM, JsonNodeFactory.instance.objectNode())
                        .path("purged")
                        .asLong());
    }

    /** False when another call has removed it meanwhile. */
    private boolean delete(String account, long seq) {
        ObjectNode request = at(seq).put("no_erase", true);
        return JetStream.ifThere(() -> jetStream.call(account, "STREAM.MSG.DELETE." + STREAM, request))
                .isPresent();
    }

    private static ObjectNode at(long seq) {
        return JsonNodeFactory.instance.objectNode().put("seq", seq);
    }

    private long audited(
            String account, String verb, Map<String, Object> details, boolean changesNothing, LongSupplier work) {
        if (changesNothing) {
            return work.getAsLong();
        }
        return audit.around(
                        account,
                        "mqtt_dead_letters." + verb,
                        MqttResource.path(account) + "/dead-letters",
                        details,
                        () -> JsonNodeFactory.instance.numberNode(work.getAsLong()))
                .asLong();
    }
}
