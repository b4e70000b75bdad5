package io.penstock.controlplane.recovery.failover;

import com.fasterxml.jackson.databind.node.ObjectNode;
import io.penstock.controlplane.clients.command.Answer;
import io.penstock.controlplane.clients.command.Commands;
import io.penstock.controlplane.platform.api.Doc;
import io.penstock.controlplane.platform.api.Endpoint;
import io.penstock.controlplane.platform.api.Returns;
import io.penstock.controlplane.platform.api.Schema;
import io.penstock.controlplane.platform.api.Tag;
import io.penstock.controlplane.platform.tenancy.Permission;
import io.penstock.controlplane.platform.web.Body;
import io.penstock.controlplane.platform.web.Requires;
import io.penstock.controlplane.streams.stream.StreamAccess;
import io.penstock.controlplane.streams.stream.StreamAccess.Found;
import io.penstock.controlplane.streams.stream.StreamKind;
import io.penstock.controlplane.streams.stream.StreamSetup;
import io.penstock.controlplane.tenants.operation.Operations;
import io.smallrye.common.annotation.RunOnVirtualThread;
import jakarta.annotation.Nullable;
import jakarta.validation.constraints.NotBlank;
import jakarta.validation.constraints.Size;
import jakarta.ws.rs.Consumes;
import jakarta.ws.rs.GET;
import jakarta.ws.rs.POST;
import jakarta.ws.rs.Path;
import jakarta.ws.rs.PathParam;
import jakarta.ws.rs.Produces;
import java.util.List;
import java.util.Locale;
import java.util.Objects;
import java.util.Optional;
import org.jboss.resteasy.reactive.RestResponse;

/** A stream's mirror in another region. */
@Path("/v1/accounts/{account}/streams")
@Tag("regions")
@Produces("application/json")
@RunOnVirtualThread
public class FailoverResource {
    private final StreamAccess access;
    private final StreamSetup setup;
    private final Promotions promotions;
    private final Failbacks failbacks;
    private final Republications republications;
    private final Commands commands;

    FailoverResource(
            StreamAccess access,
            StreamSetup setup,
            Promotions promotions,
            Failbacks failbacks,
            Republications republications,
            Commands commands) {
        this.republications = republications;
        this.failbacks = failbacks;
        this.access = access;
        this.setup = setup;
        this.promotions = promotions;
        this.commands = commands;
    }

    /** As in the API document. */
    @Schema(input = true)
    public record RegionMirrorCreate(
            @Doc("Another region in which the account is open.") @NotBlank(message = "a region is needed")
            String region,

            @Doc(value = "Default: the stream's first name, `_` and the region in upper case.", schema = "StreamName")
            String name,

            @Doc(
                    "Whether the mirror copies the stream's durable consumers with their positions, and takes over its name, snapshot schedule, connectors and alert rules when it is promoted. Default: true for buckets, work queues, interest streams and streams with `former_names`; otherwise false.")
            Boolean failover) {}

    /** As in the API document. */
    @Schema(input = true)
    public record PromotionRequest(
            @Doc("Default: those of the origin.") @Size(min = 1, message = "at least one subject, or leave it out")
            List<@NotBlank String> subjects,

            @Doc(
                    "With true, a failover mirror is promoted only with all that its origin has confirmed. Otherwise the answer is 409, and the origin goes on. With false, what a mirror cannot copy within 2 s stays behind. Default: nothing stays behind while the origin answers.")
            Boolean planned) {}

    @Schema(description = "What failing back does.")
    record Failback(
            @Doc("The stream that serves the name now.") String liveStream,

            @Nullable
            @Doc(
                    "The new stream that keeps the messages and redriven jobs that only the superseded stream has. Null when there are none.")
            String sideStream,

            @Nullable @Doc(value = "The sequence from which it keeps the messages.", pattern = "^[0-9]+$")
            String keptFromSeq,

            @Doc(value = "How many messages it keeps, at most.", pattern = "^[0-9]+$")
            String uncopiedMessages,

            @Doc("How many redriven jobs it keeps beside them.")
            long uncopiedRedrives,

            @Doc("Whether the streams swap their roles without a deletion or a new copy, as after a planned promotion.")
            boolean inPlace,

            @Nullable @Doc("Null in a dry run.") Operations.View operation) {}

    @Schema(description = "What is published again.")
    record Republication(
            List<String> sideStreams,

            @Doc(value = "How many messages they hold.", pattern = "^[0-9]+$")
            String messages,

            @Nullable @Doc("Null in a dry run.") Operations.View operation) {}

    /** {@code origin} is null when the mirror was promoted before. */
    @Schema
    record Promotion(
            @Doc(schema = "Stream") ObjectNode stream,

            @Nullable @Doc("Null when the mirror had been promoted before.")
            Origin origin) {
        static Promotion of(Found stream, Origin origin) {
            return new Promotion(StreamAccess.view(stream), origin);
        }
    }

