package io.penstock.controlplane.streams.kv;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.penstock.controlplane.clients.broker.Statuses;
import io.penstock.controlplane.clients.broker.StreamSubjects;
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
import io.penstock.controlplane.streams.stream.Buckets;
import io.penstock.controlplane.streams.stream.PublishChecks;
import io.penstock.controlplane.streams.stream.Publishing;
import io.penstock.controlplane.streams.stream.StreamAccess;
import io.penstock.support.problem.ErrorCode;
import io.penstock.support.problem.ProblemException;
import io.penstock.support.web.Etags;
import io.penstock.support.web.Tagged;
import io.smallrye.common.annotation.RunOnVirtualThread;
import jakarta.validation.constraints.NotNull;
import jakarta.validation.constraints.Pattern;
import jakarta.ws.rs.Consumes;
import jakarta.ws.rs.DELETE;
import jakarta.ws.rs.GET;
import jakarta.ws.rs.HeaderParam;
import jakarta.ws.rs.PATCH;
import jakarta.ws.rs.POST;
import jakarta.ws.rs.PUT;
import jakarta.ws.rs.Path;
import jakarta.ws.rs.PathParam;
import jakarta.ws.rs.Produces;
import jakarta.ws.rs.QueryParam;
import jakarta.ws.rs.core.Context;
import jakarta.ws.rs.core.UriInfo;
import java.util.List;
import org.jboss.resteasy.reactive.RestResponse;

/** Key-value buckets and their entries. */
@Path("/v1/accounts/{account}/kv")
@Tag("kv")
@Produces("application/json")
@RunOnVirtualThread
public class KvResource {
    private static final String REVISION = "\\d{1,18}";

    private final Buckets buckets;
    private final KvEntries entries;
    private final Statuses statuses;
    private final Paging paging;
    private final Commands commands;

    KvResource(Buckets buckets, KvEntries entries, Statuses statuses, Paging paging, Commands commands) {
        this.buckets = buckets;
        this.entries = entries;
        this.statuses = statuses;
        this.paging = paging;
        this.commands = commands;
    }

    /** A key that has a value. */
    @Schema
    public record KvKey(
            String key,

            @Doc(value = "Values kept of this key, markers included.", format = "uint64")
            String revisions) {}

    /** A value. */
    @Schema
    public record KvEntry(
            @Doc(id = "acct") String accountId,
            @Doc(schema = "BucketName") String bucket,
            String key,
            @Doc(format = "uint64") String revision,

            @Doc(
                    value = "How `value` is written.",
                    values = {"utf8", "base64"})
            String encoding,

            String value,
            @Doc("Bytes.") long size,
            @Doc(type = "string", format = "date-time") JsonNode createdAt,
            String etag)
            implements Tagged {
        /** A bucket has several names after a failover. The answer has the one that was asked for. */
        KvEntry in(String name) {
            return new KvEntry(accountId, name, key, revision, encoding, value, size, createdAt, etag);
        }
    }

    /** A value to set. */
    @Schema(input = true)
    public record KvEntryPut(
            @Doc("At most 512 KiB.") @NotNull(message = "a value is needed")
            String value,

            @Doc(
                    values = {"utf8", "base64"},
                    byDefault = "utf8")
            @Pattern(regexp = "utf8|base64", message = "utf8 or base64")
            String encoding,

            @Doc("Fails with already_exists when the key has a value.")
            Boolean createOnly,

            @Doc(
                    value = "Fails with version_mismatch when the key's revision is another one; 0 means no value.",
                    format = "uint64")
            @Pattern(regexp = REVISION, message = "a revision as a string of digits")
            String expectedRevision) {}

    @GET
    @Requires(Permission.KV_READ)
    @Endpoint(id = "listKvBuckets", summary = "List a KV buckets")
    @Returns(schema = "KvBucketPage")
    public Paging.Page<ObjectNode> list(
            @PathParam("account") String account,
            @QueryParam("allow_stale") boolean allowStale,
            @QueryParam("include_status") boolean includeStatus,
            @Context UriInfo uri) {
        Paging.Page<ObjectNode> page = buckets.list(account, KvForm.KV, allowStale, uri);
        if (includeStatus) {
            addStatus(account, page.data());
        }
        return page;
    }

