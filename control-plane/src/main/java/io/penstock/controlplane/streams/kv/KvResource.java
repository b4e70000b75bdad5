package io.penstock.controlplane.streams.kv;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.penstock.controlplane.clients.broker.Statuses;
import io.penstock.controlplane.clients.broker.StreamSubjects;
import io.penstock.controlplane.clients.command.DryRuns;
import io.penstock.support.problem.ErrorCode;
import io.penstock.support.problem.ProblemException;
import io.penstock.controlplane.platform.tenancy.Permission;
import io.penstock.controlplane.platform.tenancy.Window;
import io.penstock.controlplane.platform.web.Bodies;
import io.penstock.support.web.Etags;
import io.penstock.controlplane.platform.web.Paging;
import io.penstock.controlplane.platform.web.Requires;
import io.penstock.support.web.Tagged;
import io.penstock.controlplane.streams.stream.Buckets;
import io.penstock.controlplane.streams.stream.PublishChecks;
import io.penstock.controlplane.streams.stream.Publishing;
import io.penstock.controlplane.streams.stream.StreamAccess;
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
import jakarta.ws.rs.core.Response;
import jakarta.ws.rs.core.UriInfo;
import java.util.List;
import java.util.Map;

/** Key-value buckets and their entries. */
@Path("/v1/accounts/{account}/kv")
@Produces("application/json")
@RunOnVirtualThread
public class KvResource {
    private static final String REVISION = "\\d{1,18}";

    private final Buckets buckets;
    private final KvEntries entries;
    private final Statuses statuses;
    private final Paging paging;
    private final Bodies bodies;

    KvResource(Buckets buckets, KvEntries entries, Statuses statuses, Paging paging, Bodies bodies) {
        this.buckets = buckets;
        this.entries = entries;
        this.statuses = statuses;
        this.paging = paging;
        this.bodies = bodies;
    }

    /** A key that has a value. */
    public record KvKey(String key, String revisions) {}

    /** A value. */
    public record KvEntry(
            String accountId,
            String bucket,
            String key,
            String revision,
            String encoding,
            String value,
            long size,
            JsonNode createdAt,
            String etag)
            implements Tagged {}

    /** A value to set. */
    public record KvEntryPut(
            @NotNull(message = "a value is needed") String value,

            @Pattern(regexp = "utf8|base64", message = "utf8 or base64")
            String encoding,

            Boolean createOnly,

            @Pattern(regexp = REVISION, message = "a revision as a string of digits")
            String expectedRevision) {}

    @GET
    @Requires(Permission.KV_READ)
    public Paging.Page<ObjectNode> list(
            @PathParam("account") String account,
            @QueryParam("allow_stale") boolean allowStale,
            @QueryParam("include_status") boolean includeStatus,
            @Context UriInfo uri) {
        Paging.Page<ObjectNode> page = buckets.list(account, KvForm.KV, Permission.KV_READ, allowStale, uri);
        if (includeStatus) {
            addStatus(account, page.data());
        }
        return page;
    }

    @POST
    @Requires(Permission.KV_WRITE)
    @Consumes("application/json")
    public Response create(
            @PathParam("account") String account,
            @QueryParam("dry_run") boolean dryRun,
            @QueryParam("replace_deleted") boolean replaceDeleted,
            byte[] body) {
        return buckets.create(account, KvForm.KV, Permission.KV_WRITE, dryRun, replaceDeleted, body);
    }

    @GET
    @Requires(Permission.KV_READ)
    @Path("/{bucket}")
    public Response get(
            @PathParam("account") String account,
            @PathParam("bucket") String bucket,
            @QueryParam("include_status") boolean includeStatus) {
        ObjectNode shown = buckets.show(account, bucket, KvForm.KV, Permission.KV_READ);
        if (includeStatus) {
            addStatus(account, List.of(shown));
        }
        return Buckets.answer(shown);
    }

    @GET
    @Requires(Permission.KV_READ)
    @Path("/{bucket}/status")
    public ObjectNode status(@PathParam("account") String account, @PathParam("bucket") String bucket) {
        return statuses.stream(
                account,
                buckets.find(account, bucket, KvForm.KV, Permission.KV_READ).name());
    }

    @PATCH
    @Requires(Permission.KV_WRITE)
    @Path("/{bucket}")
    @Consumes({"application/merge-patch+json", "application/json"})
    public Response update(
            @PathParam("account") String account,
            @PathParam("bucket") String bucket,
            @HeaderParam("If-Match") String ifMatch,
            @QueryParam("dry_run") boolean dryRun,
            byte[] body) {
        return buckets.update(account, bucket, KvForm.KV, Permission.KV_WRITE, ifMatch, dryRun, body);
    }

