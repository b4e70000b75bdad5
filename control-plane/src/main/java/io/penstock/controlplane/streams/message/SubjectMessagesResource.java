package io.penstock.controlplane.streams.message;

import io.penstock.controlplane.clients.broker.Messaging;
import io.penstock.controlplane.clients.command.DryRuns;
import io.penstock.support.problem.ProblemException;
import io.penstock.controlplane.platform.tenancy.Permission;
import io.penstock.controlplane.platform.web.Bodies;
import io.penstock.controlplane.platform.web.Durations;
import io.penstock.controlplane.platform.web.Idempotency;
import io.penstock.controlplane.platform.web.Requires;
import io.penstock.controlplane.streams.stream.Messages;
import io.penstock.controlplane.streams.stream.PublishChecks;
import io.smallrye.common.annotation.RunOnVirtualThread;
import jakarta.validation.constraints.NotNull;
import jakarta.validation.constraints.Pattern;
import jakarta.ws.rs.Consumes;
import jakarta.ws.rs.GET;
import jakarta.ws.rs.POST;
import jakarta.ws.rs.Path;
import jakarta.ws.rs.PathParam;
import jakarta.ws.rs.Produces;
import jakarta.ws.rs.QueryParam;
import jakarta.ws.rs.core.Response;
import java.time.Duration;
import java.util.List;
import java.util.Map;

/** Publishes, requests and tails on any subject of an account. */
@Path("/v1/accounts/{account}/messages")
@RunOnVirtualThread
public class SubjectMessagesResource {
    private static final Duration DEFAULT_TIMEOUT = Duration.ofSeconds(5);
    private static final Duration LONGEST_TIMEOUT = Duration.ofSeconds(30);

    private final Publisher publisher;
    private final Tails tails;
    private final PublishChecks checks;
    private final Bodies bodies;
    private final Idempotency idempotency;

    SubjectMessagesResource(
            Publisher publisher, Tails tails, PublishChecks checks, Bodies bodies, Idempotency idempotency) {
        this.publisher = publisher;
        this.tails = tails;
        this.checks = checks;
        this.bodies = bodies;
        this.idempotency = idempotency;
    }

    /** A message to send. */
    public record MessageSend(
            @NotNull(message = "a subject is needed") String subject,
            Map<String, List<String>> headers,
            String payload,

            @Pattern(regexp = "utf8|base64", message = "utf8 or base64")
            String encoding) {}

    /** {@code stream} and {@code seq} are null when no stream acknowledged the message. */
    public record PublishResult(String stream, String seq, boolean duplicate) {}

    /** {@code reply} is null unless {@code outcome} is {@code replied}. */
    public record RequestResult(String outcome, String elapsed, Messages.Message reply) {}

    @POST
    @Requires(Permission.MESSAGES_WRITE)
    @Consumes("application/json")
    @Produces("application/json")
    public Response publish(@PathParam("account") String account, @QueryParam("dry_run") boolean dryRun, byte[] body) {
        Messaging.Outgoing message = publisher.checked(account, bodies.read(body, MessageSend.class));
        if (dryRun) {
            checks.requireAccepted(account, message.subject(), message.payload().length);
            return Response.ok(DryRuns.action(Map.of("messages", "1"))).build();
        }
        return idempotency.once(body, () -> {
            PublishResult result = publisher.publish(account, message);
            return new Idempotency.Answer(200, result, result, null, null);
        });
    }

    @POST
    @Requires(Permission.MESSAGES_WRITE)
    @Path("/actions/request")
    @Consumes("application/json")
    @Produces("application/json")
    public RequestResult request(
            @PathParam("account") String account, @QueryParam("timeout") String timeout, byte[] body) {
        Messaging.Outgoing message = publisher.checked(account, bodies.read(body, MessageSend.class));
        return publisher.request(account, message, timeout == null ? DEFAULT_TIMEOUT : timeout(timeout));
    }

    @GET
    @Requires(Permission.MESSAGES_READ)
    @Path("/tail")
    public void tail(@PathParam("account") String account, @QueryParam("subject") String subject) {
        tails.subject(account, OwnSubjects.watched(subject), message -> Messages.view(message, Tails.PREVIEW));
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
