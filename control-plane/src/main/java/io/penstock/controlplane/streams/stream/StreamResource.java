package io.penstock.controlplane.streams.stream;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.penstock.controlplane.clients.broker.Configs;
import io.penstock.controlplane.clients.broker.JetStream;
import io.penstock.controlplane.clients.broker.Statuses;
import io.penstock.controlplane.clients.broker.StreamSubjects;
import io.penstock.controlplane.clients.broker.Views;
import io.penstock.controlplane.clients.command.DryRuns;
import io.penstock.support.problem.ErrorCode;
import io.penstock.support.problem.ProblemException;
import io.penstock.controlplane.platform.tenancy.Permission;
import io.penstock.controlplane.platform.tenancy.Window;
import io.penstock.controlplane.platform.web.Bodies;
import io.penstock.support.web.Etags;
import io.penstock.controlplane.platform.web.Idempotency;
import io.penstock.support.web.ApiJson;
import io.penstock.controlplane.platform.web.Listing;
import io.penstock.controlplane.platform.web.Paging;
import io.penstock.controlplane.platform.web.Requires;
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
import jakarta.ws.rs.core.Response;
import jakarta.ws.rs.core.UriInfo;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/** Streams, as the broker has them. */
@Path("/v1/accounts/{account}/streams")
@Produces("application/json")
@RunOnVirtualThread
public class StreamResource {
    private static final JsonNodeFactory NODES = JsonNodeFactory.instance;

    private final StreamAccess access;
    private final JetStream jetStream;
    private final StreamSubjects subjects;
    private final Statuses statuses;
    private final Streams streams;
    private final Purges purges;
    private final Removals removals;
    private final Paging paging;
    private final Bodies bodies;
    private final Idempotency idempotency;

    StreamResource(
            StreamAccess access,
            JetStream jetStream,
            StreamSubjects subjects,
            Statuses statuses,
            Streams streams,
            Purges purges,
            Removals removals,
            Paging paging,
            Bodies bodies,
            Idempotency idempotency) {
        this.access = access;
        this.jetStream = jetStream;
        this.subjects = subjects;
        this.statuses = statuses;
        this.streams = streams;
        this.purges = purges;
        this.removals = removals;
        this.paging = paging;
        this.bodies = bodies;
        this.idempotency = idempotency;
    }

    /** A subject and how many messages it has. */
    public record SubjectCount(String subject, String messages) {}

