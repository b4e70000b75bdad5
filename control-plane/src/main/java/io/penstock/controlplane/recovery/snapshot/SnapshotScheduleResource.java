package io.penstock.controlplane.recovery.snapshot;

import com.fasterxml.jackson.databind.JsonNode;
import io.penstock.controlplane.clients.command.Commands;
import io.penstock.controlplane.clients.command.DryRuns;
import io.penstock.controlplane.clients.command.Outcome;
import io.penstock.controlplane.platform.tenancy.Permission;
import io.penstock.controlplane.platform.tenancy.Scope;
import io.penstock.controlplane.platform.tenancy.Window;
import io.penstock.controlplane.platform.web.Bodies;
import io.penstock.support.web.Etags;
import io.penstock.controlplane.platform.web.Idempotency;
import io.penstock.controlplane.platform.web.Paging;
import io.penstock.controlplane.platform.web.Requires;
import io.penstock.support.web.Tagged;
import io.penstock.controlplane.streams.stream.StreamAccess;
import io.penstock.controlplane.tenants.account.AccountAccess;
import io.smallrye.common.annotation.RunOnVirtualThread;
import jakarta.validation.constraints.NotNull;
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
import java.util.function.Function;

/** Schedules of snapshots. A schedule is addressed by its stream's name, and outlives the stream. */
@Path("/v1/accounts/{account}/snapshot-schedules")
@Produces("application/json")
@RunOnVirtualThread
public class SnapshotScheduleResource {
    private final AccountAccess access;
    private final StreamAccess streams;
    private final SnapshotSchedules schedules;
    private final Commands commands;
    private final DryRuns dryRuns;
    private final Idempotency idempotency;
    private final Paging paging;
    private final Bodies bodies;

    SnapshotScheduleResource(
            AccountAccess access,
            StreamAccess streams,
            SnapshotSchedules schedules,
            Commands commands,
            DryRuns dryRuns,
            Idempotency idempotency,
            Paging paging,
            Bodies bodies) {
        this.access = access;
        this.streams = streams;
        this.schedules = schedules;
        this.commands = commands;
        this.dryRuns = dryRuns;
        this.idempotency = idempotency;
        this.paging = paging;
        this.bodies = bodies;
    }

    /** A schedule as it is shown. */
    public record SnapshotSchedule(
            String accountId,
            String stream,
            String every,
            Instant startAt,
            int keep,
            boolean includeConsumers,
            Instant nextAt,
            SnapshotResource.StreamSnapshot lastSnapshot,
            Instant createdAt,
            String etag)
            implements Tagged {}

    /** A new schedule. */
    public record SnapshotScheduleCreate(
            @NotNull(message = "a stream is needed") String stream,
            String every,
            Instant startAt,
            Integer keep,
            Boolean includeConsumers) {}

    /** A merge patch. */
    public record SnapshotSchedulePatch(String every, Instant startAt, Integer keep, Boolean includeConsumers) {}

    @GET
    @Requires(Permission.STREAMS_READ)
    public Paging.Page<SnapshotSchedule> list(@PathParam("account") String account, @Context UriInfo uri) {
        Window window = paging.window(uri);
        List<SnapshotSchedule> all =
                access.require(account, Permission.STREAMS_READ, (scope, _) -> schedules.list(scope, account));
        return paging.slice(window, all, SnapshotSchedule::stream);
    }

    @POST
    @Requires(Permission.STREAMS_WRITE)
    @Consumes("application/json")
    public Response create(@PathParam("account") String account, @QueryParam("dry_run") boolean dryRun, byte[] body) {
        SnapshotScheduleCreate form = bodies.read(body, SnapshotScheduleCreate.class);
        RestoreForm.requireStreamName("stream", form.stream());
        StreamAccess.Found found = streams.find(account, form.stream(), Permission.STREAMS_WRITE);
        if (dryRun) {
            return Response.ok(dryRuns.of(account, scope -> schedules.create(scope, found, form)))
                    .build();
        }
        String path = SnapshotScheduleEntity.path(account, found.name());
        return idempotency.once(
                body,
                () -> access.require(account, Permission.STREAMS_WRITE, (scope, _) -> {
                    SnapshotSchedule made = schedules.create(scope, found, form).after();
                    return idempotency.settle(Idempotency.Answer.created(made, made.etag(), path));
                }));
    }

    @GET
    @Requires(Permission.STREAMS_READ)
    @Path("/{stream}")
    public Response get(@PathParam("account") String account, @PathParam("stream") String stream) {
        return Etags.answer(
                access.require(account, Permission.STREAMS_READ, (scope, _) -> schedules.get(scope, account, stream)));
    }

    @PATCH
    @Requires(Permission.STREAMS_WRITE)
    @Path("/{stream}")
    @Consumes({"application/merge-patch+json", "application/json"})
    public Response update(
            @PathParam("account") String account,
            @PathParam("stream") String stream,
            @HeaderParam("If-Match") String ifMatch,
            @QueryParam("dry_run") boolean dryRun,
            byte[] body) {
        JsonNode given = bodies.object(body);
        SnapshotSchedulePatch patch = bodies.read(body, SnapshotSchedulePatch.class);
        Function<Scope, Outcome<SnapshotSchedule>> work =
                scope -> schedules.update(scope, account, stream, ifMatch, given, patch);
        if (dryRun) {
            access.require(account, Permission.STREAMS_WRITE);
            return Response.ok(dryRuns.of(account, work)).build();
        }
        return Etags.answer(access.require(
                account,
                Permission.STREAMS_WRITE,
                (scope, _) -> work.apply(scope).after()));
    }

    @DELETE
    @Requires(Permission.STREAMS_WRITE)
    @Path("/{stream}")
    public Response delete(
            @PathParam("account") String account,
            @PathParam("stream") String stream,
            @HeaderParam("If-Match") String ifMatch,
            @QueryParam("dry_run") boolean dryRun) {
        access.require(account, Permission.STREAMS_WRITE);
        return commands.delete(account, dryRun, scope -> schedules.delete(scope, account, stream, ifMatch));
    }
}
