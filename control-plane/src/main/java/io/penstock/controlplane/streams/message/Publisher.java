package io.penstock.controlplane.streams.message;

import com.fasterxml.jackson.databind.JsonNode;
import io.penstock.controlplane.clients.broker.HeaderText;
import io.penstock.controlplane.clients.broker.JetStream;
import io.penstock.controlplane.clients.broker.Messaging;
import io.penstock.controlplane.clients.broker.RawMessage;
import io.penstock.controlplane.clients.broker.StreamInfo;
import io.penstock.controlplane.platform.audit.BrokerAudit;
import io.penstock.controlplane.platform.tenancy.Permission;
import io.penstock.controlplane.platform.web.Durations;
import io.penstock.controlplane.streams.message.SubjectMessagesResource.MessageSend;
import io.penstock.controlplane.streams.message.SubjectMessagesResource.PublishResult;
import io.penstock.controlplane.streams.message.SubjectMessagesResource.RequestResult;
import io.penstock.controlplane.streams.stream.Messages;
import io.penstock.controlplane.streams.stream.Publishing;
import io.penstock.controlplane.tenants.account.AccountAccess;
import io.penstock.controlplane.tenants.account.AccountViews;
import io.penstock.controlplane.tenants.account.SubjectMapping;
import io.penstock.protocol.Subjects;
import io.penstock.support.problem.ErrorCode;
import io.penstock.support.problem.ProblemException;
import jakarta.enterprise.context.ApplicationScoped;
import java.time.Duration;
import java.time.temporal.ChronoUnit;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Supplier;
import java.util.regex.Pattern;

/** Sends a caller's message and audits it without its payload. */
@ApplicationScoped
class Publisher {
    private static final int JETSTREAM_OFF = 10039;

    /** The headers that only a stream acts on. */
    private static final Pattern STREAM_HEADER = Pattern.compile(
            "Nats-(Msg-Id|Rollup|TTL|Incr|Expected-.+|Schedule.*|Batch-.+)|Penstock-Producer.*",
            Pattern.CASE_INSENSITIVE);

    /** Where a message goes, as far as the control plane can tell beforehand. */
    enum Destination {
        /** A stream must acknowledge it. */
        STREAM,
        /** A stream may store it without saying so. */
        UNKNOWN,
        SUBSCRIBERS
    }

    private final AccountAccess access;
    private final AccountViews accounts;
    private final Messaging messaging;
    private final JetStream jetStream;
    private final BrokerAudit audit;
    private final Slots slots;

    Publisher(
            AccountAccess access,
            AccountViews accounts,
            Messaging messaging,
            JetStream jetStream,
            BrokerAudit audit,
            Slots slots) {
        this.access = access;
        this.accounts = accounts;
        this.messaging = messaging;
        this.jetStream = jetStream;
        this.audit = audit;
        this.slots = slots;
    }

    Messaging.Outgoing checked(String account, MessageSend form) {
        return checked(form, mappings(account));
    }

    private List<SubjectMapping> mappings(String account) {
        return access.require(account, (_, row) -> accounts.mappings(row));
    }

    static Messaging.Outgoing checked(MessageSend form, List<SubjectMapping> mappings) {
        String subject = form.subject().strip();
        OwnSubjects.requirePublishable(subject, mappings);
        Map<String, List<String>> headers = Objects.requireNonNullElse(form.headers(), Map.of());
        headers.forEach(Publisher::checkHeader);
        byte[] payload = Publishing.payload("payload", Objects.requireNonNullElse(form.payload(), ""), form.encoding());
        return new Messaging.Outgoing(subject, headers, payload);
    }

    private static void checkHeader(String name, List<String> values) {
        if (!HeaderText.isName(name)) {
            throw invalidHeaders("a name consists of ASCII characters other than spaces and colons");
        }
        if (values == null || values.isEmpty() || !values.stream().allMatch(HeaderText::isValue)) {
            throw invalidHeaders(name + " needs one or more values without line breaks or control characters");
        }
        if (name.equalsIgnoreCase("Nats-Trace-Dest")) {
            throw invalidHeaders("tracing with Nats-Trace-Dest needs a NATS client");
        }
    }

    private static ProblemException invalidHeaders(String reason) {
        return ProblemException.invalid("headers", "header", reason);
    }

