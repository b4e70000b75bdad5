package io.penstock.controlplane.recovery.snapshot;

import com.fasterxml.jackson.databind.JsonNode;
import io.penstock.controlplane.clients.command.Change;
import io.penstock.controlplane.clients.command.Commands;
import io.penstock.controlplane.clients.command.Outcome;
import io.penstock.controlplane.platform.api.Doc;
import io.penstock.controlplane.platform.api.Endpoint;
import io.penstock.controlplane.platform.api.Returns;
import io.penstock.controlplane.platform.api.Schema;
import io.penstock.controlplane.platform.api.Tag;
import io.penstock.controlplane.platform.tenancy.Permission;
import io.penstock.controlplane.platform.tenancy.Scope;
import io.penstock.controlplane.platform.tenancy.Window;
import io.penstock.controlplane.platform.web.Body;
import io.penstock.controlplane.platform.web.Paging;
import io.penstock.controlplane.platform.web.Requires;
import io.penstock.controlplane.streams.stream.StreamAccess;
import io.penstock.controlplane.tenants.account.AccountAccess;
import io.penstock.support.web.Etags;
import io.penstock.support.web.Tagged;
import io.smallrye.common.annotation.RunOnVirtualThread;
import jakarta.annotation.Nullable;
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
import jakarta.ws.rs.core.Context;
import jakarta.ws.rs.core.UriInfo;
import java.time.Instant;
import java.util.List;
import java.util.function.Function;
import org.jboss.resteasy.reactive.RestResponse;

/** Schedules of snapshots. A schedule is addressed by its stream's name, and outlives the stream. */
@Path("/v1/accounts/{account}/snapshot-schedules")
@Tag("snapshots")
@Produces("application/json")
@RunOnVirtualThread
public class SnapshotScheduleResource {
    private final AccountAccess access;
    private final StreamAccess streams;
    private final SnapshotSchedules schedules;
    private final Commands commands;
    private final Paging paging;

    SnapshotScheduleResource(
            AccountAccess access, StreamAccess streams, SnapshotSchedules schedules, Commands commands, Paging paging) {
        this.access = access;
        this.streams = streams;
        this.schedules = schedules;
        this.commands = commands;
        this.paging = paging;
    }

    /** A schedule as it is shown. */
    @Schema
    public record SnapshotSchedule(
            @Doc(id = "acct") String accountId,

            @Doc(
                    value = "A stream, or the `stream_name` of a bucket.",
                    minLength = 1,
                    maxLength = 255,
                    examples = "ORDERS")
            String stream,

            @Doc(value = "The time between runs, from `1h` to `744h`.", examples = "24h")
            String every,

            @Nullable
            @Doc("Runs are at this time and at each multiple of `every` after it. It may be in the past. "
                    + "Without it, the first run is one interval after the creation.")
            Instant startAt,

            @Doc(
                    value = "How many of its snapshots stay after a successful run. An account's schedules keep at "
                            + "most 100 together.",
                    minimum = 1,
                    maximum = 100)
            int keep,

            boolean includeConsumers,
            Instant nextAt,

            @Nullable @Doc("Its newest snapshot. After a failed run this has the state `failed` and an `error`.")
            SnapshotResource.StreamSnapshot lastSnapshot,

            Instant createdAt,
            String etag)
            implements Tagged {}

    /** A new schedule. */
    @Schema(input = true)
    public record SnapshotScheduleCreate(
            @Doc(
                    value = "A stream, or the `stream_name` of a bucket.",
                    minLength = 1,
                    maxLength = 255,
                    examples = "ORDERS")
            @NotNull(message = "a stream is needed")
            String stream,

            @Doc(value = "The time between runs, from `1h` to `744h`.", examples = "24h", required = true)
            String every,

            @Nullable
            @Doc("Runs are at this time and at each multiple of `every` after it. It may be in the past. "
                    + "Without it, the first run is one interval after the creation.")
            Instant startAt,

            @Doc(
                    value = "How many of its snapshots stay after a successful run. An account's schedules keep at "
                            + "most 100 together.",
                    minimum = 1,
                    maximum = 100,
                    required = true)
            Integer keep,

            @Doc("Whether consumers and their positions are kept. Left out: true for a stream, false for a"
                    + " bucket.")
            Boolean includeConsumers) {}