    @POST
    @Requires(Permission.KV_WRITE)
    @Consumes("application/json")
    @Endpoint(id = "createKvBucket", summary = "Create a KV bucket", dryRun = true, parameters = "IdemKey")
    @Returns(status = 201, schema = "KvBucket")
    public RestResponse<ObjectNode> create(
            @PathParam("account") String account,
            @QueryParam("replace_deleted") boolean replaceDeleted,
            @Doc(schema = "KvBucketCreate") Body<ObjectNode> body) {
        return buckets.create(account, KvForm.KV, replaceDeleted, body);
    }

    @GET
    @Requires(Permission.KV_READ)
    @Path("/{bucket}")
    @Endpoint(id = "getKvBucket", summary = "Get a KV bucket")
    @Returns(schema = "KvBucket")
    public RestResponse<ObjectNode> get(
            @PathParam("account") String account,
            @PathParam("bucket") String bucket,
            @QueryParam("include_status") boolean includeStatus) {
        ObjectNode shown = buckets.show(account, bucket, KvForm.KV);
        if (includeStatus) {
            addStatus(account, List.of(shown));
        }
        return Buckets.answer(shown);
    }

    @GET
    @Requires(Permission.KV_READ)
    @Path("/{bucket}/status")
    @Endpoint(id = "getKvBucketStatus", summary = "State and lag of a bucket's mirror and sources")
    @Returns(schema = "StreamStatus")
    public ObjectNode status(@PathParam("account") String account, @PathParam("bucket") String bucket) {
        return statuses.stream(account, buckets.find(account, bucket, KvForm.KV).name());
    }

    @PATCH
    @Requires(Permission.KV_WRITE)
    @Path("/{bucket}")
    @Consumes({"application/merge-patch+json", "application/json"})
    @Endpoint(id = "updateKvBucket", summary = "Change a KV bucket", dryRun = true, parameters = "IfMatchRequired")
    @Returns(schema = "KvBucket")
    public RestResponse<ObjectNode> update(
            @PathParam("account") String account,
            @PathParam("bucket") String bucket,
            @HeaderParam("If-Match") String ifMatch,
            @Doc(schema = "KvBucketPatch") Body<ObjectNode> body) {
        return buckets.update(account, bucket, KvForm.KV, ifMatch, body);
    }

    @DELETE
    @Requires(Permission.KV_WRITE)
    @Path("/{bucket}")
    @Endpoint(id = "deleteKvBucket", summary = "Delete a KV bucket", dryRun = true, parameters = "IfMatchRequired")
    public RestResponse<Object> delete(
            @PathParam("account") String account,
            @PathParam("bucket") String bucket,
            @HeaderParam("If-Match") String ifMatch,
            @QueryParam("permanent") boolean permanent) {
        return buckets.delete(account, bucket, KvForm.KV, ifMatch, permanent);
    }

    @POST
    @Requires(Permission.KV_WRITE)
    @Path("/{bucket}/actions/restore")
    @Consumes("application/json")
    @Endpoint(id = "restoreKvBucket", summary = "Restore a deleted KV bucket", dryRun = true, parameters = "IdemKey")
    @Returns(schema = "KvBucket")
    public RestResponse<ObjectNode> restore(
            @PathParam("account") String account, @PathParam("bucket") String bucket, Body<Void> body) {
        return buckets.restore(account, bucket, KvForm.KV, body);
    }

    @GET
    @Requires(Permission.KV_READ)
    @Path("/{bucket}/entries")
    @Endpoint(id = "listKvKeys", summary = "List keys")
    public Paging.Page<KvKey> keys(
            @PathParam("account") String account,
            @PathParam("bucket") String bucket,
            @QueryParam("filter") @Doc("Keys with wildcards, such as `orders.>`; default all.") String filter,
            @QueryParam("prefix") @Doc("Plain text that the keys begin with. A key of exactly this name comes first.")
                    String prefix,
            @QueryParam("contains")
                    @Doc(
                            value =
                                    "Plain text anywhere behind the prefix, in any case. Pages may be short; go on until "
                                            + "`page.next` is null.",
                            maxLength = 64)
                    String contains,
            @Context UriInfo uri) {
        Window window = paging.window(uri);
        KvEntries.Keys wanted = KvEntries.Keys.of(filter, prefix, contains);
        StreamAccess.Found found = buckets.contents(account, bucket, KvForm.KV);
        StreamSubjects.Page<KvKey> page = entries.keys(found, wanted, window.after(), window.size());
        return paging.page(window, page.rows(), page.next());
    }

