package io.penstock.controlplane.streams.message;

import io.penstock.controlplane.clients.broker.Messaging;
import io.penstock.controlplane.clients.command.Commands;
import io.penstock.controlplane.clients.command.DryRun;
import io.penstock.controlplane.platform.api.Doc;
import io.penstock.controlplane.platform.api.Endpoint;
import io.penstock.controlplane.platform.api.Returns;
import io.penstock.controlplane.platform.api.Schema;
import io.penstock.controlplane.platform.api.Tag;
import io.penstock.controlplane.platform.tenancy.Permission;
import io.penstock.controlplane.platform.web.Body;
import io.penstock.controlplane.platform.web.Durations;
import io.penstock.controlplane.platform.web.Requires;
import io.penstock.controlplane.streams.stream.Messages;
import io.penstock.controlplane.streams.stream.PublishChecks;
import io.penstock.support.problem.ProblemException;
import io.smallrye.common.annotation.RunOnVirtualThread;
import jakarta.annotation.Nullable;
import jakarta.validation.constraints.NotNull;
import jakarta.validation.constraints.Pattern;
import jakarta.ws.rs.Consumes;
import jakarta.ws.rs.GET;
import jakarta.ws.rs.POST;
import jakarta.ws.rs.Path;
import jakarta.ws.rs.PathParam;
import jakarta.ws.rs.Produces;
import jakarta.ws.rs.QueryParam;
import jakarta.ws.rs.core.Context;
import jakarta.ws.rs.core.HttpHeaders;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import org.jboss.resteasy.reactive.RestResponse;

/** Publishes, requests and tails on any subject of an account. */
@Path("/v1/accounts/{account}/messages")
@Tag("streams")
@RunOnVirtualThread
public class SubjectMessagesResource {
    private static final Duration DEFAULT_TIMEOUT = Duration.ofSeconds(5);
    private static final Duration LONGEST_TIMEOUT = Duration.ofSeconds(30);

    private final Publisher publisher;
    private final Tails tails;
    private final PublishChecks checks;
    private final Commands commands;

    SubjectMessagesResource(Publisher publisher, Tails tails, PublishChecks checks, Commands commands) {
        this.publisher = publisher;
        this.tails = tails;
        this.checks = checks;
        this.commands = commands;
    }

    /** A message to send. */
    @Schema(input = true)
    public record MessageSend(
            @Doc(maxLength = 255) @NotNull(message = "a subject is needed")
            String subject,

            @Doc("Names are ASCII. Values are any text without control characters.")
            Map<String, List<String>> headers,

            String payload,

            @Doc(values = {"utf8", "base64"}) @Pattern(regexp = "utf8|base64", message = "utf8 or base64")
            String encoding) {}

    /** {@code stream} and {@code seq} are null when no stream acknowledged the message. */
    @Schema
    public record PublishResult(
            @Doc(
                    value = "`stored`: `stream` stored it. `duplicate`: `stream` had its `Nats-Msg-Id` already."
                            + " `no_stream`: no stream of the account takes the subject, so only present subscribers"
                            + " got it. `unconfirmed`: a stream may store it but has not said so, because of `no_ack`,"
                            + " a mapping or an open batch.",
                    values = {"stored", "duplicate", "no_stream", "unconfirmed"})
            String outcome,

            @Nullable @Doc("Null when no stream acknowledged the message.")
            String stream,

            @Nullable @Doc(format = "uint64") String seq,
            boolean duplicate) {}

    /** {@code reply} is null unless {@code outcome} is {@code replied}. */
    @Schema
    public record RequestResult(
            @Doc(values = {"replied", "no_responders", "timed_out"})
            String outcome,

            String elapsed,
            @Nullable @Doc(schema = "LiveMessage") Messages.Message reply) {}

    @POST
    @Requires(Permission.MESSAGES_WRITE)
    @Consumes("application/json")
    @Produces("application/json")
    @Endpoint(
            id = "publishMessage",
            summary = "Publish a message",
            description = "On any subject but those of the broker (`$JS`, `$SYS`, `_INBOX` and the like). Waits for"
                    + " the acknowledgement when a stream takes the subject. If none does, a message with"
                    + " `Nats-Expected-Stream`, `Nats-Msg-Id` or another header for streams gets 422 and is not"
                    + " published. The HTTP headers `traceparent` and `tracestate` are copied to the message.",
            dryRun = true,
            parameters = "IdemKey")
    public RestResponse<PublishResult> publish(
            @PathParam("account") String account, @Context HttpHeaders http, Body<MessageSend> body) {
        Messaging.Outgoing message = message(account, http, body);
        return commands.of(() -> publisher.publish(account, message))
                .plan(() -> {
                    var _ = publisher.destination(account, message);
                    checks.requireAccepted(account, message.subject(), message.payload().length);
                    return DryRun.action(Map.of("messages", "1"));
                })
                .once(body)
                .ok();
    }

    @POST
    @Requires(Permission.MESSAGES_WRITE)
    @Path("/actions/request")
    @Consumes("application/json")
    @Produces("application/json")
    @Endpoint(
            id = "sendRequest",
            summary = "Send a request",
            description = "Publishes and waits for the first reply. Needs `messages:read` too. The HTTP headers"
                    + " `traceparent` and `tracestate` are copied to the message.")
    public RequestResult request(
            @PathParam("account") String account,
            @QueryParam("timeout") @Doc(value = "At most `30s`.", byDefault = "5s") String timeout,
            @Context HttpHeaders http,
            Body<MessageSend> body) {
        Messaging.Outgoing message = message(account, http, body);
        return publisher.request(account, message, timeout == null ? DEFAULT_TIMEOUT : timeout(timeout));
    }

    @GET
    @Requires(Permission.MESSAGES_READ)
    @Path("/tail")
    @Endpoint(
            id = "tailSubject",
            summary = "Tail a subject",
            description = "The answer is a line of JSON four times a second. The last line has `end`. Payloads are "
                    + "cut at 4,096 bytes. Leaves out the broker's own subjects, replies and the deliveries of "
                    + "consumers.",
            parameters = {"SearchText", "SearchExpression", "TailRate", "TailDuration"})
    @Returns(schema = "MessageTail", media = "application/x-ndjson")
    public void tail(
            @PathParam("account") String account,
            @QueryParam("subject") @Doc(value = "Wildcards allowed.", byDefault = ">") String subject) {
        tails.subject(account, OwnSubjects.watched(subject), message -> Messages.view(message, Tails.PREVIEW));
    }

    private Messaging.Outgoing message(String account, HttpHeaders http, Body<MessageSend> body) {
        return TraceContext.addTo(
                publisher.checked(account, body.read()),
                http.getHeaderString(TraceContext.PARENT),
                http.getHeaderString(TraceContext.STATE));
    }

    private static Duration timeout(String given) {
        Duration timeout;
        try {
            timeout = Durations.parse(given.strip());
        } catch (IllegalArgumentException malformed) {
            throw ProblemException.invalidQuery("timeout", "a duration such as 5s");
        }
        if (!timeout.isPositive() || timeout.compareTo(LONGEST_TIMEOUT) > 0) {
            throw ProblemException.invalidQuery("timeout", "above 0s and at most " + LONGEST_TIMEOUT.toSeconds() + "s");
        }
        return timeout;
    }
}
