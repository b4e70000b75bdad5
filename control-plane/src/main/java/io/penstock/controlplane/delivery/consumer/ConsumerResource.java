package io.penstock.controlplane.delivery.consumer;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.penstock.controlplane.clients.broker.JetStream;
import io.penstock.controlplane.clients.broker.StatusViews;
import io.penstock.controlplane.clients.broker.Statuses;
import io.penstock.controlplane.clients.broker.Views;
import io.penstock.controlplane.clients.command.DryRuns;
import io.penstock.controlplane.platform.tenancy.Permission;
import io.penstock.controlplane.platform.tenancy.Window;
import io.penstock.controlplane.platform.web.Bodies;
import io.penstock.support.web.Etags;
import io.penstock.controlplane.platform.web.Idempotency;
import io.penstock.controlplane.platform.web.Listing;
import io.penstock.controlplane.platform.web.Paging;
import io.penstock.controlplane.platform.web.Requires;
import io.penstock.controlplane.streams.stream.StreamAccess;
import io.smallrye.common.annotation.RunOnVirtualThread;
import jakarta.validation.constraints.NotNull;
import jakarta.validation.constraints.Pattern;
import jakarta.ws.rs.Consumes;
import jakarta.ws.rs.DELETE;
import jakarta.ws.rs.GET;
import jakarta.ws.rs.HeaderParam;
import jakarta.ws.rs.PATCH;
import jakarta.ws.rs.POST;
import jakarta.ws.rs.Path;
import jakarta.ws.rs.PathParam;
import jakarta.ws.rs.Produces;
import jakarta.ws.rs.QueryParam;
import jakarta.ws.rs.core.Context;
import jakarta.ws.rs.core.Response;
import jakarta.ws.rs.core.UriInfo;
import java.time.Instant;
import java.util.List;
import java.util.Map;

/** Consumers of a stream, as the broker has them. */
@Path("/v1/accounts/{account}/streams/{stream}/consumers")
@Produces("application/json")
@RunOnVirtualThread
public class ConsumerResource {
    private static final int MAX_PENDING_PAGE = 100;

    private final Statuses statuses;
    private final Diagnoses diagnoses;
    private final StreamAccess access;
    private final JetStream jetStream;
    private final Consumers consumers;
    private final Paging paging;
    private final Bodies bodies;
    private final Idempotency idempotency;

    ConsumerResource(
            Statuses statuses,
            Diagnoses diagnoses,
            StreamAccess access,
            JetStream jetStream,
            Consumers consumers,
            Paging paging,
            Bodies bodies,
            Idempotency idempotency) {
        this.statuses = statuses;
        this.diagnoses = diagnoses;
        this.access = access;
        this.jetStream = jetStream;
        this.consumers = consumers;
        this.paging = paging;
        this.bodies = bodies;
        this.idempotency = idempotency;
    }

    /** Until when. */
    public record PauseRequest(
            @NotNull(message = "a time is needed") Instant pauseUntil) {}

    /** Where to go on; without it at the first message that is not acknowledged. */
    public record ResetRequest(
            @Pattern(regexp = "\\d{1,20}", message = "a sequence as a string of digits")
            String seq) {}

    /** Whose client loses the pin. */
    public record UnpinRequest(
            @NotNull(message = "a group is needed") String group) {}

    @GET
    @Requires(Permission.CONSUMERS_READ)
    public Paging.Page<ObjectNode> list(
            @PathParam("account") String account,
            @PathParam("stream") String stream,
            @QueryParam("include_status") boolean includeStatus,
            @Context UriInfo uri) {
        access.require(account, stream, Permission.CONSUMERS_READ);
        List<JsonNode> infos = jetStream.consumers(account, stream);
        Paging.Page<ObjectNode> page = Listing.page(
                paging,
                uri,
                infos.stream().map(info -> Views.consumer(account, info)).toList());
        if (includeStatus) {
            diagnoses.addTo(account, page.data(), infos);
        }
        return page;
    }

    @POST
    @Requires(Permission.CONSUMERS_WRITE)
    @Consumes("application/json")
    public Response create(
            @PathParam("account") String account,
            @PathParam("stream") String stream,
            @QueryParam("dry_run") boolean dryRun,
            byte[] body) {
        ObjectNode wanted = Consumers.wanted(bodies.object(body));
        access.require(account, stream, Permission.CONSUMERS_WRITE);
        if (dryRun) {
            return Response.ok(consumers.tryCreate(account, stream, wanted)).build();
        }
        return idempotency.onceResuming(body, earlier -> {
            ObjectNode made = consumers.create(account, stream, wanted, earlier);
            return Idempotency.Answer.created(
                    made,
                    made.path("etag").asText(),
                    Consumers.path(account, stream, made.path("name").asText()));
        });
    }

    @GET
    @Requires(Permission.CONSUMERS_READ)
    @Path("/{consumer}")
    public Response get(
            @PathParam("account") String account,
            @PathParam("stream") String stream,
            @PathParam("consumer") String consumer,
            @QueryParam("include_status") boolean includeStatus) {
        JsonNode info = consumers.find(account, stream, consumer, Permission.CONSUMERS_READ);
        ObjectNode shown = Views.consumer(account, info);
        if (includeStatus) {
            diagnoses.addTo(account, List.of(shown), List.of(info));
        }
        return answer(shown);
    }

