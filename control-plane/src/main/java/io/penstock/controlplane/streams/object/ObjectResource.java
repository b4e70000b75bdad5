package io.penstock.controlplane.streams.object;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.penstock.controlplane.clients.broker.StreamSubjects;
import io.penstock.controlplane.clients.command.Commands;
import io.penstock.controlplane.clients.command.DryRun;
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
import io.penstock.controlplane.streams.stream.StreamAccess;
import io.penstock.support.problem.ErrorCode;
import io.penstock.support.problem.ProblemException;
import io.smallrye.common.annotation.RunOnVirtualThread;
import jakarta.annotation.Nullable;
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
import jakarta.ws.rs.core.UriInfo;
import java.util.Map;
import org.jboss.resteasy.reactive.RestResponse;

/** Object buckets and what is known of their objects. */
@Path("/v1/accounts/{account}/objects")
@Tag("objects")
@Produces("application/json")
@RunOnVirtualThread
public class ObjectResource {
    private final Buckets buckets;
    private final ObjectItems items;
    private final Paging paging;
    private final Commands commands;

    ObjectResource(Buckets buckets, ObjectItems items, Paging paging, Commands commands) {
        this.buckets = buckets;
        this.items = items;
        this.paging = paging;
        this.commands = commands;
    }

    /** What an object stands for instead of its own content. */
    @Schema
    public record ObjectLink(String bucket, @Nullable String name) {}

    /** An object. */
    @Schema
    public record ObjectItem(
            String name,
            @Nullable String description,
            @Doc("Bytes.") long size,
            long chunks,
            @Nullable String digest,

            @Nullable @Doc(type = "string", format = "date-time")
            JsonNode modifiedAt,

            Map<String, String> metadata,
            @Nullable ObjectLink link) {}

    @GET
    @Requires(Permission.OBJECTS_READ)
    @Endpoint(id = "listObjectBuckets", summary = "List an object buckets")
    @Returns(schema = "ObjectBucketPage")
    public Paging.Page<ObjectNode> list(
            @PathParam("account") String account, @QueryParam("allow_stale") boolean allowStale, @Context UriInfo uri) {
        return buckets.list(account, ObjectForm.OBJECTS, allowStale, uri);
    }

    @POST
    @Requires(Permission.OBJECTS_WRITE)
    @Consumes("application/json")
    @Endpoint(id = "createObjectBucket", summary = "Create an object bucket", dryRun = true, parameters = "IdemKey")
    @Returns(status = 201, schema = "ObjectBucket")
    public RestResponse<ObjectNode> create(
            @PathParam("account") String account,
            @QueryParam("replace_deleted") boolean replaceDeleted,
            @Doc(schema = "ObjectBucketCreate") Body<ObjectNode> body) {
        return buckets.create(account, ObjectForm.OBJECTS, replaceDeleted, body);
    }

    @GET
    @Requires(Permission.OBJECTS_READ)
    @Path("/{bucket}")
    @Endpoint(id = "getObjectBucket", summary = "Get an object bucket")
    @Returns(schema = "ObjectBucket")
    public RestResponse<ObjectNode> get(@PathParam("account") String account, @PathParam("bucket") String bucket) {
        return buckets.get(account, bucket, ObjectForm.OBJECTS);
    }

    @PATCH
    @Requires(Permission.OBJECTS_WRITE)
    @Path("/{bucket}")
    @Consumes({"application/merge-patch+json", "application/json"})
    @Endpoint(
            id = "updateObjectBucket",
            summary = "Change an object bucket",
            dryRun = true,
            parameters = "IfMatchRequired")
    @Returns(schema = "ObjectBucket")
    public RestResponse<ObjectNode> update(
            @PathParam("account") String account,
            @PathParam("bucket") String bucket,
            @HeaderParam("If-Match") String ifMatch,
            @Doc(schema = "ObjectBucketPatch") Body<ObjectNode> body) {
        return buckets.update(account, bucket, ObjectForm.OBJECTS, ifMatch, body);
    }