    /** A merge patch. */
    @Schema(input = true)
    public record SnapshotSchedulePatch(
            @Doc(value = "The time between runs, from `1h` to `744h`.", examples = "24h")
            String every,

            @Nullable
            @Doc("Runs are at this time and at each multiple of `every` after it. It may be in the past. "
                    + "Without it, the first run is one interval after the creation.")
            Instant startAt,

            @Doc(
                    value = "How many of its snapshots stay after a successful run. An account's schedules keep at "
                            + "most 100 together.",
                    minimum = 1,
                    maximum = 100)
            Integer keep,

            @Nullable
            @Doc("Whether consumers and their positions are kept. Left out: true for a stream, false for a"
                    + " bucket.")
            Boolean includeConsumers) {}

    @GET
    @Requires(Permission.STREAMS_READ)
    @Endpoint(id = "listSnapshotSchedules", summary = "List snapshot schedules")
    public Paging.Page<SnapshotSchedule> list(@PathParam("account") String account, @Context UriInfo uri) {
        Window window = paging.window(uri);
        List<SnapshotSchedule> all = access.require(account, (scope, _) -> schedules.list(scope, account));
        return paging.slice(window, all, SnapshotSchedule::stream);
    }

    @POST
    @Requires(Permission.STREAMS_WRITE)
    @Consumes("application/json")
    @Endpoint(
            id = "createSnapshotSchedule",
            summary = "Schedule snapshots of a stream or bucket",
            description = "A stream has at most one schedule, and an account 20.",
            dryRun = true,
            parameters = "IdemKey")
    @Returns(status = 201)
    public RestResponse<SnapshotSchedule> create(
            @PathParam("account") String account, Body<SnapshotScheduleCreate> body) {
        SnapshotScheduleCreate form = body.read();
        RestoreForm.requireStreamName("stream", form.stream());
        StreamAccess.Found found = streams.find(account, form.stream());
        return change(account, scope -> schedules.create(scope, found, form))
                .once(body)
                .created(_ -> SnapshotScheduleEntity.path(account, found.name()));
    }

    @GET
    @Requires(Permission.STREAMS_READ)
    @Path("/{stream}")
    @Endpoint(id = "getSnapshotSchedule", summary = "Get a snapshot schedule")
    public RestResponse<SnapshotSchedule> get(
            @PathParam("account") String account, @PathParam("stream") String stream) {
        return Etags.ok(access.require(account, (scope, _) -> schedules.get(scope, account, stream)));
    }

    @PATCH
    @Requires(Permission.STREAMS_WRITE)
    @Path("/{stream}")
    @Consumes({"application/merge-patch+json", "application/json"})
    @Endpoint(
            id = "updateSnapshotSchedule",
            summary = "Change a snapshot schedule",
            description = "A lower `keep` takes effect after the next successful run.",
            dryRun = true,
            parameters = "IfMatchRequired")
    public RestResponse<SnapshotSchedule> update(
            @PathParam("account") String account,
            @PathParam("stream") String stream,
            @HeaderParam("If-Match") String ifMatch,
            Body<SnapshotSchedulePatch> body) {
        JsonNode given = body.object();
        SnapshotSchedulePatch patch = body.read();
        return change(account, scope -> schedules.update(scope, account, stream, ifMatch, given, patch))
                .ok();
    }

    @DELETE
    @Requires(Permission.STREAMS_WRITE)
    @Path("/{stream}")
    @Endpoint(
            id = "deleteSnapshotSchedule",
            summary = "Delete a snapshot schedule",
            description = "Its snapshots stay. A new schedule of the same stream counts them as its own.",
            dryRun = true)
    public RestResponse<Object> delete(
            @PathParam("account") String account,
            @PathParam("stream") String stream,
            @HeaderParam("If-Match") String ifMatch) {
        return change(account, scope -> schedules.delete(scope, account, stream, ifMatch))
                .noContent();
    }

    private Change<SnapshotSchedule> change(String account, Function<Scope, Outcome<SnapshotSchedule>> work) {
        return commands.inTransaction(account, scope -> {
            access.check(scope, account);
            return work.apply(scope);
        });
    }
}