    @GET
    @Requires(Permission.CONSUMERS_READ)
    @Path("/{consumer}/status")
    public ObjectNode status(
            @PathParam("account") String account,
            @PathParam("stream") String stream,
            @PathParam("consumer") String consumer) {
        access.require(account, stream, Permission.CONSUMERS_READ);
        return statuses.consumer(account, stream, StreamAccess.checked(consumer));
    }

    @GET
    @Requires(Permission.CONSUMERS_READ)
    @Path("/{consumer}/pending")
    public Paging.Page<ObjectNode> pending(
            @PathParam("account") String account,
            @PathParam("stream") String stream,
            @PathParam("consumer") String consumer,
            @Context UriInfo uri) {
        Window window = paging.window(uri, MAX_PENDING_PAGE);
        access.require(account, stream, Permission.CONSUMERS_READ);

        JsonNode status =
                statuses.withPending(account, stream, StreamAccess.checked(consumer), window.after(), window.size());
        return paging.page(
                window,
                status.path("pending").valueStream().map(StatusViews::pending).toList(),
                status.path("next").textValue());
    }

    @PATCH
    @Requires(Permission.CONSUMERS_WRITE)
    @Path("/{consumer}")
    @Consumes({"application/merge-patch+json", "application/json"})
    public Response update(
            @PathParam("account") String account,
            @PathParam("stream") String stream,
            @PathParam("consumer") String consumer,
            @HeaderParam("If-Match") String ifMatch,
            @QueryParam("dry_run") boolean dryRun,
            byte[] body) {
        ObjectNode patch = Consumers.fields(bodies.object(body));
        JsonNode current = consumers.find(account, stream, consumer, Permission.CONSUMERS_WRITE);
        Etags.require(ifMatch, Views.etag(current));
        return dryRun
                ? Response.ok(consumers.tryUpdate(account, current, patch)).build()
                : answer(consumers.update(account, current, patch));
    }

    @DELETE
    @Requires(Permission.CONSUMERS_WRITE)
    @Path("/{consumer}")
    public Response delete(
            @PathParam("account") String account,
            @PathParam("stream") String stream,
            @PathParam("consumer") String consumer,
            @HeaderParam("If-Match") String ifMatch,
            @QueryParam("dry_run") boolean dryRun) {
        JsonNode current = consumers.find(account, stream, consumer, Permission.CONSUMERS_WRITE);
        Etags.require(ifMatch, Views.etag(current));
        if (dryRun) {
            return Response.ok(consumers.tryDelete(account, current)).build();
        }
        consumers.delete(account, stream, consumer, current);
        return Response.noContent().build();
    }

    @POST
    @Requires(Permission.CONSUMERS_WRITE)
    @Path("/{consumer}/actions/pause")
    @Consumes("application/json")
    public Response pause(
            @PathParam("account") String account,
            @PathParam("stream") String stream,
            @PathParam("consumer") String consumer,
            @QueryParam("dry_run") boolean dryRun,
            byte[] body) {
        PauseRequest form = bodies.read(body, PauseRequest.class);
        return act(account, stream, consumer, dryRun, body, new Consumers.Action.Pause(form.pauseUntil()));
    }

    @POST
    @Requires(Permission.CONSUMERS_WRITE)
    @Path("/{consumer}/actions/resume")
    @Consumes("application/json")
    public Response resume(
            @PathParam("account") String account,
            @PathParam("stream") String stream,
            @PathParam("consumer") String consumer,
            @QueryParam("dry_run") boolean dryRun,
            byte[] body) {
        bodies.nothing(body);
        return act(account, stream, consumer, dryRun, body, new Consumers.Action.Pause(null));
    }

    @POST
    @Requires(Permission.CONSUMERS_WRITE)
    @Path("/{consumer}/actions/reset")
    @Consumes("application/json")
    public Response reset(
            @PathParam("account") String account,
            @PathParam("stream") String stream,
            @PathParam("consumer") String consumer,
            @QueryParam("dry_run") boolean dryRun,
            byte[] body) {
        ResetRequest form = bodies.read(body, ResetRequest.class);
        return act(account, stream, consumer, dryRun, body, new Consumers.Action.Reset(form.seq()));
    }

    @POST
    @Requires(Permission.CONSUMERS_WRITE)
    @Path("/{consumer}/actions/unpin")
    @Consumes("application/json")
    public Response unpin(
            @PathParam("account") String account,
            @PathParam("stream") String stream,
            @PathParam("consumer") String consumer,
            @QueryParam("dry_run") boolean dryRun,
            byte[] body) {
        UnpinRequest form = bodies.read(body, UnpinRequest.class);
        return act(account, stream, consumer, dryRun, body, new Consumers.Action.Unpin(form.group()));
    }

    private Response act(
            String account, String stream, String consumer, boolean dryRun, byte[] body, Consumers.Action action) {
        JsonNode current = consumers.find(account, stream, consumer, Permission.CONSUMERS_WRITE);
        if (dryRun) {
            consumers.tryAction(account, current, action);
            return Response.ok(DryRuns.action(
                            Map.of("messages", current.path("num_pending").asText("0"))))
                    .build();
        }
        return idempotency.once(body, () -> {
            ObjectNode after = consumers.act(account, stream, consumer, action);
            return new Idempotency.Answer(200, after, after, after.path("etag").asText(), null);
        });
    }

    private static Response answer(ObjectNode consumer) {
        return Response.ok(consumer)
                .header("ETag", consumer.path("etag").asText())
                .build();
    }
}
