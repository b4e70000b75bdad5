package io.penstock.controlplane.delivery.deadletter;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.penstock.controlplane.clients.broker.ConsumerInfo;
import io.penstock.controlplane.clients.broker.JetStream;
import io.penstock.controlplane.clients.broker.StatusViews;
import io.penstock.controlplane.clients.broker.Statuses;
import io.penstock.controlplane.clients.command.DryRun;
import io.penstock.controlplane.delivery.consumer.Consumers;
import io.penstock.controlplane.platform.audit.BrokerAudit;
import io.penstock.controlplane.platform.tenancy.Permission;
import io.penstock.controlplane.streams.stream.PublishChecks;
import io.penstock.controlplane.streams.stream.Publishing;
import io.penstock.controlplane.tenants.account.AccountAccess;
import io.penstock.support.problem.ErrorCode;
import io.penstock.support.problem.ProblemException;
import jakarta.enterprise.context.ApplicationScoped;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;

/** Starts and cancels redrives, which the consumer's leader carries out. */
@ApplicationScoped
class Redrives {
    private static final JsonNodeFactory NODES = JsonNodeFactory.instance;

    private final AccountAccess access;
    private final JetStream jetStream;
    private final Statuses statuses;
    private final BrokerAudit audit;

    Redrives(AccountAccess access, JetStream jetStream, Statuses statuses, BrokerAudit audit) {
        this.access = access;
        this.jetStream = jetStream;
        this.statuses = statuses;
        this.audit = audit;
    }

    /** Checks the form and the right to publish, and returns the broker's request. */
    ObjectNode request(String account, DeadLetterActionResource.RedriveRequest form) {
        ObjectNode request = NODES.objectNode();
        switch (Selection.of(form.sequences(), form.all())) {
            case Selection.All() -> request.put("all", true);
            case Selection.Some(List<Long> sequences) -> sequences.forEach(request.putArray("sequences")::add);
        }
        if (form.rate() != null) {
            request.put("rate", form.rate());
        }
        if (form.subject() != null) {
            access.require(account, Permission.MESSAGES_WRITE);
            Publishing.requireLiteral("subject", form.subject());
            request.put("subject", form.subject());
        }
        return request;
    }

    DryRun count(String account, ConsumerInfo consumer, ObjectNode request) {
        JsonNode found = send(account, consumer, request.deepCopy().put("dry_run", true));
        // The broker's own dry run only counts, also while a redrive runs.
        if ("running".equals(status(account, consumer).at("/redrive/state").asText())) {
            throw ProblemException.of(
                    ErrorCode.STATE_CONFLICT, "A redrive of the consumer is running. Wait for it, or cancel it.");
        }
        List<String> warnings = new ArrayList<>();
        if (!found.path("complete").asBoolean()) {
            warnings.add("Counting stopped early; the redrive takes all of the consumer's dead letters.");
        }
        if (found.path("skipped").asLong() > 0) {
            warnings.add(found.path("skipped").asLong()
                    + " of the sequences are gone or are not this consumer's dead letters.");
        }
        return DryRun.action(
                Map.of(
                        "messages",
                        found.path("matched").asText("0"),
                        "bytes",
                        found.path("bytes").asLong()),
                warnings.toArray(String[]::new));
    }

    ObjectNode start(String account, ConsumerInfo consumer, ObjectNode request) {
        return StatusViews.redrive(
                audited(account, consumer, "dead_letters.redriven", request).path("redrive"));
    }

    ObjectNode cancel(String account, ConsumerInfo consumer) {
        audited(
                account,
                consumer,
                "dead_letters.redrive_cancelled",
                NODES.objectNode().put("cancel", true));
        return status(account, consumer);
    }

    DryRun tryCancel(String account, ConsumerInfo consumer) {
        if (!status(account, consumer).hasNonNull("redrive")) {
            throw PublishChecks.refusal("the consumer has no redrive to cancel");
        }
        return DryRun.action(Map.of());
    }

    private ObjectNode status(String account, ConsumerInfo consumer) {
        return statuses.consumer(account, consumer.stream(), consumer.name());
    }

    private JsonNode audited(String account, ConsumerInfo consumer, String action, ObjectNode request) {
        String path = Consumers.path(account, consumer.stream(), consumer.name());
        return audit.around(account, action, path, Map.of("request", request), () -> send(account, consumer, request));
    }

    private JsonNode send(String account, ConsumerInfo consumer, ObjectNode request) {
        return jetStream.call(account, "CONSUMER.REDRIVE." + consumer.stream() + "." + consumer.name(), request);
    }
}
