package io.penstock.controlplane.delivery.consumer;

import io.penstock.controlplane.clients.command.DryRun;
import io.penstock.controlplane.platform.web.Answer;
import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.penstock.controlplane.clients.broker.JetStream;
import io.penstock.controlplane.clients.broker.StatusViews;
import io.penstock.controlplane.clients.broker.Statuses;
import io.penstock.controlplane.clients.broker.Views;
import io.penstock.controlplane.clients.command.DryRuns;
import io.penstock.controlplane.platform.api.Doc;
import io.penstock.controlplane.platform.api.Endpoint;
import io.penstock.controlplane.platform.api.Returns;
import io.penstock.controlplane.platform.api.Schema;
import io.penstock.controlplane.platform.api.Tag;
import io.penstock.controlplane.platform.tenancy.Permission;
import io.penstock.controlplane.platform.tenancy.Window;
import io.penstock.controlplane.platform.web.Body;
import io.penstock.controlplane.platform.web.Idempotency;
import io.penstock.controlplane.platform.web.Listing;
import io.penstock.controlplane.platform.web.Paging;
import io.penstock.controlplane.platform.web.Requires;
import io.penstock.controlplane.streams.stream.StreamAccess;
import io.penstock.support.web.Etags;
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
import jakarta.ws.rs.core.UriInfo;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import org.jboss.resteasy.reactive.RestResponse;
import org.jboss.resteasy.reactive.RestResponse.ResponseBuilder;

