package io.penstock.controlplane.streams.object;

import io.penstock.controlplane.clients.broker.StreamInfo;
import io.penstock.controlplane.clients.broker.StreamScans;
import io.penstock.controlplane.platform.api.Doc;
import io.penstock.controlplane.platform.api.Endpoint;
import io.penstock.controlplane.platform.api.Returns;
import io.penstock.controlplane.platform.api.Tag;
import io.penstock.controlplane.platform.audit.Audit;
import io.penstock.controlplane.platform.tenancy.Permission;
import io.penstock.controlplane.platform.web.RequestBounds;
import io.penstock.controlplane.platform.web.Requires;
import io.penstock.controlplane.streams.message.Slots;
import io.penstock.controlplane.streams.message.StreamedAnswer;
import io.penstock.controlplane.streams.stream.Buckets;
import io.penstock.controlplane.streams.stream.StreamAccess;
import io.penstock.controlplane.tenants.account.AccountAccess;
import io.penstock.controlplane.tenants.transfer.Transfer;
import io.penstock.support.problem.ErrorCode;
import io.penstock.support.problem.ProblemException;
import io.smallrye.common.annotation.RunOnVirtualThread;
import io.vertx.ext.web.RoutingContext;
import jakarta.ws.rs.GET;
import jakarta.ws.rs.HeaderParam;
import jakarta.ws.rs.PUT;
import jakarta.ws.rs.Path;
import jakarta.ws.rs.PathParam;
import jakarta.ws.rs.Produces;
import jakarta.ws.rs.QueryParam;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.util.Base64;
import java.util.Map;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jboss.logging.Logger;

/** Uploads and downloads the contents of objects, streamed and verified. */
@Path("/v1/accounts/{account}/objects")
@Tag("objects")
@RunOnVirtualThread
public class ObjectContentResource {
    private static final Logger LOG = Logger.getLogger(ObjectContentResource.class);
    private static final int MAX_NAME_BYTES = 1_024;
    private static final Pattern REPR_DIGEST = Pattern.compile("(?i)(?:^|,)\\s*sha-256=:([A-Za-z0-9+/]{43}=):");

    private final Buckets buckets;
    private final ObjectItems items;
    private final ObjectUploads uploads;
    private final StreamScans scans;
    private final AccountAccess access;
    private final Slots slots;
    private final Audit audit;
    private final RoutingContext routing;

    ObjectContentResource(
            Buckets buckets,
            ObjectItems items,
            ObjectUploads uploads,
            StreamScans scans,
            AccountAccess access,
            Slots slots,
            Audit audit,
            RoutingContext routing) {
        this.buckets = buckets;
        this.items = items;
        this.uploads = uploads;
        this.scans = scans;
        this.access = access;
        this.slots = slots;
        this.audit = audit;
        this.routing = routing;
    }

    @PUT
    @Path("/{bucket}/contents/{item:.+}")
    @Requires(Permission.MESSAGES_WRITE)
    @Produces("application/json")
    @Endpoint(
            id = "uploadObject",
            summary = "Upload an object",
            description = "Streamed, up to 1 GiB. Replaces an object of this name once all of it is stored. A "
                    + "failed upload changes nothing.")
    public ObjectResource.ObjectItem upload(
            @PathParam("account") String account,
            @PathParam("bucket") String bucket,
            @PathParam("item") String item,
            @QueryParam("name")
                    @Doc("Takes the place of the name in the path (send `-` there), for names such as `..` that a "
                            + "path cannot carry.")
                    String name,
            @QueryParam("description") @Doc("Kept with the object.") String description,
            @QueryParam("create_only") @Doc(value = "409 when the object exists.", byDefault = "false")
                    boolean createOnly,
            @HeaderParam("Repr-Digest") @Doc("`sha-256=:<base64>:`. Content with another digest gets 422.")
                    String digest,
            InputStream content) {
        StreamInfo info = buckets.contents(account, bucket, ObjectForm.OBJECTS).info();
        if (info.isSealed() || info.isMirror()) {
            throw ProblemException.of(
                    ErrorCode.STATE_CONFLICT, "The bucket is sealed or a mirror, and takes no objects.");
        }
        long size = RequestBounds.uploadSize(routing);
        RequestBounds.requireUploadSize(size);
        ObjectUploads.Upload upload = new ObjectUploads.Upload(
                account,
                StoredBucket.of(info),
                newName(name == null ? item : name),
                description,
                expected(digest),
                size,
                createOnly);
        String org = access.require(account).orgId();
        Transfer transfer = Transfer.of(routing);
        return slots.inTurn(
                Slots.Kind.TRANSFER, org, transfer, () -> ObjectItems.view(uploads.store(upload, content, transfer)));
    }