    @GET
    @Requires(Permission.MESSAGES_READ)
    @Path("/{bucket}/entries/{key:.+}")
    @Endpoint(id = "getKvEntry", summary = "Get the value of a key")
    public RestResponse<KvEntry> getEntry(
            @PathParam("account") String account,
            @PathParam("bucket") String bucket,
            @PathParam("key") String key,
            @QueryParam("revision") @Doc(value = "An earlier value that history keeps.", format = "uint64")
                    String revision) {
        if (revision != null && !revision.matches(REVISION)) {
            throw ProblemException.invalidQuery("revision", "a revision as a string of digits");
        }
        String checked = KvEntries.checked(key);
        StreamAccess.Found found = buckets.contents(account, bucket, KvForm.KV);
        return Etags.ok(entries.get(found, checked, revision == null ? null : Long.valueOf(revision))
                .in(bucket));
    }

    @PUT
    @Requires(Permission.MESSAGES_WRITE)
    @Path("/{bucket}/entries/{key:.+}")
    @Consumes("application/json")
    @Endpoint(id = "putKvEntry", summary = "Set the value of a key", dryRun = true)
    public RestResponse<KvEntry> putEntry(
            @PathParam("account") String account,
            @PathParam("bucket") String bucket,
            @PathParam("key") String key,
            @HeaderParam("If-Match") String ifMatch,
            Body<KvEntryPut> body) {
        KvEntryPut form = body.read();
        String checked = KvEntries.checked(key);
        Long expected = form.expectedRevision() == null ? revision(ifMatch) : Long.valueOf(form.expectedRevision());
        KvEntries.Put put = new KvEntries.Put(
                Publishing.payload("value", form.value(), form.encoding()),
                form.createOnly() != null && form.createOnly(),
                expected);
        StreamAccess.Found found = buckets.contents(account, bucket, KvForm.KV);
        refuseMirror(found);
        entries.check(found, checked, put);
        return commands.of(() -> entries.put(found, checked, put).in(bucket))
                .plan(() -> PublishChecks.planEntry(found, put.value().length))
                .ok();
    }

    @DELETE
    @Requires(Permission.MESSAGES_WRITE)
    @Path("/{bucket}/entries/{key:.+}")
    @Endpoint(id = "deleteKvEntry", summary = "Delete a key; its history stays unless purged", dryRun = true)
    public RestResponse<Object> deleteEntry(
            @PathParam("account") String account,
            @PathParam("bucket") String bucket,
            @PathParam("key") String key,
            @HeaderParam("If-Match") String ifMatch,
            @QueryParam("purge") @Doc(value = "Remove the key's history too.", byDefault = "false") boolean purge) {
        String checked = KvEntries.checked(key);
        StreamAccess.Found found = buckets.contents(account, bucket, KvForm.KV);
        refuseMirror(found);
        KvEntry there = entries.get(found, checked, null);
        Etags.check(ifMatch, there.etag());
        return commands.action(() -> entries.delete(found, checked, revision(ifMatch), purge))
                .plan(() -> PublishChecks.planEntry(found, 0))
                .noContent();
    }

    private static void refuseMirror(StreamAccess.Found found) {
        if (found.info().isMirror()) {
            throw ProblemException.of(ErrorCode.STATE_CONFLICT, "The bucket mirrors another one. Write to that one.");
        }
    }

    private void addStatus(String account, List<ObjectNode> rows) {
        Statuses.addTo(
                rows, row -> statuses.stream(account, row.path("stream_name").asText()));
    }

    /** Of an entity tag such as `"r12"`; null without one. */
    private static Long revision(String ifMatch) {
        if (ifMatch == null || ifMatch.isBlank() || "*".equals(ifMatch.trim())) {
            return null;
        }
        String digits = ifMatch.trim().replaceAll("^\"r(" + REVISION + ")\"$", "$1");
        return digits.matches(REVISION) ? Long.parseLong(digits) : -1L;
    }
}