    @DELETE
    @Requires(Permission.KV_WRITE)
    @Path("/{bucket}")
    public Response delete(
            @PathParam("account") String account,
            @PathParam("bucket") String bucket,
            @HeaderParam("If-Match") String ifMatch,
            @QueryParam("dry_run") boolean dryRun,
            @QueryParam("permanent") boolean permanent) {
        return buckets.delete(account, bucket, KvForm.KV, Permission.KV_WRITE, ifMatch, dryRun, permanent);
    }

    @POST
    @Requires(Permission.KV_WRITE)
    @Path("/{bucket}/actions/restore")
    @Consumes("application/json")
    public Response restore(
            @PathParam("account") String account,
            @PathParam("bucket") String bucket,
            @QueryParam("dry_run") boolean dryRun,
            byte[] body) {
        return buckets.restore(account, bucket, KvForm.KV, Permission.KV_WRITE, dryRun, body);
    }

    @GET
    @Requires(Permission.KV_READ)
    @Path("/{bucket}/entries")
    public Paging.Page<KvKey> keys(
            @PathParam("account") String account,
            @PathParam("bucket") String bucket,
            @QueryParam("filter") String filter,
            @QueryParam("prefix") String prefix,
            @QueryParam("contains") String contains,
            @Context UriInfo uri) {
        Window window = paging.window(uri);
        KvEntries.Keys wanted = KvEntries.Keys.of(filter, prefix, contains);
        StreamAccess.Found found = buckets.find(account, bucket, KvForm.KV, Permission.KV_READ);
        StreamSubjects.Page<KvKey> page = entries.keys(found, wanted, window.after(), window.size());
        return paging.page(window, page.rows(), page.next());
    }

    @GET
    @Requires(Permission.MESSAGES_READ)
    @Path("/{bucket}/entries/{key:.+}")
    public Response getEntry(
            @PathParam("account") String account,
            @PathParam("bucket") String bucket,
            @PathParam("key") String key,
            @QueryParam("revision") String revision) {
        if (revision != null && !revision.matches(REVISION)) {
            throw ProblemException.invalidQuery("revision", "a revision as a string of digits");
        }
        String checked = KvEntries.checked(key);
        StreamAccess.Found found = buckets.find(account, bucket, KvForm.KV, Permission.MESSAGES_READ);
        return Etags.answer(entries.get(found, checked, revision == null ? null : Long.valueOf(revision)));
    }

    @PUT
    @Requires(Permission.MESSAGES_WRITE)
    @Path("/{bucket}/entries/{key:.+}")
    @Consumes("application/json")
    public Response putEntry(
            @PathParam("account") String account,
            @PathParam("bucket") String bucket,
            @PathParam("key") String key,
            @HeaderParam("If-Match") String ifMatch,
            @QueryParam("dry_run") boolean dryRun,
            byte[] body) {
        KvEntryPut form = bodies.read(body, KvEntryPut.class);
        String checked = KvEntries.checked(key);
        Long expected = form.expectedRevision() == null ? revision(ifMatch) : Long.valueOf(form.expectedRevision());
        KvEntries.Put put = new KvEntries.Put(
                Publishing.payload("value", form.value(), form.encoding()),
                form.createOnly() != null && form.createOnly(),
                expected);
        StreamAccess.Found found = buckets.find(account, bucket, KvForm.KV, Permission.MESSAGES_WRITE);
        refuseMirror(found);
        entries.check(found, checked, put);
        if (dryRun) {
            PublishChecks.requireAcceptedBy(found.info(), put.value().length);
            return Response.ok(DryRuns.action(Map.of("entries", 1L))).build();
        }
        return Etags.answer(entries.put(found, checked, put));
    }

    @DELETE
    @Requires(Permission.MESSAGES_WRITE)
    @Path("/{bucket}/entries/{key:.+}")
    public Response deleteEntry(
            @PathParam("account") String account,
            @PathParam("bucket") String bucket,
            @PathParam("key") String key,
            @HeaderParam("If-Match") String ifMatch,
            @QueryParam("dry_run") boolean dryRun,
            @QueryParam("purge") boolean purge) {
        String checked = KvEntries.checked(key);
        StreamAccess.Found found = buckets.find(account, bucket, KvForm.KV, Permission.MESSAGES_WRITE);
        refuseMirror(found);
        KvEntry there = entries.get(found, checked, null);
        Etags.check(ifMatch, there.etag());
        if (dryRun) {
            PublishChecks.requireAcceptedBy(found.info(), 0);
            return Response.ok(DryRuns.action(Map.of("entries", 1L))).build();
        }
        entries.delete(found, checked, revision(ifMatch), purge);
        return Response.noContent().build();
    }

    private static void refuseMirror(StreamAccess.Found found) {
        if (found.info().at("/config/mirror").isObject()) {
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
