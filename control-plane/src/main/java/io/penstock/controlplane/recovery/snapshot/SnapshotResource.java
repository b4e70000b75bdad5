package io.penstock.controlplane.recovery.snapshot;

import com.fasterxml.jackson.databind.node.ObjectNode;
import io.penstock.controlplane.clients.command.Answer;
import io.penstock.controlplane.clients.command.Commands;
import io.penstock.controlplane.platform.api.Doc;
import io.penstock.controlplane.platform.api.Endpoint;
import io.penstock.controlplane.platform.api.Returns;
import io.penstock.controlplane.platform.api.Schema;
import io.penstock.controlplane.platform.api.Tag;
import io.penstock.controlplane.platform.tenancy.Permission;
import io.penstock.controlplane.platform.tenancy.Window;
import io.penstock.controlplane.platform.web.Body;
import io.penstock.controlplane.platform.web.Paging;
import io.penstock.controlplane.platform.web.Requires;
import io.penstock.controlplane.platform.web.Shown;
import io.penstock.controlplane.streams.stream.StreamAccess;
import io.penstock.controlplane.tenants.account.AccountAccess;
import io.penstock.support.web.Etags;
import io.smallrye.common.annotation.RunOnVirtualThread;
import jakarta.annotation.Nullable;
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
import jakarta.ws.rs.core.UriInfo;
import java.time.Instant;
import java.util.List;
import org.jboss.resteasy.reactive.RestResponse;

/** Snapshots belong to the account, because they outlive their stream. */
@Path("/v1/accounts/{account}/snapshots")
@Tag("snapshots")
@Produces("application/json")
@RunOnVirtualThread
public class SnapshotResource {
    private final AccountAccess access;
    private final StreamAccess streams;
    private final SnapshotRows rows;
    private final Snapshots snapshots;
    private final Commands commands;
    private final Paging paging;

    SnapshotResource(
            AccountAccess access,
            StreamAccess streams,
            SnapshotRows rows,
            Snapshots snapshots,
            Commands commands,
            Paging paging) {
        this.access = access;
        this.streams = streams;
        this.rows = rows;
        this.snapshots = snapshots;
        this.commands = commands;
        this.paging = paging;
    }

    /** A snapshot as it is shown. */
    @Schema
    public record StreamSnapshot(
            @Doc(id = "snap") String id,
            @Doc(id = "acct") String accountId,

            @Doc(value = "The stream that it was taken of, which may be gone.", minLength = 1, maxLength = 255)
            String stream,

            String description,
            boolean includeConsumers,

            @Doc("Whether a schedule took it, and so may delete it.")
            boolean scheduled,

            @Doc(values = {"creating", "ready", "failed"}) String state,
            @Nullable @Doc("Why it failed.") String error,
            @Doc(pattern = "^[0-9]+$") String messages,
            @Doc("Known once it is ready.") long consumers,
            @Doc("What the messages take in a stream.") long streamBytes,

            @Doc("The compressed size of one replica, so far. It counts as storage of the account.")
            long storedBytes,

            @Nullable @Doc("The last restore.") SnapshotRestore restore,
            Instant createdAt,

            @Nullable @Doc("Everything acknowledged before this time is in the snapshot.")
            Instant takenAt,

            String etag)
            implements Shown {}

    /** A snapshot's last restore. */
    @Schema
    public record SnapshotRestore(
            @Doc(minLength = 1, maxLength = 255) String stream,
            @Doc(values = {"running", "done", "failed"}) String state,
            @Nullable String error,

            @Doc("Reaches `stored_bytes` before the broker loads the stream.")
            long sentBytes) {}

    /** A new snapshot. */
    @Schema(input = true)
    public record StreamSnapshotCreate(
            @Doc(
                    value = "A stream, or the `stream_name` of a bucket.",
                    minLength = 1,
                    maxLength = 255,
                    examples = "ORDERS")
            @NotNull(message = "a stream is needed")
            String stream,

            @Size(max = 200, message = "at most 200 characters")
            String description,

            @Doc("Whether consumers and their positions are kept. Left out: true for a stream, false for a"
                    + " bucket.")
            Boolean includeConsumers) {}

    /** The stream to make from a snapshot. */
    @Schema(input = true)
    public record SnapshotRestoreRequest(
            @Doc(
                    value = "No stream may have it. A bucket's snapshot becomes the bucket again, with all its "
                            + "settings, under the snapshot's `stream`, or a plain stream under another name.",
                    minLength = 1,
                    maxLength = 255,
                    examples = "ORDERS_COPY")
            @NotNull(message = "a name is needed")
            String name,

            @Doc("For new messages; the restored ones keep their subjects. Left out: the name, or with "
                    + "`keep_settings` the former subjects.")
            @Size(min = 1, max = 256, message = "1 to 256 subjects")
            List<String> subjects,

            @Doc("Keeps subjects, subject transform, republish, mirror, sources, schedules, `max_age` and `max_bytes`. "
                    + "Left out, the stream has none of them.")
            Boolean keepSettings,

            @Doc(
                    "The new stream's byte limit, which is reserved from the account's storage. At least the snapshot's "
                            + "`stream_bytes`, or -1 for none. Left out: none, unless the settings are kept or the account requires one.")
            Long maxBytes) {}