    @DELETE
    @Requires(Permission.OBJECTS_WRITE)
    @Path("/{bucket}")
    @Endpoint(
            id = "deleteObjectBucket",
            summary = "Delete an object bucket",
            dryRun = true,
            parameters = "IfMatchRequired")
    public RestResponse<Object> delete(
            @PathParam("account") String account,
            @PathParam("bucket") String bucket,
            @HeaderParam("If-Match") String ifMatch,
            @QueryParam("permanent") boolean permanent) {
        return buckets.delete(account, bucket, ObjectForm.OBJECTS, ifMatch, permanent);
    }

    @POST
    @Requires(Permission.OBJECTS_WRITE)
    @Path("/{bucket}/actions/restore")
    @Consumes("application/json")
    @Endpoint(
            id = "restoreObjectBucket",
            summary = "Restore a deleted object bucket",
            dryRun = true,
            parameters = "IdemKey")
    @Returns(schema = "ObjectBucket")
    public RestResponse<ObjectNode> restore(
            @PathParam("account") String account, @PathParam("bucket") String bucket, Body<Void> body) {
        return buckets.restore(account, bucket, ObjectForm.OBJECTS, body);
    }

    @GET
    @Requires(Permission.OBJECTS_READ)
    @Path("/{bucket}/items")
    @Endpoint(id = "listObjects", summary = "List objects")
    public Paging.Page<ObjectItem> items(
            @PathParam("account") String account, @PathParam("bucket") String bucket, @Context UriInfo uri) {
        Window window = paging.window(uri);
        StoredBucket stored = StoredBucket.of(
                buckets.contents(account, bucket, ObjectForm.OBJECTS).info());
        StreamSubjects.Page<ObjectItem> page = items.list(account, stored, window.after(), window.size());
        return paging.page(window, page.rows(), page.next());
    }

    @GET
    @Requires(Permission.OBJECTS_READ)
    @Path("/{bucket}/items/{item:.+}")
    @Endpoint(id = "getObject", summary = "Get what is known of an object")
    public ObjectItem getItem(
            @PathParam("account") String account,
            @PathParam("bucket") String bucket,
            @PathParam("item") String item,
            @QueryParam("name")
                    @Doc("Takes the place of the name in the path (send `-` there), for names such as `..` that a "
                            + "path cannot carry.")
                    String name) {
        StoredBucket stored = StoredBucket.of(
                buckets.contents(account, bucket, ObjectForm.OBJECTS).info());
        return ObjectItems.view(items.get(account, stored, name == null ? item : name));
    }

    @DELETE
    @Requires(Permission.OBJECTS_WRITE)
    @Path("/{bucket}/items/{item:.+}")
    @Endpoint(id = "deleteObject", summary = "Delete an object", dryRun = true)
    public RestResponse<Object> deleteItem(
            @PathParam("account") String account,
            @PathParam("bucket") String bucket,
            @PathParam("item") String item,
            @QueryParam("name")
                    @Doc("Takes the place of the name in the path (send `-` there), for names such as `..` that a "
                            + "path cannot carry.")
                    String name) {
        StreamAccess.Found found = buckets.contents(account, bucket, ObjectForm.OBJECTS);
        if (found.info().isMirror()) {
            throw ProblemException.of(
                    ErrorCode.STATE_CONFLICT, "The bucket is a mirror. Delete the object in its origin.");
        }
        StoredBucket stored = StoredBucket.of(found.info());
        String object = name == null ? item : name;
        ObjectItems.Stored current = items.get(account, stored, object);
        return commands.action(() -> items.delete(account, stored, current))
                .audited(
                        account,
                        "object.deleted",
                        ObjectItems.path(account, stored.name(), object),
                        Map.of("name", object))
                .plan(() -> {
                    long size = current.meta().path("size").asLong();
                    PublishChecks.requireAcceptedBy(found.info(), 0);
                    return DryRun.action(Map.of("bytes", size));
                })
                .noContent();
    }
}