    @POST
    @Requires(Permission.STREAMS_WRITE)
    @Path("/{stream}/actions/mirror")
    @Consumes("application/json")
    @Endpoint(
            id = "createRegionMirror",
            summary = "Mirror a stream in another region",
            description = "The mirror gets the storage, replicas, limits and archive settings of the "
                    + "stream. For a bucket, give its `stream_name`. Mirrors and counter streams are refused with 409. "
                    + "Asking for the standby that failing back has left returns that one. A dry run answers 200.",
            dryRun = true,
            parameters = "IdemKey")
    @Returns(status = 201, schema = "Stream", dryRun = "Stream")
    public RestResponse<ObjectNode> mirror(
            @PathParam("account") String account, @PathParam("stream") String stream, Body<RegionMirrorCreate> body) {
        RegionMirrorCreate form = body.read();
        Found origin = access.find(account, stream);
        String region = form.region().strip().toLowerCase(Locale.ROOT);
        ObjectNode config = MirrorForm.of(
                origin.info(),
                region,
                form.name(),
                Objects.requireNonNullElse(form.failover(), MirrorForm.needsFailover(origin.info())));
        access.requireOpen(account, region);
        StreamKind kind = StreamKind.of(origin.name());
        Optional<Found> restored = failbacks.restoredStandby(origin, config);
        return commands.resumable(earlier -> StreamAccess.view(
                        restored.orElseGet(() -> setup.create(account, kind, config, false, earlier))))
                .plan(() -> StreamAccess.view(
                        restored.orElseGet(() -> setup.create(account, kind, config, true, Optional.empty()))))
                .once(body)
                .created(
                        _ -> StreamKind.STREAM.path(account, config.path("name").asText()));
    }

    @GET
    @Requires(Permission.STREAMS_READ)
    @Path("/{mirror}/origin")
    @Endpoint(
            id = "getMirrorOrigin",
            summary = "How far a mirror is behind its origin, and what a promotion would leave there",
            description = "409 unless the stream mirrors another stream of its account.")
    public RestResponse<Origin> origin(@PathParam("account") String account, @PathParam("mirror") String stream) {
        return RestResponse.ok(promotions.origin(access.find(account, stream)));
    }

    @POST
    @Requires(Permission.STREAMS_WRITE)
    @Path("/{mirror}/actions/promote")
    @Consumes("application/json")
    @Endpoint(
            id = "promoteMirror",
            summary = "Let a mirror take the place of its origin",
            description = "The mirror stops copying and takes over the subjects, also while the origin is "
                    + "unreachable. The origin keeps its messages and takes no more. "
                    + "A failover mirror also takes over its name and consumers. "
                    + "Repeating it is harmless. A superseded stream gets 409, unless its successor is lost. A dry run shows the mirror as it is and its origin; it does "
                    + "not check `subjects`.",
            dryRun = true,
            parameters = "IdemKey")
    @Returns(dryRun = "Promotion")
    public RestResponse<Promotion> promote(
            @PathParam("account") String account,
            @PathParam("mirror") String stream,
            @Doc(optional = true) Body<PromotionRequest> body) {
        PromotionRequest form = body.read();
        Found mirror = access.find(account, stream);
        boolean promoted = mirror.info().wasPromoted() && !mirror.info().isSuperseded();
        return commands.of(() -> promoted ? Promotion.of(mirror, null) : promotions.promote(mirror, form))
                .plan(() -> Promotion.of(mirror, promoted ? null : promotions.tryPromote(mirror, form)))
                .once(body)
                .ok();
    }

    @POST
    @Requires(Permission.STREAMS_WRITE)
    @Path("/{stream}/actions/fail-back")
    @Consumes("application/json")
    @Endpoint(
            id = "failBackStream",
            summary = "Bring the work back to a superseded stream",
            description =
                    "Copies the messages and redriven jobs that only the superseded stream has to a side stream, makes the superseded stream "
                            + "a failover mirror of the live one, promotes it once it has caught up, and makes the other stream its standby. "
                            + "The operation shows the progress. The side stream gets the only copy of a work queue's jobs.",
            dryRun = true,
            parameters = "IdemKey")
    @Returns(status = 202, dryRun = "Failback")
    public RestResponse<Failback> failBack(
            @PathParam("account") String account, @PathParam("stream") String stream, Body<Void> body) {
        body.requireEmpty();
        return commands.staged(() -> failbacks.begin(access.find(account, stream)))
                .plan(() -> failbacks.check(access.find(account, stream)))
                .once(body)
                .answer(begun -> Answer.of(202, begun));
    }

    @POST
    @Requires(Permission.MESSAGES_WRITE)
    @Path("/{stream}/actions/republish-uncopied")
    @Consumes("application/json")
    @Endpoint(
            id = "republishUncopied",
            summary = "Publish what failing back has kept aside",
            description =
                    "Publishes the messages of the stream's side streams to it, oldest first, and deletes each side stream once it is empty. "
                            + "A refused message stays, and fails the operation when the others are done. A bucket gets the keys and objects that it has not changed since the promotion. "
                            + "Needs `messages:read` and `streams:write` too.",
            dryRun = true,
            parameters = "IdemKey")
    @Returns(status = 202, dryRun = "Republication")
    public RestResponse<Republication> republishUncopied(
            @PathParam("account") String account, @PathParam("stream") String stream, Body<Void> body) {
        body.requireEmpty();
        return commands.staged(() -> republications.begin(access.find(account, stream)))
                .plan(() -> republications.check(access.find(account, stream)))
                .once(body)
                .answer(begun -> Answer.of(202, begun));
    }
}
