package io.penstock.controlplane.streams.message;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.MissingNode;
import io.penstock.controlplane.clients.broker.HeaderText;
import io.penstock.controlplane.clients.broker.JetStream;
import io.penstock.controlplane.clients.broker.Messaging;
import io.penstock.controlplane.clients.broker.RawMessage;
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
import io.penstock.support.problem.ErrorCode;
import io.penstock.support.problem.ProblemException;
import jakarta.enterprise.context.ApplicationScoped;
import java.time.Duration;
import java.time.temporal.ChronoUnit;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Supplier;

/** Sends a caller's message and audits it without its payload. */
@ApplicationScoped
class Publisher {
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
        return checked(form, access.require(account, (scope, row) -> accounts.mappings(row)));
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

    /** Waits for the acknowledgement when a stream takes the subject and gives one. */
    PublishResult publish(String account, Messaging.Outgoing message) {
        boolean acknowledged = isAcknowledged(account, message.subject());
        JsonNode ack = audited(account, "message.published", message, () -> {
            if (acknowledged) {
                return messaging
                        .store(account, message)
                        .orElseThrow(
                                () -> ProblemException.of(
                                        ErrorCode.UNAVAILABLE,
                                        "The subject's stream did not get the message: it has no leader, or a mapping leads elsewhere."));
            }
            messaging.publish(account, message);
            return MissingNode.getInstance();
        });
        return new PublishResult(
                ack.path("stream").textValue(),
                ack.has("seq") ? ack.get("seq").asText() : null,
                ack.path("duplicate").asBoolean());
    }

    private boolean isAcknowledged(String account, String subject) {
        try {
            return jetStream.streamsAsKnown(account, subject).stream().anyMatch(info -> !info.noAck());
        } catch (ProblemException refused) {
            // JetStream is off for the account.
            if (Integer.valueOf(10039).equals(refused.params().get("err_code"))) {
                return false;
            }
            throw refused;
        }
    }

    /** The reply is a payload, so it needs the right to read too. */
    RequestResult request(String account, Messaging.Outgoing message, Duration timeout) {
        String org = access.require(account, Permission.MESSAGES_READ).orgId();
        AtomicReference<RequestResult> result = new AtomicReference<>();
        slots.run(
                Slots.Kind.REQUEST,
                org,
                () -> audited(account, "message.requested", message, () -> {
                    result.set(ask(account, message, timeout));
                    return MissingNode.getInstance();
                }));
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

    private JsonNode audited(String account, String action, Messaging.Outgoing message, Supplier<JsonNode> work) {
        Map<String, Object> details = Map.of("name", message.subject(), "size", message.payload().length);
        return audit.around(account, action, "/v1/accounts/" + account + "/messages", details, work);
    }
}