    @GET
    @Requires(Permission.STREAMS_READ)
    public Paging.Page<ObjectNode> list(
            @PathParam("account") String account,
            @QueryParam("subject") String subject,
            @QueryParam("allow_stale") boolean allowStale,
            @QueryParam("include_buckets") @DefaultValue("true") boolean includeBuckets,
            @QueryParam("include_status") boolean includeStatus,
            @Context UriInfo uri) {
        StreamAccess.Listed listed =
                access.listed(account, subject, StreamKind.STREAM, Permission.STREAMS_READ, allowStale);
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
    public Response create(
            @PathParam("account") String account,
            @QueryParam("dry_run") boolean dryRun,
            @QueryParam("replace_deleted") boolean replaceDeleted,
            byte[] body) {
        ObjectNode given = bodies.object(body);
        Boolean protection = StreamForms.takeProtection(given);
        ObjectNode config = Configs.STREAM.toBroker(given);
        StreamForms.requireName(config);
        StreamAccess.Ground ground = access.ground(account, config.path("name").asText(), Permission.STREAMS_WRITE);
        Streams.Wish wish = new Streams.Wish(
                StreamKind.STREAM,
                StreamForms.withDefaults(config, ground.replicas()),
                protection == null ? ground.protects() : protection,
                replaceDeleted);
        if (dryRun) {
            StreamAccess.Found made = streams.tryCreate(account, ground, wish);
            return Response.ok(dryRun(made, Views.changes(NODES.objectNode(), Streams.shown(wish.config()))))
                    .build();
        }
        return idempotency.onceResuming(body, earlier -> {
            ObjectNode made = StreamAccess.view(streams.create(account, ground, wish.after(earlier)));
            return Idempotency.Answer.created(
                    made, made.path("etag").asText(), StreamKind.STREAM.path(account, wish.name()));
        });
    }

    @GET
    @Requires(Permission.STREAMS_READ)
    @Path("/{stream}")
    public Response get(
            @PathParam("account") String account,
            @PathParam("stream") String stream,
            @QueryParam("region") String region,
            @QueryParam("include_status") boolean includeStatus) {
        StreamAccess.Found found = access.show(account, stream, region);
        ObjectNode shown = StreamAccess.view(found);
        if (includeStatus) {
            addStatus(account, List.of(shown));
        }
        return Response.ok(shown).header("ETag", found.etag()).build();
    }

    @GET
    @Requires(Permission.STREAMS_READ)
    @Path("/{stream}/status")
    public ObjectNode status(@PathParam("account") String account, @PathParam("stream") String stream) {
        access.require(account, stream, Permission.STREAMS_READ);
        return statuses.stream(account, stream);
    }

    @PATCH
    @Requires(Permission.STREAMS_WRITE)
    @Path("/{stream}")
    @Consumes({"application/merge-patch+json", "application/json"})
    public Response update(
            @PathParam("account") String account,
            @PathParam("stream") String stream,
            @HeaderParam("If-Match") String ifMatch,
            @QueryParam("region") String region,
            @QueryParam("dry_run") boolean dryRun,
            byte[] body) {
        ObjectNode given = bodies.object(body);
        Boolean protection = StreamForms.takeProtection(given);
        ObjectNode patch = Configs.STREAM.toBroker(given);
        StreamAccess.Found current = access.find(account, stream, region, Permission.STREAMS_WRITE);
        Etags.require(ifMatch, current.etag());
        ObjectNode config = streams.edited(current, patch, protection, Permission.STREAMS_WRITE);
        if (dryRun) {
            StreamAccess.Found after = streams.tryUpdate(current, config);
            JsonNode next = after.info().path("config");
            ObjectNode out = dryRun(after, Streams.changes(current, next));
            out.set("impact", removals.impact(current, next));
            return Response.ok(out).build();
        }
        return answer(streams.update(current, StreamKind.STREAM, config));
    }

    @DELETE
    @Requires(Permission.STREAMS_WRITE)
    @Path("/{stream}")
    public Response delete(
            @PathParam("account") String account,
            @PathParam("stream") String stream,
            @HeaderParam("If-Match") String ifMatch,
            @QueryParam("dry_run") boolean dryRun,
            @QueryParam("region") String region,
            @QueryParam("permanent") boolean permanent) {
        StreamAccess.Found current;
        try {
            current = access.find(account, stream, region, Permission.STREAMS_WRITE);
        } catch (ProblemException gone) {
            if (!permanent || gone.code() != ErrorCode.DELETED_RECOVERABLE) {
                throw gone;
            }
            StreamRecord deleted = access.deleted(account, stream, Permission.STREAMS_WRITE);
            if (dryRun) {
                return deletionImpact(streams.remains(deleted), null);
            }
            streams.purge(deleted);
            return Response.noContent().build();
        }
        Etags.require(ifMatch, current.etag());
        if (dryRun) {
            return deletionImpact(current.info(), streams.restorableUntil(current, permanent));
        }
        streams.delete(current, StreamKind.STREAM, permanent);
        return Response.noContent().build();
    }

    @POST
    @Requires(Permission.STREAMS_WRITE)
    @Path("/{stream}/actions/restore")
    @Consumes("application/json")
    public Response restore(
            @PathParam("account") String account,
            @PathParam("stream") String stream,
            @QueryParam("dry_run") boolean dryRun,
            byte[] body) {
        bodies.nothing(body);
        if (dryRun) {
            streams.tryRestore(access.deleted(account, stream, Permission.STREAMS_WRITE));
            return Response.ok(DryRuns.action(Map.of())).build();
        }
        return idempotency.onceResuming(body, earlier -> {
            ObjectNode back =
                    StreamAccess.view(streams.restoreAgain(account, stream, Permission.STREAMS_WRITE, earlier));
            return new Idempotency.Answer(200, back, back, back.path("etag").asText(), null);
        });
    }

    @POST
    @Requires(Permission.STREAMS_WRITE)
    @Path("/{stream}/actions/purge")
    @Consumes("application/json")
    public Response purge(
            @PathParam("account") String account,
            @PathParam("stream") String stream,
            @QueryParam("dry_run") boolean dryRun,
            byte[] body) {
        Purges.PurgeRequest form = bodies.read(body, Purges.PurgeRequest.class);
        StreamAccess.Found found = access.find(account, stream, Permission.STREAMS_WRITE);
        Purges.check(form);
        if (found.deletionProtection()) {
            throw ProblemException.of(
                    ErrorCode.DELETION_PROTECTED,
                    "It is protected from deletion, of its messages too. Set deletion_protection to false first.");
        }
        if (dryRun) {
            return Response.ok(Map.of("would_purge", purges.count(account, stream, form)))
                    .build();
        }
        return idempotency.once(body, () -> {
            Map<String, Object> done = Map.of("purged", purges.purge(account, stream, form));
            return new Idempotency.Answer(200, done, done, null, null);
        });
    }

    @GET
    @Requires(Permission.STREAMS_READ)
    @Path("/{stream}/subjects")
    public Paging.Page<SubjectCount> subjects(
            @PathParam("account") String account,
            @PathParam("stream") String stream,
            @QueryParam("filter") String filter,
            @Context UriInfo uri) {
        Window window = paging.window(uri);
        access.require(account, stream, Permission.STREAMS_READ);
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

    private static Response deletionImpact(JsonNode info, Instant restorableUntil) {
        ObjectNode out = NODES.objectNode();
        out.set("affected", Streams.affected(info));
        out.put("restorable_until", restorableUntil == null ? null : ApiJson.format(restorableUntil));
        return Response.ok(out).build();
    }

    private static ObjectNode dryRun(StreamAccess.Found after, JsonNode changes) {
        ObjectNode out = NODES.objectNode();
        out.put("valid", true);
        out.set("stream", StreamAccess.view(after));
        out.set("changes", changes);
        out.set("affected", Streams.affected(NODES.objectNode()));
        return out;
    }

    private static Response answer(StreamAccess.Found found) {
        return Response.ok(StreamAccess.view(found))
                .header("ETag", found.etag())
                .build();
    }
}
