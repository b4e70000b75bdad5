package io.penstock.controlplane.streams.stream;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.penstock.controlplane.clients.broker.ArchiveSetting;
import io.penstock.controlplane.clients.broker.ConfigCodec;
import io.penstock.controlplane.clients.broker.Configs;
import io.penstock.controlplane.clients.broker.Statuses;
import io.penstock.controlplane.clients.broker.StreamInfo;
import io.penstock.controlplane.clients.broker.StreamSubjects;
import io.penstock.controlplane.clients.broker.Views;
import io.penstock.controlplane.clients.command.Commands;
import io.penstock.controlplane.platform.api.Doc;
import io.penstock.controlplane.platform.api.Endpoint;
import io.penstock.controlplane.platform.api.Returns;
import io.penstock.controlplane.platform.api.Schema;
import io.penstock.controlplane.platform.api.Tag;
import io.penstock.controlplane.platform.tenancy.Permission;
import io.penstock.controlplane.platform.tenancy.Window;
import io.penstock.controlplane.platform.web.Body;
import io.penstock.controlplane.platform.web.Listing;
import io.penstock.controlplane.platform.web.Paging;
import io.penstock.controlplane.platform.web.Requires;
import io.penstock.support.problem.ErrorCode;
import io.penstock.support.problem.ProblemException;
import io.penstock.support.web.ApiJson;
import io.penstock.support.web.Etags;
import io.smallrye.common.annotation.RunOnVirtualThread;
import jakarta.ws.rs.Consumes;
import jakarta.ws.rs.DELETE;
import jakarta.ws.rs.DefaultValue;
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
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.jboss.resteasy.reactive.RestResponse;
import org.jboss.resteasy.reactive.RestResponse.ResponseBuilder;

/** Streams, as the broker has them. */
@Path("/v1/accounts/{account}/streams")
@Tag("streams")
@Produces("application/json")
@RunOnVirtualThread
public class StreamResource {
    private static final JsonNodeFactory NODES = JsonNodeFactory.instance;

    private final StreamAccess access;
    private final StreamSubjects subjects;
    private final Statuses statuses;
    private final Streams streams;
    private final Purges purges;
    private final Removals removals;
    private final Paging paging;
    private final Commands commands;

    StreamResource(
            StreamAccess access,
            StreamSubjects subjects,
            Statuses statuses,
            Streams streams,
            Purges purges,
            Removals removals,
            Paging paging,
            Commands commands) {
        this.access = access;
        this.subjects = subjects;
        this.statuses = statuses;
        this.streams = streams;
        this.purges = purges;
        this.removals = removals;
        this.paging = paging;
        this.commands = commands;
    }

    /** A subject and how many messages it has. */
    @Schema
    public record SubjectCount(
            String subject, @Doc(format = "uint64") String messages) {}

    @GET
    @Requires(Permission.STREAMS_READ)
    @Endpoint(id = "listStreams", summary = "List streams")
    @Returns(schema = "StreamPage")
    public Paging.Page<ObjectNode> list(
            @PathParam("account") String account,
            @QueryParam("subject") @Doc("Only streams that keep this subject.") String subject,
            @QueryParam("allow_stale") boolean allowStale,
            @QueryParam("include_buckets")
                    @DefaultValue("true")
                    @Doc(
                            value =
                                    "False leaves out the streams that keep key-value and object buckets (`KV_…`, `OBJ_…`).",
                            byDefault = "true")
                    boolean includeBuckets,
            @QueryParam("include_status") boolean includeStatus,
            @Context UriInfo uri) {
        StreamAccess.Listed listed = access.listed(account, subject, StreamKind.STREAM, allowStale);
        Paging.Page<ObjectNode> page = Listing.page(
                paging,
                uri,
                listed.found().stream()
                        .filter(found -> includeBuckets || StreamKind.of(found.name()) == StreamKind.STREAM)
                        .map(StreamAccess::view)
                        .toList());
        if (includeStatus) {
            addStatus(account, page.data());
        }
        return page.without(listed.missingRegions());
    }

