package io.penstock.controlplane.recovery.snapshot;

import io.penstock.controlplane.platform.api.Endpoint;
import io.penstock.controlplane.platform.api.Returns;
import io.penstock.controlplane.platform.api.Tag;
import io.penstock.controlplane.platform.audit.Audit;
import io.penstock.controlplane.platform.tenancy.Permission;
import io.penstock.controlplane.platform.web.Requires;
import io.penstock.controlplane.streams.message.Slots;
import io.penstock.controlplane.streams.message.StreamedAnswer;
import io.penstock.controlplane.tenants.account.AccountAccess;
import io.penstock.controlplane.tenants.transfer.Transfer;
import io.penstock.support.problem.ErrorCode;
import io.penstock.support.problem.ProblemException;
import io.smallrye.common.annotation.RunOnVirtualThread;
import io.vertx.ext.web.RoutingContext;
import jakarta.ws.rs.GET;
import jakarta.ws.rs.Path;
import jakarta.ws.rs.PathParam;
import java.time.Duration;
import java.time.ZoneOffset;
import java.time.format.DateTimeFormatter;
import java.util.Locale;
import java.util.Map;
import java.util.concurrent.atomic.AtomicLong;
import org.jboss.logging.Logger;

/** Streams a snapshot to a caller who may read payloads. */
@Path("/v1/accounts/{account}/snapshots")
@Tag("snapshots")
@RunOnVirtualThread
public class SnapshotDownloadResource {
    private static final Logger LOG = Logger.getLogger(SnapshotDownloadResource.class);
    private static final DateTimeFormatter FILE_TIME =
            DateTimeFormatter.ofPattern("uuuuMMdd'T'HHmmss'Z'", Locale.ROOT).withZone(ZoneOffset.UTC);

    /** A download that falls {@link #MAX_DELAY} behind this rate is cut, which frees its slot. */
    private static final long MIN_BYTES_A_SECOND = 128 << 10;

    private static final Duration MAX_DELAY = Duration.ofMinutes(1);

    private final AccountAccess access;
    private final SnapshotRows rows;
    private final SnapshotStorage storage;
    private final Slots slots;
    private final Audit audit;
    private final RoutingContext routing;

    SnapshotDownloadResource(
            AccountAccess access,
            SnapshotRows rows,
            SnapshotStorage storage,
            Slots slots,
            Audit audit,
            RoutingContext routing) {
        this.access = access;
        this.rows = rows;
        this.storage = storage;
        this.slots = slots;
        this.audit = audit;
        this.routing = routing;
    }

    @GET
    @Path("/{snapshot}/content")
    @Requires(Permission.MESSAGES_READ)
    @Endpoint(
            id = "downloadSnapshot",
            summary = "Download a snapshot",
            description = "A ZIP file with `backup.json` and `stream.arc.s2`: unpack it into a folder for `nats "
                    + "backup restore stream`. It is streamed, and the connection is cut if the snapshot proves "
                    + "damaged. Audited.")
    @Returns(media = "application/zip")
    public void download(@PathParam("account") String account, @PathParam("snapshot") String id) {
        SnapshotEntity row = access.require(account, (scope, _) -> rows.get(scope, account, id));
        if (!row.isTaken()) {
            throw ProblemException.of(ErrorCode.STATE_CONFLICT, "Only a snapshot that is ready can be downloaded.");
        }
        slots.runInTurn(Slots.Kind.TRANSFER, row.orgId, Transfer.of(routing), () -> {
            SnapshotStorage.Archive archive = storage.open(row.place(), row.secrets());
            access.require(account, (scope, _) -> {
                audit.success(
                        scope,
                        "snapshot.downloaded",
                        row.path(),
                        Map.of("stream", row.stream, "size", row.storedBytes));
                return null;
            });
            send(row, archive);
        });
    }

    private void send(SnapshotEntity row, SnapshotStorage.Archive archive) {
        String file = row.stream + "-" + FILE_TIME.format(row.createdAt) + ".zip";
        Map<String, String> headers =
                Map.of("Content-Type", "application/zip", "Content-Disposition", StreamedAnswer.attachment(file));
        long began = System.nanoTime();
        AtomicLong sent = new AtomicLong();
        try (StreamedAnswer answer = new StreamedAnswer(routing, headers)) {
            BackupZip.write(row, archive, piece -> {
                Duration allowed = MAX_DELAY.plusSeconds(sent.addAndGet(piece.length) / MIN_BYTES_A_SECOND);
                if (System.nanoTime() - began - answer.pausedNanos() > allowed.toNanos() || !answer.write(piece)) {
                    throw ProblemException.of(ErrorCode.UNAVAILABLE, "The client is gone or too slow.");
                }
            });
            answer.end(new byte[0]);
        } catch (ProblemException failed) {
            LOG.infof("the download of snapshot %s was cut short: %s", row.id, failed.getMessage());
        }
    }
}