    @GET
    @Path("/{bucket}/contents/{item:.+}")
    @Requires(Permission.MESSAGES_READ)
    @Endpoint(
            id = "downloadObject",
            summary = "Download an object",
            description = "Streamed, and verified against the stored size and digest. A damaged object gets 409, or"
                    + " the connection is cut before `Content-Length` is reached. A link to an object is "
                    + "followed. Audited.")
    @Returns(media = "application/octet-stream", headers = "Repr-Digest")
    public void download(
            @PathParam("account") String account,
            @PathParam("bucket") String bucket,
            @PathParam("item") String item,
            @QueryParam("name")
                    @Doc("Takes the place of the name in the path (send `-` there), for names such as `..` that a "
                            + "path cannot carry.")
                    String name) {
        String wanted = name == null ? item : name;
        String org = access.require(account).orgId();
        slots.runInTurn(Slots.Kind.TRANSFER, org, Transfer.of(routing), () -> {
            ObjectDownload download = open(account, bucket, wanted, true);
            byte[] first = download.nextPiece();
            access.require(account, (scope, row) -> {
                Map<String, Object> details = Map.of("name", wanted, "size", download.size());
                audit.success(scope, "object.downloaded", ObjectItems.path(account, bucket, wanted), details);
                return null;
            });
            send(download, first, wanted.substring(wanted.lastIndexOf('/') + 1));
        });
    }

    private ObjectDownload open(String account, String bucket, String name, boolean followLink) {
        StreamAccess.Found found = buckets.contents(account, bucket, ObjectForm.OBJECTS);
        StoredBucket stored = StoredBucket.of(found.info());
        ObjectItems.Stored object = items.get(account, stored, name);
        ObjectResource.ObjectLink link = ObjectItems.view(object).link();
        if (link == null) {
            long first = found.info().firstSeq();
            // Clients write the metadata after the last chunk.
            return new ObjectDownload(scans, object.chunks(account, stored), object, first, object.seq());
        }
        if (link.name() == null || !followLink) {
            throw ProblemException.of(
                    ErrorCode.STATE_CONFLICT, "This is a link to a bucket or to another link, and has no content.");
        }
        return open(account, link.bucket(), link.name(), false);
    }

    private void send(ObjectDownload download, byte[] first, String fileName) {
        long began = System.nanoTime();
        Map<String, String> headers = Map.of(
                "Content-Type",
                "application/octet-stream",
                "Content-Length",
                Long.toString(download.size()),
                "Content-Disposition",
                StreamedAnswer.attachment(fileName),
                "Repr-Digest",
                "sha-256=:" + Base64.getEncoder().encodeToString(download.digest()) + ":");
        try (StreamedAnswer answer = new StreamedAnswer(routing, headers)) {
            byte[] piece = first;
            while (!download.isComplete()) {
                if (!answer.write(piece) || ObjectChunks.isTooSlow(began, answer.pausedNanos(), download.bytesRead())) {
                    return;
                }
                piece = download.nextPiece();
            }
            answer.end(piece);
        } catch (ProblemException failed) {
            LOG.infof("the download of %s was cut short: %s", routing.request().path(), failed.getMessage());
        }
    }

    private static String newName(String name) {
        if (name.isEmpty()
                || name.getBytes(StandardCharsets.UTF_8).length > MAX_NAME_BYTES
                || name.chars().anyMatch(Character::isISOControl)) {
            throw ProblemException.invalidQuery("name", "1 to " + MAX_NAME_BYTES + " bytes without control characters");
        }
        return name;
    }

    private static byte[] expected(String header) {
        if (header == null) {
            return null;
        }
        Matcher digest = REPR_DIGEST.matcher(header);
        if (!digest.find()) {
            throw ProblemException.of(
                    ErrorCode.INVALID_REQUEST,
                    "Repr-Digest must be sha-256=:<the digest in base64>:, with both colons.");
        }
        return Base64.getDecoder().decode(digest.group(1));
    }
}