    @GET
    @Requires(Permission.STREAMS_READ)
    @Endpoint(id = "listSnapshots", summary = "List snapshots", description = "Oldest first.")
    public Paging.Page<StreamSnapshot> list(
            @PathParam("account") String account,
            @QueryParam("filter[stream]") @Doc("Only those of this stream.") String stream,
            @Context UriInfo uri) {
        Window window = paging.window(uri);
        List<StreamSnapshot> all = access.require(
                account,
                (scope, _) -> rows.of(scope, account).stream()
                        .filter(row -> stream == null || row.stream.equals(stream))
                        .map(Snapshots::view)
                        .toList());
        return paging.slice(window, all, StreamSnapshot::id);
    }

    @POST
    @Requires(Permission.STREAMS_WRITE)
    @Consumes("application/json")
    @Endpoint(
            id = "createSnapshot",
            summary = "Take a snapshot of a stream or bucket",
            description = "It is taken in the background; read it until `state` is no longer `creating`. An account"
                    + " keeps at most 20 besides the scheduled ones. Each counts as one stream and as storage "
                    + "of the account.",
            dryRun = true,
            parameters = "IdemKey")
    @Returns(status = 201)
    public RestResponse<StreamSnapshot> create(@PathParam("account") String account, Body<StreamSnapshotCreate> body) {
        StreamSnapshotCreate form = body.read();
        access.require(account);
        RestoreForm.requireStreamName("stream", form.stream());
        StreamAccess.Found found = streams.find(account, form.stream());
        return commands.inTransaction(account, scope -> snapshots.create(scope, found, form))
                .once(body)
                .created(SnapshotEntity.collection(account));
    }

    @GET
    @Requires(Permission.STREAMS_READ)
    @Path("/{snapshot}")
    @Endpoint(id = "getSnapshot", summary = "Get a snapshot")
    public RestResponse<StreamSnapshot> get(@PathParam("account") String account, @PathParam("snapshot") String id) {
        return Etags.ok(access.require(account, (scope, _) -> Snapshots.view(rows.get(scope, account, id))));
    }

    @DELETE
    @Requires(Permission.STREAMS_WRITE)
    @Path("/{snapshot}")
    @Endpoint(
            id = "deleteSnapshot",
            summary = "Delete a snapshot",
            description = "This cannot be undone. Its storage is freed in the background.",
            dryRun = true)
    public RestResponse<Object> delete(@PathParam("account") String account, @PathParam("snapshot") String id) {
        access.require(account);
        return commands.inTransaction(account, scope -> snapshots.delete(scope, rows.get(scope, account, id)))
                .noContent();
    }

    @POST
    @Requires(Permission.STREAMS_WRITE)
    @Path("/{snapshot}/actions/restore")
    @Consumes("application/json")
    @Endpoint(
            id = "restoreSnapshot",
            summary = "Restore a snapshot as a new stream",
            description = "It runs in the background; read the snapshot until `restore.state` is no longer "
                    + "`running`. A snapshot with consumers also needs `consumers:write`.",
            dryRun = true,
            parameters = "IdemKey")
    @Returns(status = 202)
    public RestResponse<StreamSnapshot> restore(
            @PathParam("account") String account, @PathParam("snapshot") String id, Body<SnapshotRestoreRequest> body) {
        SnapshotRestoreRequest form = body.read();
        return commands.staged(() -> {
                    ObjectNode config = snapshots.checkedConfig(restorable(account, id), form);
                    return commands.inTransaction(account, scope -> {
                        access.check(scope, account);
                        return snapshots.restore(scope, rows.get(scope, account, id), config);
                    });
                })
                .plan(() -> {
                    SnapshotEntity row = restorable(account, id);
                    snapshots.checkedConfig(row, form);
                    return access.require(account, (scope, _) -> snapshots.planRestore(scope, row, form.name()));
                })
                .once(body)
                .answer(after -> Answer.of(202, after));
    }

    private SnapshotEntity restorable(String account, String id) {
        return access.require(account, (scope, _) -> {
            SnapshotEntity row = rows.get(scope, account, id);
            if (row.consumers > 0) {
                scope.require(Permission.CONSUMERS_WRITE);
            }
            Snapshots.requireReady(row);
            return row;
        });
    }
}