/** Consumers of a stream, as the broker has them. */
@Path("/v1/accounts/{account}/streams/{stream}/consumers")
@Tag("consumers")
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
    private final Idempotency idempotency;

    ConsumerResource(
            Statuses statuses,
            Diagnoses diagnoses,
            StreamAccess access,
            JetStream jetStream,
            Consumers consumers,
            Paging paging,
            Idempotency idempotency) {
        this.statuses = statuses;
        this.diagnoses = diagnoses;
        this.access = access;
        this.jetStream = jetStream;
        this.consumers = consumers;
        this.paging = paging;
        this.idempotency = idempotency;
    }

    /** Until when. */
    @Schema(input = true)
    public record PauseRequest(
            @NotNull(message = "a time is needed") Instant pauseUntil) {}

    /** Where to go on; without it at the first message that is not acknowledged. */
    @Schema(input = true)
    public record ResetRequest(
            @Doc(value = "Next stream sequence; without it the first one not acknowledged.", format = "uint64")
            @Pattern(regexp = "\\d{1,20}", message = "a sequence as a string of digits")
            String seq) {}

    /** Whose client loses the pin. */
    @Schema(input = true)
    public record UnpinRequest(
            @Doc(maxLength = 16) @NotNull(message = "a group is needed")
            String group) {}

    @GET
    @Requires(Permission.CONSUMERS_READ)
    @Endpoint(id = "listConsumers", summary = "List consumers")
    @Returns(schema = "ConsumerPage")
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
    @Endpoint(id = "createConsumer", summary = "Create a consumer", parameters = "IdemKey")
    @Returns(status = 201, schema = "Consumer", dryRun = "ConsumerDryRun")
    public RestResponse<ObjectNode> create(
            @PathParam("account") String account,
            @PathParam("stream") String stream,
            @QueryParam("dry_run") boolean dryRun,
            @Doc(schema = "ConsumerCreate") Body<ObjectNode> body) {
        ObjectNode wanted = Consumers.wanted(body.object());
        access.require(account, stream, Permission.CONSUMERS_WRITE);
        if (dryRun) {
            return DryRuns.answer(consumers.tryCreate(account, stream, wanted));
        }
        return idempotency.onceResuming(body.bytes(), earlier -> {
            ObjectNode made = consumers.create(account, stream, wanted, earlier);
            return Answer.created(
                    made,
                    made.path("etag").asText(),
                    Consumers.path(account, stream, made.path("name").asText()));
        });
    }

    @GET
    @Requires(Permission.CONSUMERS_READ)
    @Path("/{consumer}")
    @Endpoint(id = "getConsumer", summary = "Read a consumer")
    @Returns(schema = "Consumer")
    public RestResponse<ObjectNode> get(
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
    @Endpoint(id = "getConsumerStatus", summary = "Why a consumer is stuck; its counts, ack latency and redrive")
    @Returns(schema = "ConsumerStatus")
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
    @Endpoint(
            id = "listPendingMessages",
            summary = "List messages that wait for an acknowledgement",
            description = "`page[size]` at most 100.")
    @Returns(schema = "PendingMessagePage")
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
    @Endpoint(id = "updateConsumer", summary = "Change a consumer", parameters = "IfMatchRequired")
    @Returns(schema = "Consumer", dryRun = "ConsumerDryRun")
    public RestResponse<ObjectNode> update(
            @PathParam("account") String account,
            @PathParam("stream") String stream,
            @PathParam("consumer") String consumer,
            @HeaderParam("If-Match") String ifMatch,
            @QueryParam("dry_run") boolean dryRun,
            @Doc(schema = "ConsumerPatch") Body<ObjectNode> body) {
        ObjectNode patch = Consumers.fields(body.object());
        JsonNode current = consumers.find(account, stream, consumer, Permission.CONSUMERS_WRITE);
        Etags.require(ifMatch, Views.etag(current));
        return dryRun
                ? DryRuns.answer(consumers.tryUpdate(account, current, patch))
                : answer(consumers.update(account, current, patch));
    }

    @DELETE
    @Requires(Permission.CONSUMERS_WRITE)
    @Path("/{consumer}")
    @Endpoint(id = "deleteConsumer", summary = "Delete a consumer", parameters = "IfMatchRequired")
    @Returns(dryRun = "ConsumerDeleteDryRun")
    public RestResponse<Object> delete(
            @PathParam("account") String account,
            @PathParam("stream") String stream,
            @PathParam("consumer") String consumer,
            @HeaderParam("If-Match") String ifMatch,
            @QueryParam("dry_run") boolean dryRun) {
        JsonNode current = consumers.find(account, stream, consumer, Permission.CONSUMERS_WRITE);
        Etags.require(ifMatch, Views.etag(current));
        if (dryRun) {
            return DryRuns.answer(consumers.tryDelete(account, current));
        }
        consumers.delete(account, stream, consumer, current);
        return RestResponse.noContent();
    }

    @POST
    @Requires(Permission.CONSUMERS_WRITE)
    @Path("/{consumer}/actions/pause")
    @Consumes("application/json")
    @Endpoint(id = "pauseConsumer", summary = "Pause a consumer until a time", parameters = "IdemKey")
    @Returns(schema = "Consumer")
    public RestResponse<ObjectNode> pause(
            @PathParam("account") String account,
            @PathParam("stream") String stream,
            @PathParam("consumer") String consumer,
            @QueryParam("dry_run") boolean dryRun,
            Body<PauseRequest> body) {
        PauseRequest form = body.read();
        return act(account, stream, consumer, dryRun, body.bytes(), new Consumers.Action.Pause(form.pauseUntil()));
    }

    @POST
    @Requires(Permission.CONSUMERS_WRITE)
    @Path("/{consumer}/actions/resume")
    @Consumes("application/json")
    @Endpoint(id = "resumeConsumer", summary = "Let a paused consumer go on", parameters = "IdemKey")
    @Returns(schema = "Consumer")
    public RestResponse<ObjectNode> resume(
            @PathParam("account") String account,
            @PathParam("stream") String stream,
            @PathParam("consumer") String consumer,
            @QueryParam("dry_run") boolean dryRun,
            Body<Void> body) {
        body.requireEmpty();
        return act(account, stream, consumer, dryRun, body.bytes(), new Consumers.Action.Pause(null));
    }

    @POST
    @Requires(Permission.CONSUMERS_WRITE)
    @Path("/{consumer}/actions/reset")
    @Consumes("application/json")
    @Endpoint(id = "resetConsumer", summary = "Move a consumer to another position", parameters = "IdemKey")
    @Returns(schema = "Consumer")
    public RestResponse<ObjectNode> reset(
            @PathParam("account") String account,
            @PathParam("stream") String stream,
            @PathParam("consumer") String consumer,
            @QueryParam("dry_run") boolean dryRun,
            Body<ResetRequest> body) {
        ResetRequest form = body.read();
        return act(account, stream, consumer, dryRun, body.bytes(), new Consumers.Action.Reset(form.seq()));
    }

    @POST
    @Requires(Permission.CONSUMERS_WRITE)
    @Path("/{consumer}/actions/unpin")
    @Consumes("application/json")
    @Endpoint(id = "unpinConsumer", summary = "Take the pin from the client that holds it", parameters = "IdemKey")
    @Returns(schema = "Consumer")
    public RestResponse<ObjectNode> unpin(
            @PathParam("account") String account,
            @PathParam("stream") String stream,
            @PathParam("consumer") String consumer,
            @QueryParam("dry_run") boolean dryRun,
            Body<UnpinRequest> body) {
        UnpinRequest form = body.read();
        return act(account, stream, consumer, dryRun, body.bytes(), new Consumers.Action.Unpin(form.group()));
    }

    private RestResponse<ObjectNode> act(
            String account, String stream, String consumer, boolean dryRun, byte[] body, Consumers.Action action) {
        JsonNode current = consumers.find(account, stream, consumer, Permission.CONSUMERS_WRITE);
        if (dryRun) {
            consumers.tryAction(account, current, action);
            return DryRuns.answer(DryRun.action(
                    Map.of("messages", current.path("num_pending").asText("0"))));
        }
        return idempotency.once(body, () -> {
            ObjectNode after = consumers.act(account, stream, consumer, action);
            return new Answer<>(
                    200, after, after, after.path("etag").asText(), null);
        });
    }

    private static RestResponse<ObjectNode> answer(ObjectNode consumer) {
        return ResponseBuilder.ok(consumer)
                .header("ETag", consumer.path("etag").asText())
                .build();
    }
}
