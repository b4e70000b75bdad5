package io.penstock.controlplane.recovery.failover;

import com.fasterxml.jackson.databind.node.ObjectNode;
import io.penstock.support.problem.ErrorCode;
import io.penstock.support.problem.ProblemException;
import io.penstock.controlplane.platform.tenancy.Permission;
import io.penstock.controlplane.platform.web.Bodies;
import io.penstock.controlplane.platform.web.Idempotency;
import io.penstock.controlplane.platform.web.Requires;
import io.penstock.controlplane.streams.stream.StreamAccess;
import io.penstock.controlplane.streams.stream.StreamAccess.Found;
import io.penstock.controlplane.streams.stream.StreamKind;
import io.penstock.controlplane.streams.stream.StreamSetup;
import io.smallrye.common.annotation.RunOnVirtualThread;
import jakarta.validation.constraints.NotBlank;
import jakarta.validation.constraints.Size;
import jakarta.ws.rs.Consumes;
import jakarta.ws.rs.GET;
import jakarta.ws.rs.POST;
import jakarta.ws.rs.Path;
import jakarta.ws.rs.PathParam;
import jakarta.ws.rs.Produces;
import jakarta.ws.rs.QueryParam;
import jakarta.ws.rs.core.Response;
import java.util.List;
import java.util.Locale;
import java.util.Optional;

/** A stream's mirror in another region. */
@Path("/v1/accounts/{account}/streams")
@Produces("application/json")
@RunOnVirtualThread
public class FailoverResource {
    private final StreamAccess access;
    private final StreamSetup setup;
    private final Promotions promotions;
    private final Bodies bodies;
    private final Idempotency idempotency;

    FailoverResource(
            StreamAccess access, StreamSetup setup, Promotions promotions, Bodies bodies, Idempotency idempotency) {
        this.access = access;
        this.setup = setup;
        this.promotions = promotions;
        this.bodies = bodies;
        this.idempotency = idempotency;
    }

    /** As in the API document. */
    public record RegionMirrorCreate(
            @NotBlank(message = "a region is needed") String region, String name) {}

    /** As in the API document. */
    public record PromotionRequest(
            @Size(min = 1, message = "at least one subject, or leave it out")
            List<@NotBlank String> subjects) {}

    /** {@code origin} is null when the mirror was promoted before. */
    record Promotion(ObjectNode stream, Origin origin) {}

    @POST
    @Requires(Permission.STREAMS_WRITE)
    @Path("/{stream}/actions/mirror")
    @Consumes("application/json")
    public Response mirror(
            @PathParam("account") String account,
            @PathParam("stream") String stream,
            @QueryParam("dry_run") boolean dryRun,
            byte[] body) {
        RegionMirrorCreate form = bodies.read(body, RegionMirrorCreate.class);
        Found origin = access.find(account, stream, Permission.STREAMS_WRITE);
        String region = form.region().strip().toLowerCase(Locale.ROOT);
        ObjectNode config = MirrorForm.of(origin.info(), region, form.name());
        access.requireOpen(account, region, Permission.STREAMS_WRITE);
        if (StreamKind.of(config.path("name").asText()) != StreamKind.STREAM) {
            throw ProblemException.invalidField(
                    ErrorCode.VALIDATION_FAILED, "name", "reserved", "names with KV_ and OBJ_ belong to buckets");
        }
        if (dryRun) {
            return Response.ok(
                            StreamAccess.view(setup.create(account, StreamKind.STREAM, config, true, Optional.empty())))
                    .build();
        }
        return idempotency.onceResuming(body, earlier -> {
            Found made = setup.create(account, StreamKind.STREAM, config, false, earlier);
            ObjectNode shown = StreamAccess.view(made);
            return Idempotency.Answer.created(
                    shown, shown.path("etag").asText(), StreamKind.STREAM.path(account, made.name()));
        });
    }

    @GET
    @Requires(Permission.STREAMS_READ)
    @Path("/{mirror}/origin")
    public Response origin(@PathParam("account") String account, @PathParam("mirror") String stream) {
        return Response.ok(promotions.origin(access.find(account, stream, Permission.STREAMS_READ)))
                .build();
    }

    @POST
    @Requires(Permission.STREAMS_WRITE)
    @Path("/{mirror}/actions/promote")
    @Consumes("application/json")
    public Response promote(
            @PathParam("account") String account,
            @PathParam("mirror") String stream,
            @QueryParam("dry_run") boolean dryRun,
            byte[] body) {
        PromotionRequest form = bodies.read(body, PromotionRequest.class);
        Found mirror = access.find(account, stream, Permission.STREAMS_WRITE);
        if (dryRun) {
            return Response.ok(new Promotion(
                            StreamAccess.view(mirror),
                            Promotions.wasPromoted(mirror) ? null : promotions.tryPromote(mirror, form.subjects())))
                    .build();
        }
        return idempotency.once(body, () -> {
            Promotions.Promoted done = Promotions.wasPromoted(mirror)
                    ? new Promotions.Promoted(mirror, null)
                    : promotions.promote(mirror, form.subjects());
            Promotion shown = new Promotion(StreamAccess.view(done.stream()), done.origin());
            return new Idempotency.Answer(200, shown, shown, null, null);
        });
    }
}
