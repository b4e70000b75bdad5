package io.penstock.controlplane.delivery.consumer;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.annotation.JsonDeserialize;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.penstock.controlplane.clients.broker.ConsumerInfo;
import io.penstock.controlplane.clients.broker.JetStream;
import io.penstock.controlplane.clients.broker.StatusViews;
import io.penstock.controlplane.clients.broker.Statuses;
import io.penstock.controlplane.clients.broker.Views;
import io.penstock.controlplane.clients.command.Commands;
import io.penstock.controlplane.clients.command.DryRun;
import io.penstock.controlplane.platform.api.Doc;
import io.penstock.controlplane.platform.api.Endpoint;
import io.penstock.controlplane.platform.api.Returns;
import io.penstock.controlplane.platform.api.Schema;
import io.penstock.controlplane.platform.api.Tag;
import io.penstock.controlplane.platform.tenancy.Permission;
import io.penstock.controlplane.platform.tenancy.Window;
import io.penstock.controlplane.platform.web.Body;
import io.penstock.controlplane.platform.web.Listing;
import io.penstock.controlplane.platform.web.Paging;
import io.penstock.controlplane.platform.web.RequestTimes;
import io.penstock.controlplane.platform.web.Requires;
import io.penstock.controlplane.streams.stream.StreamAccess;
import io.penstock.support.problem.ProblemException;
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
import java.util.Optional;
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
    private final ConsumerMoves moves;
    private final Paging paging;
    private final Commands commands;

    ConsumerResource(
            Statuses statuses,
            Diagnoses diagnoses,
            StreamAccess access,
            JetStream jetStream,
            Consumers consumers,
            ConsumerMoves moves,
            Paging paging,
            Commands commands) {
        this.statuses = statuses;
        this.diagnoses = diagnoses;
        this.access = access;
        this.jetStream = jetStream;
        this.consumers = consumers;
        this.moves = moves;
        this.paging = paging;
        this.commands = commands;
    }

    /** Until when. */
    @Schema(input = true)
    public record PauseRequest(
            @NotNull(message = "a time is needed") Instant pauseUntil) {}

    /** At most one field says where to go on; without any, at the first message that is not acknowledged. */
    @Schema(input = true)
    public record ResetRequest(
            @Doc(value = "The next stream sequence.", format = "uint64")
            @Pattern(regexp = "\\d{1,20}", message = "a sequence as a string of digits")
            String seq,

            @Doc("Goes on at the first message stored at or after this time, or else at the end.")
            @JsonDeserialize(using = RequestTimes.NotBlank.class)
            Instant time,

            @Doc(
                    value = "`start` is the oldest stored message, and `end` the next new one.",
                    values = {"start", "end"})
            @Pattern(regexp = "start|end", message = "start or end")
            String to) {}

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
        access.require(account, stream);
        List<ConsumerInfo> infos = jetStream.consumers(account, stream);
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
    @Endpoint(id = "createConsumer", summary = "Create a consumer", dryRun = true, parameters = "IdemKey")
    @Returns(status = 201, schema = "Consumer", dryRun = "ConsumerDryRun")
    public RestResponse<ObjectNode> create(
            @PathParam("account") String account,
            @PathParam("stream") String stream,
            @Doc(schema = "ConsumerCreate") Body<ObjectNode> body) {
        ObjectNode wanted = Consumers.wanted(body.object());
        access.require(account, stream);
        access.requireLive(account, stream);
        return commands.resumable(earlier -> consumers.create(account, stream, wanted, earlier))
                .plan(() -> consumers.tryCreate(account, stream, wanted))
                .once(body)
                .created(made ->
                        Consumers.path(account, stream, made.path("name").asText()));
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
        // Autoscalers keep their address across a failover, so the lag is that of the stream that serves the name.
        String live = includeStatus ? access.liveName(account, stream) : stream;
        Optional<ConsumerInfo> working = live.equals(stream)
                ? Optional.empty()
                : JetStream.ifThere(() -> consumers.find(account, live, consumer));
        ConsumerInfo info;
        try {
            info = consumers.find(account, stream, consumer);
        } catch (ProblemException lostOrDeleted) {
            info = working.orElseThrow(() -> lostOrDeleted);
        }
        ObjectNode shown = includeStatus ? diagnosed(account, info) : Views.consumer(account, info);
        if (working.isPresent() && !working.get().equals(info)) {
            shown.setAll(diagnosed(account, working.get()).retain("lag_messages", "lag_seconds"));
        }
        return ResponseBuilder.ok(shown).header("ETag", Views.etag(info)).build();
    }

    private ObjectNode diagnosed(String account, ConsumerInfo info) {
        ObjectNode shown = Views.consumer(account, info);
        diagnoses.addTo(account, List.of(shown), List.of(info));
        return shown;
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
        access.require(account, stream);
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
        access.require(account, stream);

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
    @Endpoint(id = "updateConsumer", summary = "Change a consumer", dryRun = true, parameters = "IfMatchRequired")
    @Returns(schema = "Consumer", dryRun = "ConsumerDryRun")
    public RestResponse<ObjectNode> update(
            @PathParam("account") String account,
            @PathParam("stream") String stream,
            @PathParam("consumer") String consumer,
            @HeaderParam("If-Match") String ifMatch,
            @QueryParam("replace") boolean replace,
            @Doc(schema = "ConsumerPatch") Body<ObjectNode> body) {
        ObjectNode patch = Consumers.fields(body.object());
        ConsumerInfo current = toChange(account, stream, consumer);
        Etags.require(ifMatch, Views.etag(current));
        return commands.of(() -> consumers.update(account, current, patch, replace))
                .plan(() -> consumers.tryUpdate(account, current, patch, replace))
                .ok();
    }

    @DELETE
    @Requires(Permission.CONSUMERS_WRITE)
    @Path("/{consumer}")
    @Endpoint(id = "deleteConsumer", summary = "Delete a consumer", dryRun = true, parameters = "IfMatchRequired")
    @Returns(dryRun = "ConsumerDeleteDryRun")
    public RestResponse<Object> delete(
            @PathParam("account") String account,
            @PathParam("stream") String stream,
            @PathParam("consumer") String consumer,
            @HeaderParam("If-Match") String ifMatch) {
        ConsumerInfo current = toChange(account, stream, consumer);
        Etags.require(ifMatch, Views.etag(current));
        consumers.requireNoConnector(account, current);
        return commands.action(() -> consumers.delete(account, stream, consumer, current))
                .plan(() -> consumers.tryDelete(account, current))
                .noContent();
    }

    @POST
    @Requires(Permission.CONSUMERS_WRITE)
    @Path("/{consumer}/actions/pause")
    @Consumes("application/json")
    @Endpoint(id = "pauseConsumer", summary = "Pause a consumer until a time", dryRun = true, parameters = "IdemKey")
    @Returns(schema = "Consumer")
    public RestResponse<ObjectNode> pause(
            @PathParam("account") String account,
            @PathParam("stream") String stream,
            @PathParam("consumer") String consumer,
            Body<PauseRequest> body) {
        PauseRequest form = body.read();
        return act(account, stream, consumer, body, new Consumers.Action.Pause(form.pauseUntil()));
    }

    @POST
    @Requires(Permission.CONSUMERS_WRITE)
    @Path("/{consumer}/actions/resume")
    @Consumes("application/json")
    @Endpoint(id = "resumeConsumer", summary = "Let a paused consumer go on", dryRun = true, parameters = "IdemKey")
    @Returns(schema = "Consumer")
    public RestResponse<ObjectNode> resume(
            @PathParam("account") String account,
            @PathParam("stream") String stream,
            @PathParam("consumer") String consumer,
            Body<Void> body) {
        body.requireEmpty();
        return act(account, stream, consumer, body, new Consumers.Action.Pause(null));
    }

    @POST
    @Requires(Permission.CONSUMERS_WRITE)
    @Path("/{consumer}/actions/reset")
    @Consumes("application/json")
    @Endpoint(
            id = "resetConsumer",
            summary = "Move a consumer to another position",
            description = "Give one of `seq`, `time` and `to`, or none for the first unacknowledged message. "
                    + "A dry run answers with `move` and `impact`.",
            dryRun = true,
            parameters = "IdemKey")
    @Returns(schema = "Consumer")
    public RestResponse<ObjectNode> reset(
            @PathParam("account") String account,
            @PathParam("stream") String stream,
            @PathParam("consumer") String consumer,
            Body<ResetRequest> body) {
        ResetRequest form = body.read();
        MoveTarget target = MoveTarget.of(form.seq(), form.time(), form.to());
        ConsumerInfo current = toChange(account, stream, consumer);
        consumers.requireNoConnector(account, current);
        return commands.of(() -> moves.move(account, current, target))
                .plan(() -> moves.preview(account, current, target))
                .once(body)
                .ok();
    }

    @POST
    @Requires(Permission.CONSUMERS_WRITE)
    @Path("/{consumer}/actions/unpin")
    @Consumes("application/json")
    @Endpoint(
            id = "unpinConsumer",
            summary = "Take the pin from the client that holds it",
            dryRun = true,
            parameters = "IdemKey")
    @Returns(schema = "Consumer")
    public RestResponse<ObjectNode> unpin(
            @PathParam("account") String account,
            @PathParam("stream") String stream,
            @PathParam("consumer") String consumer,
            Body<UnpinRequest> body) {
        UnpinRequest form = body.read();
        return act(account, stream, consumer, body, new Consumers.Action.Unpin(form.group()));
    }

    private ConsumerInfo toChange(String account, String stream, String consumer) {
        ConsumerInfo current = consumers.find(account, stream, consumer);
        access.requireLive(account, stream);
        return current;
    }

    private RestResponse<ObjectNode> act(
            String account, String stream, String consumer, Body<?> body, Consumers.Action action) {
        ConsumerInfo current = toChange(account, stream, consumer);
        // An earlier release let tenants pause a connector's consumer, so it can still be resumed.
        if (!action.equals(new Consumers.Action.Pause(null))) {
            consumers.requireNoConnector(account, current);
        }
        return commands.of(() -> consumers.act(account, stream, consumer, action))
                .plan(() -> {
                    consumers.tryAction(current, action);
                    return DryRun.action(Map.of("messages", current.numPendingText()));
                })
                .once(body)
                .ok();
    }
}
