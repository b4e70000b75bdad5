package io.penstock.controlplane.streams.stream;

import io.penstock.controlplane.platform.api.Doc;
import io.penstock.controlplane.platform.api.Endpoint;
import io.penstock.controlplane.platform.api.Schema;
import io.penstock.controlplane.platform.api.Tag;
import io.penstock.controlplane.platform.tenancy.Permission;
import io.penstock.controlplane.platform.tenancy.Window;
import io.penstock.controlplane.platform.web.Paging;
import io.penstock.controlplane.platform.web.Requires;
import io.penstock.controlplane.tenants.account.AccountAccess;
import io.smallrye.common.annotation.RunOnVirtualThread;
import jakarta.ws.rs.GET;
import jakarta.ws.rs.Path;
import jakarta.ws.rs.PathParam;
import jakarta.ws.rs.Produces;
import jakarta.ws.rs.core.Context;
import jakarta.ws.rs.core.UriInfo;
import java.time.Instant;
import java.util.List;

/** What can be restored of an account's streams and buckets. */
@Path("/v1/accounts/{account}/deleted-streams")
@Tag("streams")
@Produces("application/json")
@RunOnVirtualThread
public class DeletedStreamResource {
    private final AccountAccess access;
    private final StreamRecords records;
    private final Paging paging;

    DeletedStreamResource(AccountAccess access, StreamRecords records, Paging paging) {
        this.access = access;
        this.records = records;
        this.paging = paging;
    }

    /** A deleted stream or bucket that can be restored. */
    @Schema(description = "A deleted stream or bucket that can be restored.")
    public record DeletedStream(
            @Doc(id = "acct") String accountId,
            @Doc(schema = "StreamName") String name,

            @Doc(values = {"stream", "kv_bucket", "object_bucket"})
            String kind,

            @Doc(format = "uint64") String messages,
            long bytes,
            Instant deletedAt,
            Instant purgeAt) {}

    @GET
    @Requires(Permission.STREAMS_READ)
    @Endpoint(id = "listDeletedStreams", summary = "List deleted streams and buckets that can be restored")
    public Paging.Page<DeletedStream> list(@PathParam("account") String account, @Context UriInfo uri) {
        Window window = paging.window(uri);
        List<StreamRecord> rows = access.require(
                account,
                (scope, row) ->
                        records.deleted(account, window.after() == null ? "" : window.after(), window.size() + 1));
        return paging.page(window, rows, StreamRecord::name, DeletedStreamResource::view);
    }

    private static DeletedStream view(StreamRecord row) {
        return new DeletedStream(
                row.account(),
                row.name(),
                StreamKind.of(row.name()).noun(),
                Long.toString(row.messages()),
                row.bytes(),
                row.deletedAt(),
                row.purgeAt());
    }
}