    @POST
    @Requires(Permission.STREAMS_WRITE)
    @Consumes("application/json")
    @Endpoint(
            id = "createStream",
            summary = "Create a stream",
            description =
                    "The body may also be the answer of `getStream`, the output of `nats stream info --json`, or a"
                            + " configuration file of the nats CLI. What is no setting in them is ignored.",
            dryRun = true,
            parameters = "IdemKey")
    @Returns(status = 201, schema = "Stream", dryRun = "StreamDryRun")
    public RestResponse<ObjectNode> create(
            @PathParam("account") String account,
            @QueryParam("replace_deleted") boolean replaceDeleted,
            @Doc(schema = "StreamCreate") Body<ObjectNode> body) {
        ObjectNode given = StreamDocuments.settings(body.object());
        Boolean protection = StreamForms.takeProtection(given);
        ArchiveSetting.refuseIn(given);
        ObjectNode config = Configs.STREAM.toBroker(given);
        StreamForms.requireName(config);
        StreamAccess.CreationContext context =
                access.creationContext(account, config.path("name").asText());
        Streams.NewStream wanted = new Streams.NewStream(
                StreamKind.STREAM,
                Configs.STREAM_MANAGED.apply(
                        StreamForms.withDefaults(config, context.replicas()),
                        ConfigCodec.merge(NODES.objectNode(), config)),
                protection == null ? context.protects() : protection,
                replaceDeleted);
        return commands.resumable(earlier -> StreamAccess.view(streams.create(account, context, wanted.after(earlier))))
                .plan(() -> plan(
                        streams.tryCreate(account, context, wanted),
                        Views.changes(NODES.objectNode(), Streams.shown(wanted.config()))))
                .once(body)
                .created(_ -> StreamKind.STREAM.path(account, wanted.name()));
    }

    @GET
    @Requires(Permission.STREAMS_READ)
    @Path("/{stream}")
    @Endpoint(id = "getStream", summary = "Read a stream")
    @Returns(schema = "Stream")
    public RestResponse<ObjectNode> get(
            @PathParam("account") String account,
            @PathParam("stream") String stream,
            @QueryParam("region") String region,
            @QueryParam("include_status") boolean includeStatus) {
        StreamAccess.Found found = access.show(account, stream, region);
        ObjectNode shown = StreamAccess.view(found);
        if (includeStatus) {
            addStatus(account, List.of(shown));
        }
        return ResponseBuilder.ok(shown).header("ETag", found.etag()).build();
    }

    @GET
    @Requires(Permission.STREAMS_READ)
    @Path("/{stream}/status")
    @Endpoint(id = "getStreamStatus", summary = "State and lag of mirror and sources; dropped and refused messages")
    @Returns(schema = "StreamStatus")
    public ObjectNode status(@PathParam("account") String account, @PathParam("stream") String stream) {
        access.require(account, stream);
        return statuses.stream(account, stream);
    }

    @PATCH
    @Requires(Permission.STREAMS_WRITE)
    @Path("/{stream}")
    @Consumes({"application/merge-patch+json", "application/json"})
    @Endpoint(id = "updateStream", summary = "Change a stream", dryRun = true, parameters = "IfMatchRequired")
    @Returns(schema = "Stream", dryRun = "StreamDryRun")
    public RestResponse<ObjectNode> update(
            @PathParam("account") String account,
            @PathParam("stream") String stream,
            @HeaderParam("If-Match") String ifMatch,
            @QueryParam("region") String region,
            @Doc(schema = "StreamPatch") Body<ObjectNode> body) {
        ObjectNode given = body.object();
        Boolean protection = StreamForms.takeProtection(given);
        ArchiveSetting.refuseIn(given);
        ObjectNode patch = Configs.STREAM.toBroker(given);
        StreamAccess.Found current = access.findIn(account, stream, region);
        Etags.require(ifMatch, current.etag());
        // Deletion protection is turned off before a superseded stream is deleted.
        if (!patch.isEmpty()) {
            access.requireLive(current, region);
        }
        ArchiveSetting.keepIn(patch, current.info().config());
        ObjectNode config = Configs.STREAM_MANAGED.apply(streams.edited(current, patch, protection), patch);
        return commands.of(() -> StreamAccess.view(streams.update(current, StreamKind.STREAM, config)))
                .plan(() -> {
                    StreamAccess.Found after = streams.tryUpdate(current, StreamKind.STREAM, config);
                    return plan(after, Streams.changes(current, after.info().config()))
                            .set("impact", removals.impact(current, after.info()));
                })
                .ok();
    }

