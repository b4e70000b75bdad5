package io.penstock.controlplane.streams.kv;

import io.penstock.controlplane.platform.api.Doc;
import io.penstock.controlplane.platform.api.Endpoint;
import io.penstock.controlplane.platform.api.Returns;
import io.penstock.controlplane.platform.api.Schema;
import io.penstock.controlplane.platform.api.Tag;
import io.penstock.controlplane.platform.tenancy.Permission;
import io.penstock.controlplane.platform.tenancy.Window;
import io.penstock.controlplane.platform.web.Paging;
import io.penstock.controlplane.platform.web.Requires;
import io.penstock.controlplane.streams.message.Tails;
import io.penstock.controlplane.streams.stream.Browser;
import io.penstock.controlplane.streams.stream.Buckets;
import io.penstock.controlplane.streams.stream.Decoder;
import io.penstock.controlplane.streams.stream.MessageResource;
import io.penstock.controlplane.streams.stream.Messages;
import io.penstock.controlplane.streams.stream.StreamAccess;
import io.penstock.support.problem.ProblemException;
import io.smallrye.common.annotation.RunOnVirtualThread;
import jakarta.ws.rs.GET;
import jakarta.ws.rs.Path;
import jakarta.ws.rs.PathParam;
import jakarta.ws.rs.Produces;
import jakarta.ws.rs.QueryParam;
import jakarta.ws.rs.core.Context;
import jakarta.ws.rs.core.UriInfo;

/** The past and the coming changes of a bucket's keys. */
@Path("/v1/accounts/{account}/kv")
@Tag("kv")
@RunOnVirtualThread
public class KvChangesResource {
    /** The longest history that clients can set. */
    private static final int MAX_PAGE = 64;

    private final Buckets buckets;
    private final Browser browser;
    private final Tails tails;
    private final Paging paging;

    KvChangesResource(Buckets buckets, Browser browser, Tails tails, Paging paging) {
        this.buckets = buckets;
        this.browser = browser;
        this.tails = tails;
        this.paging = paging;
    }

    /** One revision of a key. {@code operation} is put, delete, purge or expire. */
    @Schema
    public record KvChange(
            String key,
            @Doc(format = "uint64") String revision,

            @Doc(values = {"put", "delete", "purge", "expire"})
            String operation,

            @Doc(format = "date-time") String time,
            long size,
            Messages.Payload value) {}

    @GET
    @Requires(Permission.MESSAGES_READ)
    @Path("/{bucket}/history")
    @Produces("application/json")
    @Endpoint(
            id = "listKvHistory",
            summary = "List the revisions of a key",
            description = "Newest first, with the markers of deletions. `page[size]` at most 64.")
    public Paging.Page<KvChange> history(
            @PathParam("account") String account,
            @PathParam("bucket") String bucket,
            @QueryParam("key") @Doc(value = "The key.", required = true) String key,
            @QueryParam("max_payload")
                    @Doc(
                            value = "Bytes of payload shown of each message.",
                            type = "integer",
                            minimum = 0,
                            maximum = 1048576,
                            byDefault = "16384")
                    String maxPayload,
            @Context UriInfo uri) {
        Window window = paging.window(uri, MAX_PAGE);
        if (key == null) {
            throw ProblemException.invalidQuery("key", "a key is needed");
        }
        StreamAccess.Found found = buckets.contents(account, bucket, KvForm.KV);
        String prefix = KvForm.keyPrefix(found.info().config());
        Browser.Result page = browser.backward(
                new Browser.Query(
                        account, found.name(), prefix + KvEntries.checked(key), MessageResource.preview(maxPayload)),
                window.after() == null ? 0 : Long.parseLong(window.after()),
                window.size());
        return paging.page(
                window,
                page.messages().stream().map(message -> change(prefix, message)).toList(),
                page.next());
    }

    @GET
    @Requires(Permission.MESSAGES_READ)
    @Path("/{bucket}/watch")
    @Endpoint(
            id = "watchKvBucket",
            summary = "Watch keys",
            description = "The answer is a line of JSON four times a second. The last line has `end`. Payloads are "
                    + "cut at 4,096 bytes. A revision that is overwritten between two lines, beyond the "
                    + "bucket's history, counts as `removed`.",
            parameters = {"TailStart", "SearchText", "SearchExpression", "TailRate", "TailDuration"})
    @Returns(schema = "KvTail", media = "application/x-ndjson")
    public void watch(
            @PathParam("account") String account,
            @PathParam("bucket") String bucket,
            @QueryParam("filter") @Doc("Keys with wildcards; default all.") String filter) {
        String keys = KvEntries.filter(filter);
        StreamAccess.Found found = buckets.contents(account, bucket, KvForm.KV);
        String prefix = KvForm.keyPrefix(found.info().config());
        tails.stream(
                found, prefix + keys, Decoder.NONE, message -> change(prefix, Messages.view(message, Tails.PREVIEW)));
    }

    private static KvChange change(String prefix, Messages.Message message) {
        return new KvChange(
                message.subject().substring(prefix.length()),
                message.seq(),
                operation(message),
                message.time(),
                message.size(),
                message.payload());
    }

    private static String operation(Messages.Message message) {
        String marker = message.header("Nats-Marker-Reason");
        if (marker != null) {
            return switch (marker) {
                case "MaxAge" -> "expire";
                case "Purge" -> "purge";
                default -> "delete";
            };
        }
        return switch (message.header("KV-Operation")) {
            case null -> "put";
            case "PURGE" -> "purge";
            default -> "delete";
        };
    }
}
