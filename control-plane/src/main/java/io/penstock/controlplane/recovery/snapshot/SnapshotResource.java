package io.penstock.controlplane.recovery.snapshot;

import com.fasterxml.jackson.databind.node.ObjectNode;
import io.penstock.controlplane.clients.command.Commands;
import io.penstock.controlplane.clients.command.DryRuns;
import io.penstock.controlplane.platform.tenancy.Permission;
import io.penstock.controlplane.platform.tenancy.Window;
import io.penstock.controlplane.platform.web.Bodies;
import io.penstock.support.web.Etags;
import io.penstock.controlplane.platform.web.Idempotency;
import io.penstock.controlplane.platform.web.Paging;
import io.penstock.controlplane.platform.web.Requires;
import io.penstock.controlplane.platform.web.Shown;
import io.penstock.controlplane.streams.stream.StreamAccess;
import io.penstock.controlplane.tenants.account.AccountAccess;
import io.smallrye.common.annotation.RunOnVirtualThread;
import jakarta.validation.constraints.NotNull;
import jakarta.validation.constraints.Size;
import jakarta.ws.rs.Consumes;
import jakarta.ws.rs.DELETE;
import jakarta.ws.rs.GET;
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

/** Snapshots belong to the account, because they outlive their stream. */
@Path("/v1/accounts/{account}/snapshots")
@Produces("application/json")
@RunOnVirtualThread
public class SnapshotResource {
    private final AccountAccess access;
    private final StreamAccess streams;
    private final SnapshotRows rows;
    private final Snapshots snapshots;
    private final Commands commands;
    private final Idempotency idempotency;
    private final Paging paging;
    private final Bodies bodies;

    SnapshotResource(
            AccountAccess access,
            StreamAccess streams,
            SnapshotRows rows,
            Snapshots snapshots,
            Commands commands,
            Idempotency idempotency,
            Paging paging,
            Bodies bodies) {
        this.access = access;
        this.streams = streams;
        this.rows = rows;
        this.snapshots = snapshots;
        this.commands = commands;
        this.idempotency = idempotency;
        this.paging = paging;
        this.bodies = bodies;
    }

    /** A snapshot as it is shown. */
    public record StreamSnapshot(
            String id,
            String accountId,
            String stream,
            String description,
            boolean includeConsumers,
            boolean scheduled,
            String state,
            String error,
            String messages,
            long consumers,
            long streamBytes,
            long storedBytes,
            SnapshotRestore restore,
            Instant createdAt,
            Instant takenAt,
            String etag)
            implements Shown {}

    /** A snapshot's last restore. */
    public record SnapshotRestore(String stream, String state, String error, long sentBytes) {}

    /** A new snapshot. */
    public record StreamSnapshotCreate(
            @NotNull(message = "a stream is needed") String stream,

            @Size(max = 200, message = "at most 200 characters")
            String description,

            Boolean includeConsumers) {}

    /** The stream to make from a snapshot. */
    public record SnapshotRestoreRequest(
            @NotNull(message = "a name is needed") String name,

            @Size(min = 1, max = 256, message = "1 to 256 subjects")
            List<String> subjects,

            Boolean keepSettings) {}

    @GET
    @Requires(Permission.STREAMS_READ)
    public Paging.Page<StreamSnapshot> list(
            @PathParam("account") String account, @QueryParam("filter[stream]") String stream, @Context UriInfo uri) {
        Window window = paging.window(uri);
        List<StreamSnapshot> all = access.require(
                account,
                Permission.STREAMS_READ,
                (scope, _) -> rows.of(scope, account).stream()
                        .filter(row -> stream == null || row.stream.equals(stream))
                        .map(Snapshots::view)
                        .toList());
        return paging.slice(window, all, StreamSnapshot::id);
    }

    @POST
    @Requires(Permission.STREAMS_WRITE)
    @Consumes("application/json")
    public Response create(@PathParam("account") String account, @QueryParam("dry_run") boolean dryRun, byte[] body) {
        StreamSnapshotCreate form = bodies.read(body, StreamSnapshotCreate.class);
        access.require(account, Permission.STREAMS_WRITE);
        RestoreForm.requireStreamName("stream", form.stream());
        StreamAccess.Found found = streams.find(account, form.stream(), Permission.STREAMS_WRITE);
        return commands.create(
                account,
                dryRun,
                body,
                SnapshotEntity.collection(account),
                scope -> snapshots.create(scope, found, form));
    }

    @GET
    @Requires(Permission.STREAMS_READ)
    @Path("/{snapshot}")
    public Response get(@PathParam("account") String account, @PathParam("snapshot") String id) {
        return Etags.answer(access.require(
                account, Permission.STREAMS_READ, (scope, _) -> Snapshots.view(rows.get(scope, account, id))));
    }

    @DELETE
    @Requires(Permission.STREAMS_WRITE)
    @Path("/{snapshot}")
    public Response delete(
            @PathParam("account") String account,
            @PathParam("snapshot") String id,
            @QueryParam("dry_run") boolean dryRun) {
        access.require(account, Permission.STREAMS_WRITE);
        return commands.delete(account, dryRun, scope -> snapshots.delete(scope, rows.get(scope, account, id)));
    }

    @POST
    @Requires(Permission.STREAMS_WRITE)
    @Path("/{snapshot}/actions/restore")
    @Consumes("application/json")
    public Response restore(
            @PathParam("account") String account,
            @PathParam("snapshot") String id,
            @QueryParam("dry_run") boolean dryRun,
            byte[] body) {
        SnapshotRestoreRequest form = bodies.read(body, SnapshotRestoreRequest.class);
        if (dryRun) {
            SnapshotEntity row = restorable(account, id);
            snapshots.checkedConfig(row, form);
            return Response.ok(
                            DryRuns.action(Map.of("messages", Long.toString(row.messages), "consumers", row.consumers)))
                    .build();
        }
        return idempotency.once(body, () -> {
            ObjectNode config = snapshots.checkedConfig(restorable(account, id), form);
            return access.require(account, Permission.STREAMS_WRITE, (scope, _) -> {
                StreamSnapshot after = snapshots.restore(scope, rows.get(scope, account, id), config);
                return idempotency.settle(new Idempotency.Answer(202, after, after, after.etag(), null));
            });
        });
    }

    private SnapshotEntity restorable(String account, String id) {
        return access.require(account, Permission.STREAMS_WRITE, (scope, _) -> {
            SnapshotEntity row = rows.get(scope, account, id);
            if (row.consumers > 0) {
                scope.require(Permission.CONSUMERS_WRITE);
            }
            Snapshots.requireReady(row);
            return row;
        });
    }
}