    @DELETE
    @Requires(Permission.STREAMS_WRITE)
    @Path("/{stream}")
    @Endpoint(
            id = "deleteStream",
            summary = "Delete a stream with its messages and consumers",
            dryRun = true,
            parameters = "IfMatchRequired")
    @Returns(dryRun = "DeleteDryRun")
    public RestResponse<Object> delete(
            @PathParam("account") String account,
            @PathParam("stream") String stream,
            @HeaderParam("If-Match") String ifMatch,
            @QueryParam("region") String region,
            @QueryParam("permanent") boolean permanent) {
        return streams.deletion(
                        account, stream, region, StreamKind.STREAM, ifMatch, permanent, StreamResource::deletionImpact)
                .noContent();
    }

    @POST
    @Requires(Permission.STREAMS_WRITE)
    @Path("/{stream}/actions/restore")
    @Consumes("application/json")
    @Endpoint(id = "restoreStream", summary = "Restore a deleted stream", dryRun = true, parameters = "IdemKey")
    @Returns(schema = "Stream")
    public RestResponse<ObjectNode> restore(
            @PathParam("account") String account, @PathParam("stream") String stream, Body<Void> body) {
        body.requireEmpty();
        return streams.restoration(account, stream, StreamAccess::view)
                .once(body)
                .ok();
    }

    @POST
    @Requires(Permission.STREAMS_WRITE)
    @Path("/{stream}/actions/purge")
    @Consumes("application/json")
    @Endpoint(id = "purgeStream", summary = "Purge messages", dryRun = true, parameters = "IdemKey")
    @Returns(schema = "PurgeResult", dryRun = "PurgeDryRun")
    public RestResponse<Object> purge(
            @PathParam("account") String account,
            @PathParam("stream") String stream,
            @QueryParam("region") String region,
            @Doc(optional = true) Body<Purges.PurgeRequest> body) {
        Purges.PurgeRequest form = body.read();
        StreamAccess.Found found = access.find(account, stream);
        Purges.check(form);
        access.requireLive(found, region);
        if (found.deletionProtection()) {
            throw ProblemException.of(
                    ErrorCode.DELETION_PROTECTED,
                    "It is protected from deletion, of its messages too. Turn off deletion protection first.");
        }
        return commands.<Object>of(() -> Map.of("purged", purges.purge(account, stream, form)))
                .plan(() -> Map.of("would_purge", purges.count(account, stream, form)))
                .once(body)
                .ok();
    }

    @GET
    @Requires(Permission.STREAMS_READ)
    @Path("/{stream}/subjects")
    @Endpoint(id = "listSubjects", summary = "Subjects with their message counts")
    @Returns(schema = "SubjectPage")
    public Paging.Page<SubjectCount> subjects(
            @PathParam("account") String account,
            @PathParam("stream") String stream,
            @QueryParam("filter") @Doc("Wildcards allowed; default >.") String filter,
            @Context UriInfo uri) {
        Window window = paging.window(uri);
        access.require(account, stream);
        StreamSubjects.Page<SubjectCount> page = subjects.list(
                new StreamSubjects.Query(account, stream, filter == null ? ">" : filter),
                window.after(),
                window.size(),
                subject -> Optional.of(new SubjectCount(subject.name(), Long.toString(subject.messages()))));
        return paging.page(window, page.rows(), page.next());
    }

    private void addStatus(String account, List<ObjectNode> rows) {
        Statuses.addTo(rows, row -> statuses.stream(account, row.path("name").asText()));
    }

    private static ObjectNode deletionImpact(StreamInfo info, Instant restorableUntil) {
        ObjectNode out = NODES.objectNode();
        out.set("affected", Streams.affected(info));
        return out.put("restorable_until", restorableUntil == null ? null : ApiJson.format(restorableUntil));
    }

    private static ObjectNode plan(StreamAccess.Found after, JsonNode changes) {
        ObjectNode out = NODES.objectNode();
        out.put("valid", true);
        out.set("stream", StreamAccess.view(after));
        out.set("changes", changes);
        out.set("affected", Streams.affected(StreamInfo.NONE));
        return out;
    }
}