    /** Waits for the acknowledgement when a stream can give one. */
    PublishResult publish(String account, Messaging.Outgoing message) {
        return audited(account, "message.published", message, () -> switch (destination(account, message)) {
            case STREAM -> store(account, message);
            case UNKNOWN -> send(account, message, "unconfirmed");
            case SUBSCRIBERS -> send(account, message, "no_stream");
        });
    }

    /** 422 for a message that needs a stream and can reach none. */
    Destination destination(String account, Messaging.Outgoing message) {
        String subject = message.subject();
        Optional<String> needsStream = message.headers().keySet().stream()
                .filter(STREAM_HEADER.asMatchPredicate())
                .findFirst();
        List<StreamInfo> streams;
        try {
            streams = jetStream.streamsAsKnown(account, subject);
        } catch (ProblemException refused) {
            if (!Integer.valueOf(JETSTREAM_OFF).equals(refused.params().get("err_code"))) {
                throw refused;
            }
            return withoutStream(needsStream, "JetStream is off for the account");
        }
        if (!streams.isEmpty()) {
            return streams.stream().allMatch(StreamInfo::noAck) ? Destination.UNKNOWN : Destination.STREAM;
        }
        // Only the broker knows where a mapping leads, because it may choose at random.
        if (mappings(account).stream().anyMatch(mapping -> Subjects.matches(mapping.subject(), subject))) {
            return needsStream.isPresent() ? Destination.STREAM : Destination.UNKNOWN;
        }
        return withoutStream(needsStream, "no stream of the account takes " + subject);
    }

    private static Destination withoutStream(Optional<String> needsStream, String cause) {
        if (needsStream.isPresent()) {
            throw ProblemException.invalid(
                    "subject",
                    "stream",
                    cause + ", and the header " + needsStream.get() + " needs a stream; nothing was published");
        }
        return Destination.SUBSCRIBERS;
    }

    private PublishResult store(String account, Messaging.Outgoing message) {
        JsonNode ack = messaging
                .store(account, message)
                .orElseThrow(
                        () -> ProblemException.of(
                                ErrorCode.UNAVAILABLE,
                                "No stream got the message: the subject's stream has no leader, or a mapping leads elsewhere."));
        // A stream gives an empty answer to a message of a batch that is not committed yet.
        if (!ack.has("seq")) {
            return new PublishResult("unconfirmed", null, null, false);
        }
        boolean duplicate = ack.path("duplicate").asBoolean();
        return new PublishResult(
                duplicate ? "duplicate" : "stored",
                ack.path("stream").textValue(),
                ack.get("seq").asText(),
                duplicate);
    }

    private PublishResult send(String account, Messaging.Outgoing message, String outcome) {
        messaging.publish(account, message);
        return new PublishResult(outcome, null, null, false);
    }

    /** The reply is a payload, so it needs the right to read too. */
    RequestResult request(String account, Messaging.Outgoing message, Duration timeout) {
        String org = access.require(account, Permission.MESSAGES_READ).orgId();
        AtomicReference<RequestResult> result = new AtomicReference<>();
        slots.run(
                Slots.Kind.REQUEST,
                org,
                () -> result.set(audited(account, "message.requested", message, () -> ask(account, message, timeout))));
        return result.get();
    }

    private RequestResult ask(String account, Messaging.Outgoing message, Duration timeout) {
        Messaging.Answer answer = messaging.request(account, message, timeout);
        String elapsed =
                Durations.format(answer.elapsed().truncatedTo(ChronoUnit.MICROS).toNanos());
        return switch (answer) {
            case Messaging.Answer.Replied(Duration _, RawMessage reply) ->
                new RequestResult("replied", elapsed, Messages.view(reply, Integer.MAX_VALUE));
            case Messaging.Answer.NoResponders _ -> new RequestResult("no_responders", elapsed, null);
            case Messaging.Answer.TimedOut _ -> new RequestResult("timed_out", elapsed, null);
        };
    }

    private <T> T audited(String account, String action, Messaging.Outgoing message, Supplier<T> work) {
        Map<String, Object> details = Map.of("name", message.subject(), "size", message.payload().length);
        return audit.around(account, action, "/v1/accounts/" + account + "/messages", details, work);
    }
}
